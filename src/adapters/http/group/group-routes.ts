/**
 * Groups.
 */
import type { GroupApi } from '../../../node/api/group-shapes.ts'
import { handlers } from '../operations.ts'

export function groupHandlers(node: { readonly group: GroupApi }) {
  return handlers({
    'POST /group': ({ body }) => node.group.create(body.name, body),
    'PUT /group/internet': ({ body }) => node.group.setInternet(body.on, body),
    'POST /group/invitations': ({ body }) => node.group.invite(body.label),
    'POST /group/preview': ({ body }) => node.group.preview(body.link),
    'POST /group/join': ({ body }) => node.group.join(body.link, body),
    'GET /group/members': async () => ({ members: await node.group.members() }),
    'DELETE /group/members/:label': ({ params, query }) => node.group.remove(params.label, query),
    'POST /group/backup': ({ body }) => node.group.backup(body.path, body),
    'POST /group/restore': ({ body }) => node.group.restore(body.path, body),
    'POST /group/leave': ({ body }) => node.group.leave(body ?? {})
  })
}
