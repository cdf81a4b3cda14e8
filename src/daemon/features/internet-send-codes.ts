import { generateKeyPairFromSeed } from '@libp2p/crypto/keys'
import { CodeReceiverHost } from '../../adapters/libp2p/rendezvous/code-receiver-host.ts'
import { Rendezvous } from '../../adapters/libp2p/rendezvous/rendezvous.ts'
import { openSendStream } from '../../adapters/libp2p/send/send-streams.ts'
import { directTls } from '../../adapters/tls/index.ts'
import type { CodeAnnouncer, CodeRendezvous } from '../../node/features/send/send-ports.ts'
import { deriveKey } from '../../node/network/group/internet-option.ts'
import type { Network } from '../core/network.ts'
import type { NodeContext } from '../core/node-context.ts'

export class InternetSendCodes {
  readonly #context: NodeContext
  readonly #network: Network
  readonly #setting: () => readonly string[]
  readonly #rendezvous = new AsyncDisposableStack()

  /** @param setting - returns the DHT bootstrap nodes to use when a request specifies none */
  constructor(context: NodeContext, network: Network, setting: () => readonly string[]) {
    this.#context = context
    this.#network = network
    this.#setting = setting
  }

  /** Runs after the libp2p host has stopped, so that receivers get the host's last messages. */
  async stop(): Promise<void> {
    await this.#rendezvous.disposeAsync()
  }

  /**
   * Opens a DHT announcer for a transfer code. Use it only on a node that serves nothing else, because any
   * peer that finds the code's DHT topic can connect.
   */
  async openAnnouncer(given: readonly string[] | undefined, signal: AbortSignal): Promise<CodeAnnouncer> {
    const nodes = [...(given ?? this.#setting())]
    const { upgrading } = this.#network.host.services
    const rendezvous = this.#rendezvous.use(new Rendezvous({ nodes, upgrading, onDebug: this.#onDebug }))
    await rendezvous.dht.checkReachable(signal)
    return {
      nodes,
      announce: (topic, onProblem) => void rendezvous.keepAnnounced(topic, { onProblem })
    }
  }

  async openRendezvous(topic: Uint8Array, given: readonly string[] | undefined): Promise<CodeRendezvous> {
    // The key is deterministic per transfer code, because a code is bound to its first receiver, which may
    // resume after a restart.
    const seed = deriveKey(this.#context.privateKey.raw, `receiver ${Buffer.from(topic).toString('hex')}`)
    const host = await CodeReceiverHost.create({
      privateKey: await generateKeyPairFromSeed('Ed25519', seed),
      encrypter: directTls(),
      nodes: given ?? this.#setting(),
      topic,
      onDebug: this.#onDebug
    })

    return {
      self: host.self,
      links: { open: (peer, signal) => openSendStream(host, peer, signal) },
      changes: host.changes,
      check: signal => host.checkDhtReachable(signal),
      find: signal => host.findPeers(signal),
      connectionProblem: () => host.connectionProblem(),
      routeConnectionsTo: peer => void this.#network.routes.set(host, peer),
      [Symbol.asyncDispose]: async () => {
        this.#network.routes.delete(host)
        await host[Symbol.asyncDispose]()
      }
    }
  }

  readonly #onDebug = (err: unknown, what: string): void => this.#context.log.debug({ err }, what)
}
