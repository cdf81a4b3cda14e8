/**
 * The route behind *Show in folder*.
 */
import { isAbsolute, join } from 'node:path'
import type { NodeApi } from '../../../node/api/api.ts'
import { isInside } from '../../../node/paths.ts'
import { revealInFileManager } from '../../os/file-manager.ts'
import { realpath } from '../../os/user-fs.ts'
import { HttpError } from '../errors.ts'
import { isFromThisMachine } from '../guard.ts'
import { defineHandlers } from '../operations.ts'
import type { StreamedResponses } from '../responses.ts'
import type { RequestAuth } from './session-routes.ts'

export function revealHandlers(node: NodeApi, responses: StreamedResponses, { accountOf }: RequestAuth) {
  return defineHandlers({
    'POST /reveal': async (request, reply) => {
      if (accountOf(request) !== undefined || !isFromThisMachine(request))
        throw new HttpError(
          'forbidden',
          "only the node's owner can show a folder, in a browser on the node's computer"
        )

      const { id, path: inner = '' } = request.body
      const pathIn = (items: ReadonlyArray<{ id: string; path: string | null }>): string | undefined =>
        items.find(each => each.id === id)?.path ?? undefined
      const root =
        pathIn([...node.downloads(), ...node.shares(), ...node.follows.list()]) ??
        pathIn(await node.groupFolders.list())
      if (root === undefined) throw new HttpError('not-found', 'there is no such download or share')

      const path = await resolveInside(root, inner)
      const isShown = await revealInFileManager(path, responses.abortSignalFor(reply)).then(
        () => true,
        err => request.log.debug({ err }, 'no file manager showed the path')
      )
      return { path, isShown: isShown === true }
    }
  })
}

/**
 * Returns the real path of `inner`. @throws HttpError if it is missing, or leaves `root` even through a link
 */
async function resolveInside(root: string, inner: string): Promise<string> {
  const outside = new HttpError('forbidden', `${inner} is not inside ${root}`)
  if (isAbsolute(inner) || !isInside(root, join(root, inner))) throw outside

  const [realRoot, real] = await Promise.all([realpath(root), realpath(join(root, inner))]).catch(cause => {
    throw new HttpError('not-found', `${join(root, inner)} was moved or deleted`, { cause })
  })
  if (!isInside(realRoot, real)) throw outside
  return real
}
