/**
 * What a node is told when it starts, and what whoever started it gets.
 */
import { hostname } from 'node:os'
import type pino from 'pino'
import type { Clock, Random } from '../base/ports.ts'
import type { NodeApi, TransferRates } from '../node/api/api.ts'
import type { Pledge, ReplicaOptions } from '../replicas/index.ts'
import { MAX_NICKNAME_BYTES } from '../wire/limits.ts'

/** Where a node listens unless told otherwise, so that a firewall can be opened for it, and so that its host is enough to call it. */
export const DEFAULT_PORT = 4801

/** What a node with a public address passes on for others who cannot call one another, a day. */
export const DEFAULT_RELAY_BYTES = 1024 ** 3

export type Log = Pick<pino.Logger, 'debug' | 'info' | 'warn' | 'error'>

export interface NodeOptions {
  /** Folder for identity and bookkeeping; made when it is not there. One node at a time. */
  data: string
  /** The user's data folder, when `data` is a throwaway one. It is never sent either. */
  mainData?: string | undefined
  /** Folder for downloads without a path of their own. */
  downloads: string
  /** Multiaddrs that are dialled for ever. */
  bootstrap?: string[]
  /** Absolute paths to share from the start, besides those shared in earlier runs. */
  shares?: string[]
  /** `shares` comes from a config file: a share that such a file listed earlier, and no longer lists, is withdrawn. */
  sharesFromFile?: boolean
  /** The user's home folder. A path in `shares` that contains it is skipped with a warning. Empty: no such check. */
  protectedHome?: string | undefined
  /** The node ends with the command that started it, and serves nothing but sends. */
  temporary?: boolean
  /** Multiaddrs; undefined: TCP 4801, or a free port if that is taken, on IPv4 and IPv6. */
  listen?: string[] | undefined
  /** Multiaddrs at which others reach this node besides: of a forwarded port, or outside of a container. */
  announce?: string[]
  /** Bytes a day that it passes on for others who cannot call one another; 0: none. */
  relay?: number
  /** Offer to others what was downloaded. */
  reshare?: boolean
  /** Nickname; the host's name when undefined. */
  name?: string | undefined
  /** Find nodes on the LAN, and ask its router for a port from outside. */
  lan?: boolean
  dht?: boolean
  /** False: dials only `bootstrap` and what `connect` says. */
  dial?: boolean
  /** Neighbours at most, chosen or not; for networks of a given shape. Undefined: 12 by own choice, 32 in all. */
  maxNeighbours?: number | undefined
  /** Known peers below which a network with complete catalogues uses no word index. Undefined: 200. */
  smallNetwork?: number | undefined
  /** False: takes no part in questions to the whole network, and cannot ask any. */
  aggregate?: boolean
  /** Limits of what goes over the line; none when undefined. */
  rates?: Partial<TransferRates>
  /** Room for files of others: of peers on the LAN, of `peers`, and with `forAll` of everybody. None when undefined. */
  pledge?: (Pledge & { peers: string[] }) | undefined
  /** Local networks that are trusted in this run, whatever their gateway: subnets, or `any`. */
  trustLan?: string[] | undefined
  /** When copies are asked for, checked and replaced; as usual when undefined. */
  replicaTimes?: Partial<ReplicaOptions> | undefined
  clock?: Clock
  random?: Random
  log?: Log
}

/** A node that runs, until `stop` or its own `leave`. */
export interface RunningNode extends AsyncDisposable {
  node: NodeApi
  peerId: string
  /** Resolves when it has stopped, for whatever reason. */
  closed: Promise<void>
  /** Says goodbye to nobody: others keep what they know until it expires. Safe to call twice. */
  stop(): Promise<void>
}

export interface DaemonOptions
  extends Required<
      Omit<
        NodeOptions,
        | 'mainData'
        | 'sharesFromFile'
        | 'protectedHome'
        | 'temporary'
        | 'clock'
        | 'random'
        | 'log'
        | 'listen'
        | 'name'
        | 'maxNeighbours'
        | 'smallNetwork'
        | 'pledge'
        | 'trustLan'
        | 'replicaTimes'
      >
    >,
    Pick<NodeOptions, 'mainData' | 'sharesFromFile' | 'protectedHome' | 'temporary'> {
  pledge?: NodeOptions['pledge']
  trustLan?: NodeOptions['trustLan']
  replicaTimes?: NodeOptions['replicaTimes']
  listen: string[] | undefined
  name: string | undefined
  api: {
    host: string
    port: number
    explicit: boolean
    /** PEM files, for TLS. */
    tls?: { cert: string; key: string } | undefined
    /** `https://name` of a proxy in front of it. */
    origin?: string | undefined
  }
  logLevel: string
  /** Gets the log, a line of JSON at a time. Undefined: it goes to stderr. */
  logTo?: { write(line: string): void }
}

export interface RunningDaemon {
  ready: { peerId: string; nickname: string; addresses: string[]; api: string; data: string }
  node: NodeApi
  closed: Promise<void>
  /** Changes what can change while it runs. */
  adjust(options: Pick<DaemonOptions, 'rates' | 'logLevel'>): void
  /** Applies a changed `shares` option. Problems are logged as warnings. */
  setShares(paths: readonly string[]): Promise<void>
  /** Says goodbye, then stops. Safe to call twice. */
  stop(): Promise<void>
}

/** The given nickname, or the host's name; never longer than a peer may send. */
export function nicknameOf(name: string | undefined): string {
  const text = name ?? hostname().split('.')[0] ?? 'node'
  let nickname = text
  while (Buffer.byteLength(nickname) > MAX_NICKNAME_BYTES) nickname = nickname.slice(0, -1)
  return nickname
}
