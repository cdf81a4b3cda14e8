/**
 * The options of a node, and what its starter gets back.
 */

import { hostname } from 'node:os'
import type { memory } from '@libp2p/memory'
import type pino from 'pino'
import type { PartialClock, Random } from '../../base/ports.ts'
import { MAX_RENDEZVOUS_NODES } from '../../base/rendezvous-nodes.ts'
import type { NodeApi, TransferRates } from '../../node/api/api.ts'
import type { NodeError } from '../../node/api/errors.ts'
import { badInput } from '../../node/api/errors.ts'
import type { LoginApi } from '../../node/api/setting-shapes.ts'
import type { StorageQuota } from '../../replicas/index.ts'
import { MAX_NICKNAME_BYTES } from '../../wire/limits.ts'
import type { SettingKey, Settings } from './settings.ts'

export type Log = Pick<pino.Logger, 'debug' | 'info' | 'warn' | 'error'>

/** Settings that the options name or group differently. Every other setting is an option of the same name. */
export type PlainSettings = Omit<
  Settings,
  'share' | 'pledge' | 'pledgeFor' | 'api' | `api${string}` | `${string}Rate` | 'logLevel'
>

export interface GroupedOptions {
  /** Paths to share from the start, besides those shared in earlier runs. */
  shares: string[]
  /** Limits in bytes/s; null is unlimited. */
  rates: Partial<TransferRates>
  /** Space for replicas of peers on the LAN, of `peers`, and with `forAll` of everyone. */
  pledge?: (StorageQuota & { peers: string[] }) | undefined
}

/** Options that are no settings: only a program sets them. */
export interface ProgramOptions {
  /** Folder for the identity and databases; created if needed. One node uses it at a time. */
  data: string
  /** The user's data folder, when `data` is a throwaway one. It is never sent either. */
  mainData?: string | undefined
  /** `shares` comes from a config file: a share that such a file listed earlier, and no longer lists, is withdrawn. */
  sharesFromFile?: boolean
  /** The user's home folder. A path in `shares` that contains it is skipped with a warning. Empty: no such check. */
  protectedHome?: string | undefined
  /** The node ends with the command that started it, and serves nothing but sends. */
  temporary?: boolean
  /** The flag, variable or config line of each setting that has one. Without it, every option that is given counts as fixed. */
  fixedBy?: Partial<Record<SettingKey, string>> | undefined
  /** Replaces the transport of `/memory/` addresses. Test networks emulate their links with it. */
  memoryTransport?: ReturnType<typeof memory>
  clock?: PartialClock
  random?: Random
  log?: Log
}

/** Parsed options, as the features of a node read them. */
export interface ParsedOptions extends ProgramOptions, Partial<PlainSettings>, Partial<GroupedOptions> {
  downloads: string
  /** A throwaway node that exists for one Internet code. */
  isInternetSender?: boolean
}

/** A node that runs, until `stop` or its own `leave`. */
export interface RunningNode extends AsyncDisposable {
  node: NodeApi
  peerId: string
  /** Resolves when it has stopped, for whatever reason. */
  closed: Promise<void>
  /** Why it has stopped by itself: it could not start again after a restart or a change of network. */
  failure(): NodeError | undefined
  /** Says goodbye to nobody: others keep what they know until it expires. Safe to call twice. */
  stop(): Promise<void>
}

export interface DaemonOptions extends ProgramOptions, PlainSettings, GroupedOptions {
  downloads: string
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
  /** For the routes that switch the start at login. */
  login?: LoginApi
}

export interface RunningDaemon {
  ready: { peerId: string; nickname: string; addresses: string[]; api: string; data: string }
  node: NodeApi
  /** With the saved settings. */
  options: ParsedOptions
  closed: Promise<void>
  failure: RunningNode['failure']
  /** Changes what can change while it runs. */
  adjust(options: Pick<DaemonOptions, 'rates' | 'logLevel'> & Partial<DaemonOptions>): void
  /** Applies a changed `shares` option. Problems are logged as warnings. */
  setShares(paths: readonly string[]): Promise<void>
  /** Says goodbye, then stops. Safe to call twice. */
  stop(): Promise<void>
}

/** For a temporary node: overrides every setting that would publish something. */
export const TEMPORARY = {
  temporary: true,
  shares: [],
  pledge: undefined,
  reshare: false,
  aggregate: false
} satisfies Partial<DaemonOptions>

/** Where a second node listens. @param taken - addresses of the node that is running already */
export function secondNodeListen(
  listen: string[] | undefined,
  taken: readonly string[]
): string[] | undefined {
  const freePort = (port: string): string =>
    taken.some(address => address.includes(`${port}/`)) ? '/tcp/0' : port
  return listen?.map(address =>
    address.replace(/\/tcp\/\d+/, freePort).replace(/^\/memory\/[^/]+/, '$&-beside')
  )
}

const DEFAULT_API = { host: '127.0.0.1', port: 4800 }

/** @throws NodeError `bad-input` for a setting that needs another one */
export function optionsOf(settings: Settings): Omit<DaemonOptions, 'data' | 'downloads'> & PlainSettings {
  const { share, pledge, pledgeFor, api, apiCert: cert, apiKey: key, apiOrigin: origin, ...rest } = settings
  const { uploadRate: upload, peerUploadRate: peerUpload, downloadRate: download, ...plain } = rest
  if (pledge === undefined && pledgeFor.length > 0) throw missing('pledge-for', 'pledge')
  if (cert !== undefined && key === undefined) throw missing('api-cert', 'api-key')
  if (key !== undefined && cert === undefined) throw missing('api-key', 'api-cert')
  if (plain.join !== undefined && plain.joinFile !== undefined)
    throw badInput('join', 'give either --join or --join-file')
  if (plain.rendezvous.length > MAX_RENDEZVOUS_NODES)
    throw badInput('rendezvous', `--rendezvous takes at most ${MAX_RENDEZVOUS_NODES} nodes`)
  const peers = pledgeFor.filter(who => who !== 'all' && who !== 'lan')
  return {
    ...plain,
    shares: share,
    rates: { upload, peerUpload, download },
    ...(pledge ? { pledge: { size: pledge, forAll: pledgeFor.includes('all'), peers } } : {}),
    api: {
      ...(api ?? DEFAULT_API),
      explicit: api !== undefined,
      ...(cert && key ? { tls: { cert, key } } : {}),
      ...(origin ? { origin } : {})
    }
  }
}

/** The inverse of `optionsOf`. Options that are no settings come along unchanged. */
export function settingsOf({
  shares,
  rates,
  pledge,
  api,
  ...plain
}: Partial<DaemonOptions>): Partial<Settings> {
  return {
    ...plain,
    share: shares,
    uploadRate: rates?.upload,
    peerUploadRate: rates?.peerUpload,
    downloadRate: rates?.download,
    pledge: pledge?.size,
    pledgeFor: pledge && [pledge.forAll ? 'all' : 'lan', ...pledge.peers],
    api: api?.explicit ? api : undefined,
    apiCert: api?.tls?.cert,
    apiKey: api?.tls?.key,
    apiOrigin: api?.origin
  }
}

function missing(given: string, needed: string): Error {
  return badInput(given, `--${given} needs --${needed}, too`)
}

/** The given nickname, or the host's name; never longer than a peer may send. */
export function nicknameOf(name: string | undefined): string {
  const text = name ?? hostname().split('.')[0] ?? 'node'
  let nickname = text
  while (Buffer.byteLength(nickname) > MAX_NICKNAME_BYTES) nickname = nickname.slice(0, -1)
  return nickname
}
