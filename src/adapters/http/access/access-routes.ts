/**
 * Blocks and trusted networks.
 */
import * as z from 'zod'
import { type AccessApi, blockSchema, lanSchema } from '../../../node/api/access-shapes.ts'
import { gives } from '../route-docs.ts'
import type { Api } from '../routes.ts'

const target = z.strictObject({ target: z.string().min(1).max(4_096) })
const subnet = z.strictObject({ subnet: z.string().max(64).optional() }).nullish()
const blockList = z.object({ blocks: z.array(blockSchema) })

export function addAccessRoutes(app: Api, access: AccessApi): void {
  app.get('/blocks', { schema: gives('blocked peers, subnets and cids', blockList) }, () => ({
    blocks: access.blocks()
  }))
  app.post(
    '/blocks',
    { schema: { body: target, ...gives('blocks a peer, a subnet or a cid', blockSchema) } },
    request => access.block(request.body.target)
  )
  app.delete(
    '/blocks/:target',
    { schema: { params: target, ...gives('removes a block', blockSchema) } },
    request => access.unblock(request.params.target)
  )
  app.get('/lan', { schema: gives('present and trusted local networks', lanSchema) }, () => access.lan())
  app.post(
    '/lan/trust',
    { schema: { body: subnet, ...gives('trusts a network that this machine is on', lanSchema) } },
    request => access.trustLan(request.body?.subnet)
  )
  app.post(
    '/lan/forget',
    { schema: { body: subnet, ...gives('stops trusting a network', lanSchema) } },
    request => access.forgetLan(request.body?.subnet)
  )
}
