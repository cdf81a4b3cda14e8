/**
 * Account management routes, for administrators.
 */
import type { DropsApi } from '../../../node/api/api.ts'
import { defineHandlers } from '../operations.ts'
import type { Accounts } from './accounts.ts'

/**
 * Returns the key by which the node identifies an account. It includes the creation time, so that a new
 * account inherits nothing from a removed account of the same name.
 */
export function accountKey({ name, createdAt }: { name: string; createdAt: number | undefined }): string {
  return `${name} ${createdAt}`
}

/** @param endSessions - ends the sessions of an account that was removed or whose password changed */
export function userHandlers(
  accounts: Accounts,
  drops: Pick<DropsApi, 'sharedBy'>,
  endSessions: (name: string) => Promise<void>
) {
  return defineHandlers({
    'GET /users': () => ({ users: accounts.list() }),
    'POST /users': ({ body }) => accounts.add(body.name, body.password, body.role),
    'DELETE /users/:name': async ({ params }) => {
      const removed = await accounts.remove(params.name)
      await endSessions(removed.name)
      return { ...removed, stillShared: await drops.sharedBy(accountKey(removed)) }
    },
    'PUT /users/:name/password': async ({ params, body }) => {
      const changed = await accounts.setPassword(params.name, body.password)
      await endSessions(changed.name)
      return changed
    }
  })
}
