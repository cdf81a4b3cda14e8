/**
 * From the options of a node back to its command line, for a node that somebody else starts: paths are whole, what came from
 * the environment is a flag, and what is as usual is left out.
 */
import { type DaemonOptions, DEFAULT_RELAY_BYTES } from './options.ts'

export function startArguments(options: Partial<DaemonOptions>): string[] {
  const { api, rates } = options
  // One word each, so that no value is taken for a flag.
  const flag = (name: string, value: string | number | null | undefined): string[] =>
    value == null ? [] : [`--${name}=${value}`]
  const not = (name: string, isOn: boolean | undefined): string[] => (isOn === false ? [`--no-${name}`] : [])
  return [
    ...flag('data', options.data),
    ...(options.bootstrap ?? []).flatMap(address => flag('bootstrap', address)),
    ...(options.shares ?? []).flatMap(path => flag('share', path)),
    ...(options.sharesFromFile ? ['--shares-from-file'] : []),
    ...(options.protectedHome === '' ? ['--yes'] : []),
    ...(options.listen ?? []).flatMap(address => flag('listen', address)),
    ...(options.announce ?? []).flatMap(address => flag('announce', address)),
    ...flag('relay', relayText(options.relay)),
    ...flag('pledge', options.pledge?.size),
    ...(options.pledge?.forAll ? flag('pledge-for', 'all') : []),
    ...(options.pledge?.peers ?? []).flatMap(peer => flag('pledge-for', peer)),
    ...(options.trustLan ?? []).flatMap(subnet => flag('trust-lan', subnet)),
    ...flag('replica-times', timesText(options.replicaTimes)),
    ...flag('downloads', options.downloads),
    ...not('reshare', options.reshare),
    ...flag('name', options.name),
    ...flag('api', api?.explicit ? hostPort(api) : undefined),
    ...flag('api-cert', api?.tls?.cert),
    ...flag('api-key', api?.tls?.key),
    ...flag('api-origin', api?.origin),
    ...not('lan', options.lan),
    ...not('dht', options.dht),
    ...not('dial', options.dial),
    ...flag('aggregate', options.aggregate === false ? 'off' : undefined),
    ...flag('upload-rate', rates?.upload),
    ...flag('peer-upload-rate', rates?.peerUpload),
    ...flag('download-rate', rates?.download),
    ...flag('log-level', options.logLevel === 'info' ? undefined : options.logLevel)
  ]
}

/** As `--api` takes it. */
export function hostPort({ host, port }: DaemonOptions['api']): string {
  return `${host.includes(':') ? `[${host}]` : host}:${port}`
}

function timesText(times: DaemonOptions['replicaTimes']): string | undefined {
  if (times === undefined) return undefined
  return Object.entries(times)
    .map(([name, ms]) => `${name}=${ms}`)
    .join(',')
}

function relayText(bytes: number | undefined): string | undefined {
  if (bytes === undefined || bytes === DEFAULT_RELAY_BYTES) return undefined
  return bytes === 0 ? 'off' : `${bytes}`
}
