/**
 * Blocks and trusted networks.
 */
import type { AccessApi } from '../../../node/api/access-shapes.ts'
import { handlers } from '../operations.ts'

export function accessHandlers(node: { readonly access: AccessApi }) {
  return handlers({
    'GET /blocks': () => ({ blocks: node.access.blocks() }),
    'POST /blocks': ({ body }) => node.access.block(body.target),
    'DELETE /blocks/:target': ({ params }) => node.access.unblock(params.target),
    'GET /lan': () => node.access.lan(),
    'POST /lan/trust': ({ body }) => node.access.trustLan(body?.subnet),
    'POST /lan/forget': ({ body }) => node.access.forgetLan(body?.subnet)
  })
}
