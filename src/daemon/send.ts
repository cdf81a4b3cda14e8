/**
 * Sending with codes, and receiving.
 */

import { rm } from 'node:fs/promises'
import { mimeType, Scanner } from '../adapters/files/index.ts'
import { webDoor } from '../adapters/http/index.ts'
import { interfaces, ipOf, isLan, parseAddress } from '../adapters/libp2p/host/addresses.ts'
import { SendStreams } from '../adapters/libp2p/send/send-streams.ts'
import { scratchFolder } from '../adapters/system/scratch-folder.ts'
import { isLocalOnly, unreachedBootstrap } from '../node/reach/reach-view.ts'
import { Receiving } from '../node/send/receiving.ts'
import { Sends } from '../node/send/sends.ts'
import { ChangeSignal } from '../node/timing/change-signal.ts'
import type { Feature } from './feature.ts'
import { InternetCodes } from './internet-codes.ts'
import type { Network } from './network.ts'
import type { NodeContext } from './node-context.ts'
import { type NodeStarter, OutsideSends } from './outside-sends.ts'
import type { Search } from './search.ts'
import type { Transfer } from './transfer.ts'

export function createSend(
  context: NodeContext,
  network: Network,
  { finder, hooks }: Search,
  { hashCache, hashPool, api: { downloads, holdings } }: Transfer,
  lasting: NodeStarter
): Feature<'sends' | 'receiving'> {
  const { view, dialer, contacts, links, protocols } = network
  const internet = new InternetCodes(context, network, () => lasting.options().rendezvous ?? [])
  const outside = new OutsideSends(context, network, lasting)
  const { self, dataFolder, nickname, clock, random, log, options, inData } = context
  const onError = (err: unknown): void => log.debug({ err }, 'send')
  const joins = new ChangeSignal()
  links.onJoin(() => joins.notify())
  const streams = new SendStreams({ protocols, dialer })
  const nicknameOf = (peer: string): string | undefined => links.nickname(peer)
  const sends = new Sends({
    self,
    nickname,
    nicknameOf,
    links: streams,
    web: webDoor(() => lanAddress(view.addresses())),
    openBoard: (nodes, signal) => internet.openBoard(nodes, signal),
    isLocalOnly: () => isLocalOnly(network.api.reach.facts()),
    scanner: new Scanner(),
    hasher: hashPool,
    cache: hashCache,
    holdings,
    dataFolders: [dataFolder, options.mainData ?? dataFolder],
    onError,
    clock,
    random
  })
  const receiving = new Receiving({
    self,
    links: streams,
    sends,
    meet: (topic, nodes) => internet.meet(topic, nodes),
    downloads,
    find: (cid, signal) => finder.find(cid, signal),
    neighbours: () => links.neighbours().length,
    joins,
    spool: inData('spool'),
    scratchFolder,
    remove: path => rm(path, { recursive: true, force: true }),
    mimeOf: mimeType,
    onError,
    contacts: () => contacts.list().length,
    unreachedBootstrap: () => unreachedBootstrap(view.facts()),
    clock,
    random
  })
  hooks.shared.push(() => sends.addresses)
  hooks.sent = text => sends.answer(text)
  const send: Sends['send'] = (request, { signal }) =>
    outside.isNeededFor(request) ? outside.send(request, signal) : sends.send(request, { signal })
  return {
    api: { sends: { send }, receiving },
    services: { protocols: [internet, streams], work: [sends, outside, receiving] }
  }
}

/** The first of the node's addresses that is on a LAN. */
export function lanAddress(addresses: readonly string[]): string {
  const listening = addresses.map(parseAddress).map(ipOf)
  const own = interfaces().filter(one => one.family === 'IPv4' && !one.internal && isLan(one))
  return listening.find(ip => own.some(({ address }) => address === ip)) ?? '127.0.0.1'
}
