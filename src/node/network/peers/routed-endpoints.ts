/**
 * The private endpoints that may be dialled outside this node's own subnets, as in a school with several
 * subnets or on a VPN.
 *
 * Pure. An endpoint needs evidence, because a stranger on a public Wi-Fi could otherwise direct dials into
 * the user's VPN.
 */
import { setMostRecent } from '../../../base/set-most-recent.ts'
import { inSubnets } from './subnet.ts'

/** The ranges within which one organisation routes: RFC 1918 as a whole, RFC 6598 and RFC 4193. */
const BLOCKS = [['10.0.0.0/8', '172.16.0.0/12', '192.168.0.0/16'], ['100.64.0.0/10'], ['fc00::/7']].map(
  inSubnets
)
/** The limit for each kind of evidence: two endpoints for each peer of a full peer store. */
const MAX_ENDPOINTS = 4_000

export interface Endpoint {
  ip: string
  /**
   * The whole address without its PeerId. Evidence for one port does not apply to the machine's other ports.
   */
  address: string
}

export interface Reporter {
  /** The remote IP addresses of the direct connections to the reporter. */
  ips: readonly string[]
  /** Whether the reporter reports its own endpoint. */
  isOwner: boolean
  /** Whether the reporter is a named peer or a member of this node's group. */
  isTrusted: boolean
}

/**
 * `proven`: a dial has succeeded, or the owner has connected from the same IP. `vouched`: a trusted peer has
 * reported it.
 */
export type Evidence = 'proven' | 'vouched'

export class RoutedEndpoints {
  readonly #proven = new Map<string, 'proven'>()
  readonly #vouched = new Map<string, 'vouched'>()

  evidenceFor(address: string): Evidence | undefined {
    return this.#proven.get(address) ?? this.#vouched.get(address)
  }

  onProven(address: string): void {
    setMostRecent(this.#proven, address, 'proven', MAX_ENDPOINTS)
  }

  onReported({ ip, address }: Endpoint, { ips, isOwner, isTrusted }: Reporter): void {
    if (isOwner && ips.includes(ip)) this.onProven(address)
    else if (isTrusted && BLOCKS.some(isInBlock => isInBlock(ip) && ips.some(isInBlock)))
      setMostRecent(this.#vouched, address, 'vouched', MAX_ENDPOINTS)
  }
}

export function isInRoutedBlock(ip: string): boolean {
  return BLOCKS.some(isInBlock => isInBlock(ip))
}
