import type { NodeApi } from '../../../node/api/api.ts'
import { buildApi, methodOf } from '../../../node/api/methods.ts'
import { OPERATIONS } from '../../../node/api/operations.ts'

/** The node for an account without administrator rights: filtered where it has a filter, and without the methods of administrators. */
export function guestView(node: NodeApi, account: string): NodeApi {
  const guest = node.asGuest(account)
  return buildApi(
    ({ name, route }) =>
      methodOf(guest, name) ?? (route && 'role' in OPERATIONS[route] ? methodOf(node, name) : undefined)
  )
}
