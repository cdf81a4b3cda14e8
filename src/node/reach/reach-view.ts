/**
 * How others reach this node, in words: who has tried, and the one thing that would make it better. Pure.
 */
import type { PeerKey } from '../../base/ports.ts'
import type { ReachView } from '../api/api.ts'

export interface ReachFacts {
  /** It tells an address on the Internet. */
  hasAddress: boolean
  /** The last time that somebody tried to call that address. */
  test?: { by: PeerKey; at: number; succeeded: boolean } | undefined
  /** Over which others reach it. */
  relays: readonly PeerKey[]
  /** It can meet others between their routers and ours, when a relay introduces them. */
  findsPaths: boolean
  /** It is connected with anybody on the Internet. */
  isOnline: boolean
}

const FORWARD =
  'turn on UPnP in your router; or forward TCP port 4801 to this machine, and start with --announce YOUR-PUBLIC-IP:4801'

const INSTALL = 'install the package node-datachannel, which connects most homes directly'

export function reachView(facts: ReachFacts, nameOf: (peer: PeerKey) => string, now: number): ReachView {
  const { hasAddress, test, relays, findsPaths, isOnline } = facts
  const tried = test && { peerId: test.by, at: test.at, succeeded: test.succeeded }
  const by = hasAddress && test?.succeeded !== false ? 'address' : relays.length > 0 ? 'relay' : 'lan'
  const [who, when] = test === undefined ? ['', ''] : [nameOf(test.by), ago(now - test.at)]
  const failed =
    hasAddress && test?.succeeded === false
      ? `; ${who} dialled its public address ${when}, and could not connect`
      : ''
  const details = {
    address:
      test === undefined ? 'from anywhere (not tested yet)' : `from anywhere: ${who} dialled it ${when}`,
    relay: `from anywhere, ${findsPaths ? 'directly or ' : ''}over ${relays.map(nameOf).join(' and ')}, within a daily quota${failed}`,
    lan: `from this LAN only${failed}`
  }
  const open = 'let TCP port 4801 through the firewall of this machine and its router'
  const forward = findsPaths ? FORWARD : `${INSTALL}; or ${FORWARD}`
  const better = failed !== '' ? open : by === 'relay' || isOnline ? forward : JOIN
  return { by, detail: details[by], test: tried ?? null, advice: by === 'address' ? null : better }
}

const JOIN = 'for friends elsewhere: start with --bootstrap and the address of a publicly reachable node'

function ago(ms: number): string {
  const minutes = Math.floor(ms / 60_000)
  return minutes < 1 ? 'just now' : minutes === 1 ? 'a minute ago' : `${minutes} minutes ago`
}
