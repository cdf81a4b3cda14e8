/**
 * Blocks and trusted networks.
 */
import type { AccessApi } from '../../../node/api/access-shapes.ts'
import { handlers } from '../operations.ts'

export function accessHandlers(access: AccessApi) {
  return handlers({
    'GET /blocks': () => ({ blocks: access.blocks() }),
    'POST /blocks': ({ body }) => access.block(body.target),
    'DELETE /blocks/:target': ({ params }) => access.unblock(params.target),
    'GET /lan': () => access.lan(),
    'POST /lan/trust': ({ body }) => access.trustLan(body?.subnet),
    'POST /lan/forget': ({ body }) => access.forgetLan(body?.subnet)
  })
}
