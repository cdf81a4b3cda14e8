/**
 * A NodeApi proxy that calls a node's HTTP API, derived from the table of operations. Every method is
 * asynchronous.
 */
import type { ApiClient } from '../client/client.ts'
import type { NodeApi } from '../node/api/api.ts'
import { buildApi } from '../node/api/methods.ts'
import { type MethodCall, OPERATIONS, type Operation } from '../node/api/operations.ts'

/** @param clientFor - creates a client for one event stream, which ends when `signal` aborts */
export function remoteNode(
  client: ApiClient,
  clientFor: (signal: AbortSignal) => Promise<ApiClient>
): NodeApi {
  return buildApi(({ route }) => {
    if (route === undefined) return undefined
    const { handled, call = handled as MethodCall, events, list }: Operation = OPERATIONS[route]
    // Each operation's types are checked where it is declared, so these casts are safe.
    const request = (args: unknown[]): ['GET /search', never] => [
      route as 'GET /search',
      inputOf(call, args) as never
    ]
    if (events !== undefined)
      return async function* (...args) {
        yield* (await clientFor((args.at(-1) as { signal: AbortSignal }).signal)).events(...request(args))
      }
    return async (...args) => {
      const output = await client.request(...request(args))
      return list === undefined ? output : Reflect.get(output, list)
    }
  })
}

function inputOf([, , ...sources]: MethodCall, args: readonly unknown[]): object {
  const input: Record<string, object> = {}
  for (const [i, source] of sources.entries()) {
    const [part = '', field] = source.split('.')
    if (part !== 'options')
      input[part] = { ...input[part], ...(field === undefined ? (args[i] as object) : { [field]: args[i] }) }
  }
  return input
}
