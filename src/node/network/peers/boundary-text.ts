/**
 * Says where the audience "everyone" ends, and why this node and a peer share nothing. Pure.
 */
import type { Problem } from '../../../base/reasons.ts'
import type { Boundary } from '../../api/access-shapes.ts'

/** A template tag, with which the terminal translates these texts. */
type Translate = (text: TemplateStringsArray, ...values: (string | number)[]) => string

export function everyoneText({ everyone, named }: Boundary, t: Translate = String.raw): string {
  if (everyone === 'internet') return t`anyone on the Internet`

  const near = everyone === 'lan' ? t`this LAN` : t`your trusted networks, but not this one`
  return named.length === 0 ? near : t`${near}, and the networks of the nodes that you have joined`
}

/**
 * Returns one problem for each cause that separates this node from peers, with the action that ends it.
 *
 * @param self - this node's PeerId
 */
export function boundaryProblems(
  { strangers, refusals }: Boundary,
  self: string,
  t: Translate = String.raw
): Problem[] {
  const ofStrangers = Map.groupBy(strangers, ({ reason, subnet }) => `${reason} ${subnet}`)
  const ofRefusals = Map.groupBy(refusals, ({ reason }) => reason)

  return [
    ...[...ofStrangers.values()].flatMap(alike => strangerProblem(alike, t) ?? []),
    ...[...ofRefusals.values()].flatMap(alike => refusalProblem(alike, self, t) ?? [])
  ]
}

function strangerProblem(alike: Boundary['strangers'], t: Translate): Problem | undefined {
  const counted = alike.filter(({ reason, direction }) => reason !== 'public-peer' || direction === 'inbound')
  const [first] = counted
  if (first === undefined) return undefined

  const { reason, subnet, address } = first
  const nodes = counted.length === 1 ? t`1 node` : t`${counted.length} nodes`
  if (reason === 'public-peer')
    return {
      reason: 'not-on-internet',
      message: t`this node has refused ${nodes} from the Internet, because it does not share with the Internet; to share with anyone on the Internet: p2pnode config set port-mapping on, then: p2pnode restart`
    }
  if (reason === 'peer-on-internet')
    return {
      reason: 'strangers-on-internet',
      message: t`this node shares nothing with ${nodes} nearby whose network is open to the Internet; to join that network and share with anyone on the Internet: p2pnode connect ${address}`
    }

  const action = subnet === undefined ? `p2pnode connect ${address}` : `p2pnode lan trust ${subnet}`
  return {
    reason: 'strangers-on-lan',
    message: t`this node shares nothing with ${nodes} on this LAN, because the LAN is not trusted; to join it: ${action}`
  }
}

function refusalProblem(alike: Boundary['refusals'], self: string, t: Translate): Problem | undefined {
  const first = alike.find(({ isNamed }) => isNamed) ?? alike[0]
  if (first === undefined) return undefined

  const { reason, address, isNamed } = first
  const subject =
    alike.length === 1
      ? t`the node at ${address} shares nothing with this one`
      : t`${alike.length} nodes, such as ${address}, share nothing with this one`
  const message = {
    'untrusted-lan': t`${subject}, because the LAN is not trusted there; on that computer, run: p2pnode lan trust`,
    'peer-on-internet': t`${subject}, because only this node shares with the Internet; to share with anyone on the Internet, run this on that computer: p2pnode connect ${self}`,
    'public-peer': t`${subject}, because sharing with the Internet is off there; to share with anyone on the Internet, run this on that computer: p2pnode config set port-mapping on, then: p2pnode restart`
  }[reason]
  return { reason: isNamed ? 'refused-by-named-peer' : 'refused-as-stranger', message }
}
