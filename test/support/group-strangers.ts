/**
 * Connects non-members to a group member through a relay or WebRTC. Both need a public address, so this
 * program runs in a network namespace. Takes the scenario and the namespace's IP as arguments, and prints one
 * line of JSON.
 */
import assert from 'node:assert/strict'
import { circuitRelayServer, circuitRelayTransport } from '@libp2p/circuit-relay-v2'
import { generateKeyPair } from '@libp2p/crypto/keys'
import { identify } from '@libp2p/identify'
import type { Connection, ConnectionEncrypter, Libp2p, PrivateKey } from '@libp2p/interface'
import { noise } from '@libp2p/noise'
import { tcp } from '@libp2p/tcp'
import { tls } from '@libp2p/tls'
import { yamux } from '@libp2p/yamux'
import { multiaddr } from '@multiformats/multiaddr'
import { createLibp2p } from 'libp2p'
import { ADMISSION_PREFIX, GroupAdmission } from '../../src/adapters/libp2p/group/admission.ts'
import type { RelayServiceComponents } from '../../src/adapters/libp2p/host/host.ts'
import { Protocols } from '../../src/adapters/libp2p/protocols.ts'
import { LocalIceAgent } from '../../src/adapters/libp2p/reach/direct/local-ice-agent.ts'
import { StunServer } from '../../src/adapters/libp2p/reach/direct/stun.ts'
import { WebRtcHolePuncher } from '../../src/adapters/libp2p/reach/direct/webrtc-hole-puncher.ts'
import { eventually, Testnet } from '../../src/testnet/index.ts'
import { type Encrypter, GROUP_PROTOCOLS, membershipOf } from './group-tickets.ts'

const RELAY_PORT = 4001
const [scenario, ip] = process.argv.slice(2)
const signal = AbortSignal.timeout(60_000)
const clock = { now: () => Date.now() }
const newKey = (): Promise<PrivateKey> => generateKeyPair('Ed25519')

const net = await Testnet.start({
  nodes: 2,
  topology: () => [],
  node: { dial: true, listen: ['/ip4/127.0.0.1/tcp/0'] }
})
const [member, outsider] = [net.node(0), net.node(1)]
await member.group.create('family')

async function ticketOf(key: PrivateKey, label: string): Promise<GroupAdmission> {
  return new GroupAdmission(await membershipOf(key, (await member.group.invite(label)).link))
}

// A group member whose relay, unlike p2pnode's, also serves non-members, which connect to it over plain
// Noise.
const relayKey = await newKey()
const relay = await createLibp2p({
  privateKey: relayKey,
  addresses: { listen: [`/ip4/${ip}/tcp/${RELAY_PORT}`] },
  transports: [tcp()],
  connectionEncrypters: [(await ticketOf(relayKey, 'relay')).wrap(tls()), noise()],
  streamMuxers: [yamux()],
  connectionManager: { inboundConnectionThreshold: 100 },
  services: { identify: identify(), relay: circuitRelayServer() }
})
const relayAddress = `/ip4/${ip}/tcp/${RELAY_PORT}/p2p/${relay.peerId}`
await new StunServer(clock).start(RELAY_PORT)
await member.connect(relayAddress)
await eventually(() => relay.services.relay.reservations.size === 1, { within: 30_000 })
await eventually(async () => (await member.status()).reach.by === 'relay', { within: 30_000 })
const circuit = multiaddr(`${relayAddress}/p2p-circuit/p2p/${member.peerId}`)

function stockHost(
  privateKey: PrivateKey,
  encrypter: Encrypter
): Promise<Libp2p<{ own: { parts: RelayServiceComponents } }>> {
  return createLibp2p({
    privateKey,
    transports: [tcp(), circuitRelayTransport()],
    connectionEncrypters: [encrypter, noise()],
    streamMuxers: [yamux()],
    services: {
      identify: identify({ runOnConnectionOpen: false }),
      own: (parts: RelayServiceComponents) => ({ parts })
    }
  })
}

async function streamsOn(connecting: Promise<Connection>): Promise<number> {
  const opened = await Promise.allSettled(
    GROUP_PROTOCOLS.map(
      async id => await (await connecting).newStream(id, { signal, runOnLimitedConnection: true })
    )
  )
  return opened.filter(({ status }) => status === 'fulfilled').length
}

/**
 * Dials the member through the relay. `isReached` in the result means that the Noise handshake inside the
 * circuit authenticated the member's PeerId.
 */
async function overRelay(key: PrivateKey, ticket?: GroupAdmission): Promise<object> {
  let isReached = false
  const watched: Encrypter = components => {
    const inner = noise()(components) as ConnectionEncrypter
    return {
      protocol: (ticket === undefined ? ADMISSION_PREFIX : '') + inner.protocol,
      secureInbound: (connection, options) => inner.secureInbound(connection, options),
      secureOutbound: async (connection, options) => {
        const secured = await inner.secureOutbound(connection, options)
        isReached ||= secured.remotePeer.toString() === member.peerId
        return secured
      }
    }
  }
  const host = await stockHost(key, ticket?.wrap(watched) ?? watched)
  const streams = await streamsOn(host.dial(circuit, { signal }))
  return { isReached, streams }
}

/**
 * Dials the member over WebRTC. Only members can signal, so with `isRemoved` the guest is removed between the
 * signalling response and the handshake.
 */
async function overWebRtc(isRemoved: boolean): Promise<object> {
  const key = await newKey()
  const host = await stockHost(key, (await ticketOf(key, 'guest')).wrap(noise()))
  // Never responding to the removal notice keeps the connection open for as long as the member allows.
  await host.handle('/p2pnode/group/1.0.0', () => {}, { runOnLimitedConnection: true })
  const protocols = new Protocols({ host, admits: () => true, onStrike: () => {}, onFailure: () => {} })
  let removal: Promise<unknown> | undefined
  const request = protocols.request.bind(protocols)
  protocols.request = async (...args) => {
    const response = await request(...args)
    if (!isRemoved) return response
    // Not awaited: `remove` waits for a confirmation that the stock relay never sends, and the handshake
    // would time out.
    removal = member.group.remove('guest')
    await eventually(async () => (await member.group.members()).some(({ isRemoved }) => isRemoved))
    return response
  }
  let isReached = false
  // An open data channel proves that ICE, DTLS and SCTP are complete. The member may close it before the
  // guest sees it open.
  const { waitForChannel } = LocalIceAgent.prototype
  LocalIceAgent.prototype.waitForChannel = async function (signal) {
    const channel = await waitForChannel.call(this, signal)
    isReached = true
    return channel
  }
  const components = host.services.own.parts
  const paths = new WebRtcHolePuncher({ host, components, clock, dial: true, protocols })
  const streams = await streamsOn(paths.open(await host.dial(circuit, { signal }), signal))
  await removal
  return { isReached, streams }
}

async function relayScenario(): Promise<object> {
  const key = await newKey()
  const ticket = await ticketOf(key, 'guest')
  await assert.rejects(outsider.connect(String(circuit)), /it is in a private group/)
  return {
    noTicket: await overRelay(await newKey()),
    foreignTicket: await overRelay(await newKey(), ticket),
    ownTicket: await overRelay(key, ticket)
  }
}

const outcome = scenario === 'relay' ? await relayScenario() : await overWebRtc(scenario === 'webrtc-removed')
await net[Symbol.asyncDispose]()
process.stdout.write(`${JSON.stringify(outcome)}\n`, () => process.exit(0))
