/**
 * From flags, environment and a file to the options of a node: flags win over P2PNODE_* variables, these over the file of
 * --config, and that over defaults.
 */

import { existsSync } from 'node:fs'
import { badValue, CliError } from '../../client/errors.ts'
import { DEFAULT_RELAY_BYTES } from '../../daemon/options.ts'
import type { DaemonOptions } from '../../daemon.ts'
import { parseSubnet } from '../../node/peers/subnet.ts'
import { REPLICA_DEFAULTS, type ReplicaOptions } from '../../replicas/options.ts'
import { MAX_NICKNAME_BYTES } from '../../wire/limits.ts'
import type { Setting, World } from '../world.ts'
import { defaultDownloadsFolder, typedPath } from './paths.ts'
import {
  checkMultiaddr,
  PEER_ID,
  parseChoice,
  parseHostPort,
  parseOrigin,
  parseRate,
  parseSizeBytes,
  parseYesNo
} from './values.ts'

/** As commander gives them. A `--no-x` flag is `x: true` until it is used. */
export interface StartFlags {
  bootstrap?: string[]
  share?: string[]
  sharesFromFile?: boolean
  yes?: boolean
  listen?: string[]
  announce?: string[]
  relay?: string
  pledge?: string
  pledgeFor?: string[]
  trustLan?: string[]
  replicaTimes?: string
  downloads?: string
  reshare?: boolean
  name?: string
  api?: string
  apiCert?: string
  apiKey?: string
  apiOrigin?: string
  lan?: boolean
  dht?: boolean
  dial?: boolean
  aggregate?: string
  uploadRate?: string
  peerUploadRate?: string
  downloadRate?: string
  logLevel?: string
}

const DEFAULT_API = '127.0.0.1:4800'
const EXAMPLE_PEER = '/ip4/192.168.1.5/tcp/4801/p2p/12D3KooWSahP5pFRCEfaziPEba7urXGeif6T1y8jmodzdFUvzBHj'
const EXAMPLE_ANNOUNCE = '/ip4/5.6.7.8/tcp/4801'
const EXAMPLE_LISTEN = '/ip4/0.0.0.0/tcp/4801'
const LOG_LEVELS = ['info', 'silent', 'fatal', 'error', 'warn', 'debug', 'trace'] as const

/** @throws CliError naming the flag or variable that is wrong */
export function daemonOptions(flags: StartFlags, dataFolder: string, world: World): DaemonOptions {
  const api = given('--api', 'P2PNODE_API', flags.api, world)
  const name = given('--name', 'P2PNODE_NAME', flags.name, world)
  const aggregate = given('--aggregate', 'P2PNODE_AGGREGATE', flags.aggregate, world)
  const rate = (name: 'upload' | 'peer-upload' | 'download', value: string | undefined): number | null => {
    const variable = `P2PNODE_${name.toUpperCase().replace('-', '_')}_RATE`
    const found = given(`--${name}-rate`, variable, value, world)
    return found === undefined ? null : parseRate(found.field, found.value)
  }
  const level = given('--log-level', 'P2PNODE_LOG_LEVEL', flags.logLevel, world)
  const bootstrap = list('--bootstrap', 'P2PNODE_BOOTSTRAP', flags.bootstrap, world)
  const listen = list('--listen', 'P2PNODE_LISTEN', flags.listen, world)
  const announce = list('--announce', 'P2PNODE_ANNOUNCE', flags.announce, world)
  const relay = given('--relay', 'P2PNODE_RELAY', flags.relay, world)
  const downloads = given('--downloads', 'P2PNODE_DOWNLOADS', flags.downloads, world)
  return {
    bootstrap: bootstrap.values.map(address => checkMultiaddr(bootstrap.field, address, EXAMPLE_PEER)),
    ...shareOptions(flags, world),
    listen:
      listen.values.length === 0
        ? undefined
        : listen.values.map(address => checkMultiaddr(listen.field, address, EXAMPLE_LISTEN)),
    announce: announce.values.map(address => checkMultiaddr(announce.field, address, EXAMPLE_ANNOUNCE)),
    relay: relay === undefined ? DEFAULT_RELAY_BYTES : parseRelay(relay.field, relay.value),
    ...pledgeOptions(flags, world),
    ...trustOptions(flags, world),
    data: dataFolder,
    downloads:
      downloads === undefined
        ? defaultDownloadsFolder(world)
        : typedPath(downloads.field, downloads.value, world),
    reshare: allowed('reshare', flags.reshare, world),
    name: name && checkName(name.field, name.value),
    api: {
      ...parseHostPort(api?.field ?? '--api', api?.value ?? DEFAULT_API),
      explicit: api !== undefined,
      ...apiTls(flags, world)
    },
    lan: allowed('lan', flags.lan, world),
    dht: allowed('dht', flags.dht, world),
    dial: allowed('dial', flags.dial, world),
    aggregate: parseYesNo(aggregate?.field ?? '--aggregate', aggregate?.value) ?? true,
    rates: {
      upload: rate('upload', flags.uploadRate),
      peerUpload: rate('peer-upload', flags.peerUploadRate),
      download: rate('download', flags.downloadRate)
    },
    logLevel: level === undefined ? 'info' : parseChoice(level.field, level.value, LOG_LEVELS)
  }
}

