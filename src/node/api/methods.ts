/**
 * The methods of a node, as the table of operations declares them. A method without a row, or a row that does not fit its
 * method, does not compile.
 */
import type { NodeApi } from './api.ts'
import {
  type EventOf,
  type GateRule,
  OPERATIONS,
  type Operation,
  type OperationName,
  type OperationOutput,
  type OperationsWith,
  type Parsed
} from './operations.ts'

export interface Method {
  /** Such as `share` or `group.create`. */
  name: string
  rule: GateRule
  route?: OperationName
}

type AnyFunction = (...args: never[]) => unknown
export type Implementation = (...args: unknown[]) => unknown

const WITHOUT_ROUTE = [
  { name: 'entriesOf', rule: 'now' },
  { name: 'group.current', rule: 'read' }
] as const

/** The gate implements `asGuest` and `leave` itself. */
export const METHODS: readonly Method[] = [
  ...Object.entries<Operation>(OPERATIONS).flatMap(([route, { handled, call = handled }]) =>
    call === undefined ? [] : { name: call[1], rule: call[0], route: route as OperationName }
  ),
  ...WITHOUT_ROUTE
]

/** An object with those methods for which there is an implementation. */
export function buildApi<Api = NodeApi>(implement: (method: Method) => Implementation | undefined): Api {
  const api: Record<string, object> = {}
  for (const method of METHODS) {
    const [outer = '', inner] = method.name.split('.')
    const implementation = implement(method)
    if (implementation !== undefined)
      api[outer] = inner === undefined ? implementation : { ...api[outer], [inner]: implementation }
  }
  return api as Api
}

/** Bound to its owner. */
export function methodOf(api: object, name: string): Implementation | undefined {
  const [outer = '', inner] = name.split('.')
  const owner = inner === undefined ? api : Reflect.get(api, outer)
  return owner?.[inner ?? outer]?.bind(owner)
}

/** The methods of a service that are named as in `NodeApi`. @param others - those that only share a name */
export function apiOf<Service extends object, Other extends keyof Service = never>(
  service: Service,
  ...others: Other[]
): Pick<Service, Exclude<keyof Service & keyof NodeApi, Other>> {
  return buildApi(({ name }) => (others.includes(name as Other) ? undefined : methodOf(service, name)))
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
  [Part in 'params' | 'query' | 'body']: NonNullable<Parsed<Name, Part>>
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
type Misfit<Name extends OperationsWith<'call'>> = Name extends unknown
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

/** The compiler's error names the row or method. */
export type OperationsTypeCheck = [
  None<Misfit<OperationsWith<'call'>>>,
  None<Exclude<MethodName, Declared>>,
  None<Exclude<Declared, MethodName>>
]
