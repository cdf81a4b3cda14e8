import type { NodeApi } from '../../../node/api/api.ts'
import { buildApi, methodOf } from '../../../node/api/methods.ts'
import { OPERATIONS } from '../../../node/api/operations.ts'

/**
 * Returns the node API for a non-admin account. A method is replaced by its restricted variant from `asGuest`
 * if there is one, and admin-only methods are omitted.
 */
export function guestApiFor(node: NodeApi, account: string): NodeApi {
  const guest = node.asGuest(account)
  return buildApi(
    ({ name, route }) =>
      methodOf(guest, name) ?? (route && 'role' in OPERATIONS[route] ? methodOf(node, name) : undefined)
  )
}
