/**
 * Groups.
 */
import type { NodeApi } from '../../../node/api/api.ts'
import { handlers } from '../operations.ts'

export function groupHandlers(node: Pick<NodeApi, 'group' | 'groupFolders'>) {
  return handlers({
    'POST /group': ({ body }) => node.group.create(body.name, body),
    'PUT /group/internet': ({ body }) => node.group.setInternet(body.on, body),
    'POST /group/invitations': ({ body }) => node.group.invite(body.label),
    'POST /group/preview': ({ body }) => node.group.preview(body.link),
    'POST /group/join': ({ body }) => node.group.join(body.link, body),
    'GET /group/members': async () => ({ members: await node.group.members() }),
    'DELETE /group/members/:label': ({ params, query }) => node.group.remove(params.label, query),
    'GET /group/folders': async () => ({ folders: await node.groupFolders.list() }),
    'POST /group/folders': ({ body }) => node.groupFolders.create(body.name, body),
    'POST /group/folders/:id/join': ({ params, body }) => node.groupFolders.join(params.id, body ?? {}),
    'POST /group/folders/:id/leave': ({ params }) => node.groupFolders.leave(params.id),
    'POST /group/folders/:id/move': ({ params, body }) => node.groupFolders.move(params.id, body?.paths),
    'POST /group/backup': ({ body }) => node.group.backup(body.path, body),
    'POST /group/restore': ({ body }) => node.group.restore(body.path, body),
    'POST /group/leave': ({ body }) => node.group.leave(body ?? {})
  })
}
