/**
 * The methods of a node, as declared by the table of operations. A method without a table row, or a row that
 * does not match its method, is a compile error.
 */
import type { NodeApi } from './api.ts'
import {
  type ApiGateRule,
  type EventOf,
  OPERATIONS,
  type Operation,
  type OperationName,
  type OperationOutput,
  type OperationsWith,
  type ParsedOperationPart
} from './operations.ts'

export interface ApiMethod {
  /** The method's name, such as `share` or `group.create`. */
  name: string
  rule: ApiGateRule
  route?: OperationName
  /** The sources of the method's arguments. */
  sources?: readonly string[]
}

type AnyFunction = (...args: never[]) => unknown
export type MethodImplementation = (...args: unknown[]) => unknown

const WITHOUT_ROUTE = [
  { name: 'dht.ring', rule: 'read' },
  { name: 'entriesOf', rule: 'now' },
  { name: 'readSmallFiles', rule: 'wait, reveals' },
  { name: 'group.current', rule: 'read' }
] as const

/** All methods except `asGuest` and `leave`, which the gate (the entry point to a node) implements itself. */
export const METHODS: readonly ApiMethod[] = [
  ...Object.entries<Operation>(OPERATIONS).flatMap(([route, { handled, call = handled }]) =>
    call === undefined
      ? []
      : { name: call[1], rule: call[0], route: route as OperationName, sources: call.slice(2) }
  ),
  ...WITHOUT_ROUTE
]

/** Builds an API object from the methods for which `implement` returns an implementation. */
export function buildApi<Api = NodeApi>(
  implement: (method: ApiMethod) => MethodImplementation | undefined
): Api {
  const api: Record<string, object> = {}
  for (const method of METHODS) {
    const [outer = '', inner] = method.name.split('.')
    const implementation = implement(method)
    if (implementation !== undefined)
      api[outer] = inner === undefined ? implementation : { ...api[outer], [inner]: implementation }
  }
  return api as Api
}

/** Returns the method with the given dotted name, bound to its owner. */
export function methodOf(api: object, name: string): MethodImplementation | undefined {
  const [outer = '', inner] = name.split('.')
  const owner = inner === undefined ? api : Reflect.get(api, outer)
  return owner?.[inner ?? outer]?.bind(owner)
}

/**
 * Returns the methods of a service whose names appear in `NodeApi`.
 * @param excluded - methods that only coincidentally have such a name
 */
export function pickApiMethods<Service extends object, Other extends keyof Service = never>(
  service: Service,
  ...excluded: Other[]
): Pick<Service, Exclude<keyof Service & keyof NodeApi, Other>> {
  return buildApi(({ name }) => (excluded.includes(name as Other) ? undefined : methodOf(service, name)))
}

type Table = typeof OPERATIONS
type Names<Api> = {
  [Key in keyof Api & string]: Api[Key] extends AnyFunction ? Key : `${Key}.${Names<Api[Key]>}`
}[keyof Api & string]
type At<Value, Path> = Path extends `${infer Key}.${infer Rest}`
  ? At<At<Value, Key>, Rest>
  : Path extends keyof Value
    ? Value[Path]
    : unknown
type Request<Name extends OperationName> = {
  [Part in 'params' | 'query' | 'body']: NonNullable<ParsedOperationPart<Name, Part>>
} & { options: { signal: AbortSignal } }
type Argument<Name extends OperationName, Sources extends unknown[]> = {
  [I in keyof Sources]: At<Request<Name>, Sources[I]>
}
type Value<Name extends OperationName> = Table[Name] extends { list: infer Key }
  ? At<OperationOutput<Name>, Key>
  : OperationOutput<Name>
type Result<Name extends OperationName, Of> = Of extends `stream${string}`
  ? AsyncIterable<EventOf<Name>>
  : Of extends `wait${string}`
    ? Promise<Value<Name>>
    : Value<Name>
type Mismatch<Name extends OperationsWith<'call'>> = Name extends unknown
  ? Table[Name]['call'] extends readonly [infer Of, infer Path, ...infer Sources]
    ? At<NodeApi, Path> extends (...args: Argument<Name, Sources>) => Result<Name, Of>
      ? never
      : Name
    : Name
  : never

export type MethodName = Exclude<Names<NodeApi>, 'asGuest' | 'leave'>
type Declared =
  | Table[OperationsWith<'call'>]['call'][1]
  | Table[OperationsWith<'handled'>]['handled'][1]
  | (typeof WITHOUT_ROUTE)[number]['name']
type None<Found extends never> = Found

/**
 * Checks the table against `NodeApi` at compile time. The compiler's error names the offending row or method.
 */
export type OperationsTypeCheck = [
  None<Mismatch<OperationsWith<'call'>>>,
  None<Exclude<MethodName, Declared>>,
  None<Exclude<Declared, MethodName>>
]
