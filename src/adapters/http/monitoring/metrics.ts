/**
 * Renders the node's state in the Prometheus text format, version 0.0.4.
 */
import { dirname } from 'node:path'
import { setTimeout as delay } from 'node:timers/promises'
import type { Download, Follow, NodeApi, Status } from '../../../node/api/api.ts'
import { followSchema } from '../../../node/api/follow-shapes.ts'
import { freeBytes } from '../../os/free-space.ts'
import { statfs } from '../../os/user-fs.ts'

export const METRICS_TYPE = 'text/plain; version=0.0.4; charset=utf-8'

type Labels = Readonly<Record<string, string>>
type Sample = readonly [labels: Labels, value: number]

/** The sections of the statistics that contain only monotonic counters. */
const COUNTER_SECTIONS = [
  'search',
  'links',
  'connections',
  'files',
  'exchange',
  'aggregate',
  'aggregate-streams',
  'index-streams'
]
const STATES: readonly Download['state'][] = [
  'queued',
  'finding',
  'downloading',
  'verifying',
  'paused',
  'done',
  'failed'
]

/** How long a scrape waits for a disk, in ms. */
const DISK_TIMEOUT_MS = 2_000

export async function metricsText(node: NodeApi): Promise<string> {
  const status = node.status()
  const follows = node.follows.list()
  const disks = await freeSpaceSamples(status, follows)
  const stats = node.stats()
  const downloads = Map.groupBy(node.downloads(), ({ state }) => state)
  const { user, system } = process.cpuUsage()

  const gauge = (name: string, help: string, value: number | Sample[]): string =>
    metricFamily(name, 'gauge', help, typeof value === 'number' ? [[{}, value]] : value)
  const counter = (name: string, help: string, samples: Sample[]): string =>
    metricFamily(name, 'counter', help, samples)
  const traffic = (direction: string): Sample[] =>
    Object.entries(stats.traffic ?? {}).flatMap(([name, bytes]) =>
      name.startsWith(`${direction} `)
        ? [[{ protocol: name.slice(direction.length + 1) }, bytes] as const]
        : []
    )

  return [
    gauge('p2pnode_info', 'Version of the node.', [[{ version: status.version }, 1]]),
    gauge('p2pnode_peers', 'Peers with an open connection.', status.peers),
    gauge('p2pnode_neighbours', 'Peers with an accepted search link.', status.neighbours),
    gauge('p2pnode_warnings', 'Current warnings.', status.warnings.length),
    gauge('p2pnode_shared_files', 'Files that this node shares.', status.shares.files),
    gauge('p2pnode_shared_bytes', 'Size of the files that this node shares.', status.shares.bytes),
    gauge('p2pnode_files_to_hash', 'Files that are not hashed yet.', status.shares.pending),
    gauge('p2pnode_catalogue_entries', 'Files and folders in the catalog.', status.catalogue.entries),
    gauge('p2pnode_catalogue_providers', 'Nodes whose files are known.', status.catalogue.providers),
    gauge(
      'p2pnode_downloads',
      'Downloads in the list, by state.',
      STATES.map(state => [{ state }, downloads.get(state)?.length ?? 0])
    ),
    gauge(
      'p2pnode_follows',
      'Followed folders, by state.',
      followSchema.shape.state.options.map(state => [
        { state },
        follows.filter(each => each.state === state).length
      ])
    ),
    gauge(
      'p2pnode_disk_free_bytes',
      'Free disk space, by folder; "follows" is the minimum across all followed folders.',
      disks
    ),
    gauge(
      'p2pnode_uploads',
      'Peers that are downloading from this node.',
      node.uploads().filter(({ state }) => state === 'sending').length
    ),
    counter('p2pnode_sent_bytes_total', 'Bytes sent, by protocol; "wire" is the total.', traffic('sent')),
    counter(
      'p2pnode_received_bytes_total',
      'Bytes received, by protocol; "wire" is the total.',
      traffic('received')
    ),
    counter(
      'p2pnode_events_total',
      'Internal counters, mostly of dropped messages by reason.',
      COUNTER_SECTIONS.flatMap(part =>
        Object.entries(stats[part] ?? {}).map(([event, value]) => [{ part, event }, value] as const)
      )
    ),
    counter('process_cpu_seconds_total', 'CPU time.', [[{}, (user + system) / 1e6]]),
    gauge('process_resident_memory_bytes', 'Memory in use.', process.memoryUsage.rss()),
    gauge(
      'process_start_time_seconds',
      'Start time, in seconds since the epoch.',
      performance.timeOrigin / 1_000
    )
  ].join('')
}

/**
 * The labels name no path, because every account may read the metrics. The value is NaN if a disk fails or
 * does not respond.
 */
async function freeSpaceSamples({ data, downloads }: Status, follows: readonly Follow[]): Promise<Sample[]> {
  const folders = { data: [data], downloads: [downloads], follows: follows.map(({ path }) => path) }
  const timeout = delay(DISK_TIMEOUT_MS, Number.NaN, { ref: false })
  const measure = (path: string): Promise<number> =>
    Promise.race([freeBytesAt(path).catch(() => Number.NaN), timeout])

  const samples = Object.entries(folders).map(async ([folder, paths]): Promise<Sample[]> => {
    const least = Math.min(...(await Promise.all(paths.map(measure))))
    return least === Infinity ? [] : [[{ folder }, least]]
  })
  return (await Promise.all(samples)).flat()
}

/** Returns the free space of the disk that holds a folder, or would hold it once created. */
async function freeBytesAt(path: string): Promise<number> {
  try {
    return freeBytes(await statfs(path))
  } catch (error) {
    if ((error as NodeJS.ErrnoException).code !== 'ENOENT' || dirname(path) === path) throw error
    return await freeBytesAt(dirname(path))
  }
}

function metricFamily(
  name: string,
  type: 'gauge' | 'counter',
  help: string,
  samples: readonly Sample[]
): string {
  const lines = samples.map(([labels, value]) => `${name}${labelText(labels)} ${value}\n`)
  return `# HELP ${name} ${help}\n# TYPE ${name} ${type}\n${lines.join('')}`
}

function labelText(labels: Labels): string {
  const pairs = Object.entries(labels).map(([name, value]) => `${name}="${escapeLabelValue(value)}"`)
  return pairs.length === 0 ? '' : `{${pairs.join(',')}}`
}

function escapeLabelValue(value: string): string {
  return value.replaceAll('\\', '\\\\').replaceAll('"', '\\"').replaceAll('\n', '\\n')
}