function shareOptions(
  flags: StartFlags,
  world: World
): Pick<DaemonOptions, 'shares' | 'sharesFromFile' | 'protectedHome'> {
  const { field, values } = list('--share', 'P2PNODE_SHARE', flags.share, world)
  const text = flags.share ?? settingOf('P2PNODE_SHARE', world)?.value
  // Splitting the name "Photos, public" would share the folder "Photos".
  const isOnePath = typeof text === 'string' && values.length > 1 && existsSync(typedPath(field, text, world))
  const isFromFile = world.config !== undefined && flags.share === undefined && !world.env.P2PNODE_SHARE
  return {
    shares: (isOnePath ? [text] : values).map(path => typedPath(field, path, world)),
    ...((isFromFile || flags.sharesFromFile) && { sharesFromFile: true }),
    ...(flags.yes && { protectedHome: '' })
  }
}

/** Nothing where nothing is said. */
function pledgeOptions(flags: StartFlags, world: World): Pick<DaemonOptions, 'pledge' | 'replicaTimes'> {
  const size = given('--pledge', 'P2PNODE_PLEDGE', flags.pledge, world)
  const whom = list('--pledge-for', 'P2PNODE_PLEDGE_FOR', flags.pledgeFor, world)
  const times = given('--replica-times', 'P2PNODE_REPLICA_TIMES', flags.replicaTimes, world)
  if (size === undefined && whom.values.length > 0)
    throw new CliError('usage', `${whom.field} needs --pledge, too: how much room there is`)
  const peers = whom.values.filter(who => who !== 'all' && who !== 'lan')
  const wrong = peers.find(peer => !PEER_ID.test(peer))
  if (wrong !== undefined) throw badValue(whom.field, wrong, 'lan, all or a PeerId', 'all')
  const bytes = size && parseSizeBytes(size.field, size.value)
  return {
    ...(bytes ? { pledge: { size: bytes, forAll: whom.values.includes('all'), peers } } : {}),
    ...(times && { replicaTimes: parseTimes(times.field, times.value) })
  }
}

function trustOptions(flags: StartFlags, world: World): Pick<DaemonOptions, 'trustLan'> {
  const { field, values } = list('--trust-lan', 'P2PNODE_TRUST_LAN', flags.trustLan, world)
  const wrong = values.find(value => value !== 'any' && parseSubnet(value) === undefined)
  if (wrong !== undefined) throw badValue(field, wrong, 'a subnet or any', '192.168.1.0/24')
  return values.length > 0 ? { trustLan: values } : {}
}

function parseTimes(field: string, text: string): Partial<ReplicaOptions> {
  const names = Object.keys(REPLICA_DEFAULTS)
  const times = text.split(',').map(pair => {
    const [name = '', ms = ''] = pair.split('=')
    if (!names.includes(name) || !/^[1-9]\d*$/.test(ms))
      throw badValue(field, pair, `a time in ms of ${names.join(', ')}`, 'pollMs=500')
    return [name, Number(ms)] as const
  })
  return Object.fromEntries(times)
}

/** Bytes a day of `off`, `500MB`. */
function parseRelay(field: string, text: string): number {
  return /^off$/i.test(text.trim()) ? 0 : parseSizeBytes(field, text)
}

function apiTls(flags: StartFlags, world: World): Pick<DaemonOptions['api'], 'tls' | 'origin'> {
  const cert = given('--api-cert', 'P2PNODE_API_CERT', flags.apiCert, world)
  const key = given('--api-key', 'P2PNODE_API_KEY', flags.apiKey, world)
  const origin = given('--api-origin', 'P2PNODE_API_ORIGIN', flags.apiOrigin, world)
  const only = cert ?? key
  if (only !== undefined && (cert === undefined || key === undefined))
    throw new CliError('usage', `${only.field} needs ${cert === undefined ? '--api-cert' : '--api-key'}, too`)
  return {
    ...(cert && key
      ? {
          tls: { cert: typedPath(cert.field, cert.value, world), key: typedPath(key.field, key.value, world) }
        }
      : {}),
    ...(origin && { origin: parseOrigin(origin.field, origin.value) })
  }
}

type Sources = Pick<World, 'env' | 'config'>

/** The value and where it came from, for an error to name it. An empty variable is as good as none. */
function given(flag: string, variable: string, value: string | undefined, world: Sources) {
  if (value !== undefined) return { field: flag, value }
  const found = settingOf(variable, world)
  return found && { field: found.field, value: String(found.value) }
}

function list(flag: string, variable: string, values: string[] | undefined, world: Sources) {
  if (values !== undefined) return { field: flag, values }
  const { field, value } = settingOf(variable, world) ?? { field: variable, value: [] }
  const parts = typeof value === 'string' ? value.split(',') : value
  return { field, values: parts.map(part => part.trim()).filter(part => part !== '') }
}

/** What the environment or the file says. */
export function settingOf(variable: string, { env, config }: Sources): Setting | undefined {
  return env[variable] ? { field: variable, value: env[variable] } : config?.get(variable)
}

/** `--no-lan` and `P2PNODE_NO_LAN=1` say no; so does `P2PNODE_LAN=0`, and `lan: false` in a file. */
function allowed(name: string, flag: boolean | undefined, { env, config }: Sources): boolean {
  if (flag === false) return false
  const no = `P2PNODE_NO_${name.toUpperCase()}`
  const isDenied = parseYesNo(no, env[no])
  const found = settingOf(`P2PNODE_${name.toUpperCase()}`, isDenied === undefined ? { env, config } : { env })
  return isDenied !== true && (found === undefined || parseYesNo(found.field, String(found.value)) !== false)
}

function checkName(field: string, name: string): string {
  if (name.trim() === '' || Buffer.byteLength(name) > MAX_NICKNAME_BYTES || /\p{Cc}/u.test(name)) {
    throw badValue(field, name, `1 to ${MAX_NICKNAME_BYTES} bytes without control characters`, 'ana')
  }
  return name
}
