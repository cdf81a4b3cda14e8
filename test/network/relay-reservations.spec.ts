import assert from 'node:assert/strict'
import { identify } from '@libp2p/identify'
import { plaintext } from '@libp2p/plaintext'
import { tcp } from '@libp2p/tcp'
import { lpStream } from '@libp2p/utils'
import { yamux } from '@libp2p/yamux'
import { multiaddr } from '@multiformats/multiaddr'
import { createLibp2p, type Libp2p } from 'libp2p'
import { writer } from 'protons-runtime'
import type { Host } from '../../src/adapters/libp2p/host/host.ts'
import { HOP_PROTOCOL } from '../../src/adapters/libp2p/reach/circuits.ts'
import { RelayReservations } from '../../src/adapters/libp2p/reach/relay-reservations.ts'
import { completeClock } from '../../src/node/timing/system-clock.ts'
import { eventually } from '../../src/testnet/eventually.ts'

const HOUR_MS = 60 * 60_000

/** A relay client, and a mock relay on loopback that grants two-hour reservations by its own clock. */
class Pair implements AsyncDisposable {
  now = 0
  granted = 0
  readonly errors: unknown[] = []
  readonly #hosts: Libp2p[] = []
  readonly reservations = new RelayReservations({
    isStranger: () => false,
    clock: completeClock({ now: () => this.now }),
    isKnownPeer: () => true,
    onReservation: () => {},
    onDebug: error => this.errors.push(error),
    onError: error => this.errors.push(error)
  })

  async startRelay(aheadMs: number): Promise<Libp2p> {
    const relay = await this.#start([])
    await this.serve(relay, aheadMs)
    const client = await this.#start([this.reservations.transport])
    this.reservations.start(client as Host)
    const connection = await client.dial(relay.getMultiaddrs())
    // Only relays with a public address are used. This address is never dialled.
    Object.assign(connection, { remoteAddr: multiaddr('/ip4/11.1.0.1/tcp/4801') })
    return relay
  }

  async serve(relay: Libp2p, aheadMs: number): Promise<void> {
    await relay.handle(HOP_PROTOCOL, async stream => {
      const frames = lpStream(stream)
      await frames.read()
      const expire = BigInt(Math.floor((Date.now() + aheadMs + 2 * HOUR_MS) / 1_000))
      // HopMessage { type: STATUS, reservation: { expire }, status: OK }
      const reservation = writer().uint32(8).uint64(expire).finish()
      this.granted++
      await frames.write(Uint8Array.of(8, 2, 26, reservation.length, ...reservation, 40, 100))
      await stream.close()
    })
  }

  async until(isDone: () => boolean): Promise<void> {
    await eventually(async () => {
      await this.reservations.update(false)
      return isDone()
    })
  }

  hasReservation(granted: number): Promise<void> {
    return this.until(() => this.granted === granted && this.reservations.reservedRelays().length === 1)
  }

  async [Symbol.asyncDispose](): Promise<void> {
    await this.reservations.stop()
    await Promise.all(this.#hosts.map(host => host.stop()))
  }

  async #start(transports: RelayReservations['transport'][]): Promise<Libp2p> {
    const host = await createLibp2p({
      addresses: { listen: ['/ip4/127.0.0.1/tcp/0'] },
      transports: [tcp(), ...transports],
      connectionEncrypters: [plaintext()],
      streamMuxers: [yamux()],
      services: { identify: identify() }
    })
    this.#hosts.push(host)
    return host
  }
}

describe('a relay reservation', () => {
  for (const hours of [-24, 3]) {
    it(`is made and renewed when the clock of the relay differs by ${hours} hours`, async () => {
      await using pair = new Pair()
      await pair.startRelay(hours * HOUR_MS)
      await pair.hasReservation(1)
      pair.now += HOUR_MS / 2
      await pair.hasReservation(2)
      assert.deepEqual(pair.errors, [])
    })
  }

  it('is retried at a relay that did not support the protocol for a while', async () => {
    await using pair = new Pair()
    const relay = await pair.startRelay(0)
    await pair.hasReservation(1)
    await relay.unhandle(HOP_PROTOCOL)
    pair.now += HOUR_MS / 2
    await pair.until(() => pair.reservations.reservedRelays().length === 0)
    await pair.serve(relay, 0)
    pair.now += HOUR_MS / 2
    await pair.hasReservation(2)
  })
})
