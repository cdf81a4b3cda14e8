/**
 * Orders transfers by stage, and groups them by peer and folder. Pure.
 */
import { folderOf } from '../../base/hit-folders.ts'
import type { Download } from '../../node/api/api.ts'

const STAGES = ['running', 'waiting', 'conflicted', 'finished'] as const
export type TransferStage = (typeof STAGES)[number]

export interface TransferGroup<Item> {
  key: string
  stage: TransferStage
  /** The peer id, or an empty string if no source is known. */
  peer: string
  folder: string
  items: Item[]
}

type Classified<Item> = Omit<TransferGroup<Item>, 'key' | 'items'> & { item: Item }

/**
 * Groups the downloads in queue order, with finished downloads newest first.
 * @param root - the downloads folder
 */
export function downloadGroups(downloads: readonly Download[], root: string): Array<TransferGroup<Download>> {
  const open = downloads
    .filter(({ state }) => state !== 'done')
    .sort((a, b) => (a.position ?? 0) - (b.position ?? 0))
  const done = downloads.filter(({ state }) => state === 'done').reverse()
  return grouped(
    [...open, ...done].map(item => {
      const { sources, waitingFor, place, path } = item
      const folder = parentOf(path)
      return {
        item,
        stage: stageOf(item),
        peer: (place ?? waitingFor?.[0] ?? sources[0])?.peerId ?? '',
        folder:
          path.startsWith(root) && /[\\/]/.test(path[root.length] ?? '')
            ? folder.slice(root.length + 1)
            : folder
      }
    })
  )
}

export function stageOf(download: Download & Partial<Pick<SavedRow, 'latest'>>): TransferStage {
  const { state, waitingFor, latest = download } = download
  if (state === 'done')
    return latest.updated?.conflicts.length && !download.missing ? 'conflicted' : 'finished'

  const isRunning =
    state === 'downloading' || state === 'verifying' || (state === 'finding' && waitingFor === undefined)
  return isRunning ? 'running' : 'waiting'
}

/** A finished download that stands for everything that was saved at or inside its path. */
export interface SavedRow extends Download {
  /** The ids of all those downloads. */
  ids: string[]
  /** The most recent of them. */
  latest: Download
}

/**
 * Merges the finished downloads of each saved folder, with its parts and updates, into one row. The rest stay
 * as they are.
 */
export function withOneRowPerFolder(downloads: readonly Download[]): Array<Download | SavedRow> {
  const done = downloads.filter(({ state }) => state === 'done')
  const keyOf = ({ path, place }: Pick<Download, 'path' | 'place'>): string =>
    `${place?.peerId} ${place?.path} ${path}`
  const known = new Set(done.map(keyOf))

  // An update finds a folder that the user has moved, and so replaces the row of its old path.
  const placeOf = ({ place }: Download): string => `${place?.peerId} ${place?.path}`
  const whole = done.filter(({ place, names }) => place !== undefined && names === undefined)
  const latestAt = new Map(whole.map(download => [placeOf(download), download]))

  const outermostKeyOf = (download: Download): string => {
    let { path, place } = (download.missing && latestAt.get(placeOf(download))) || download
    let key = keyOf({ path, place })
    while (place?.path.includes('/')) {
      path = parentOf(path)
      place = { ...place, path: folderOf(place.path) }
      if (known.has(keyOf({ path, place }))) key = keyOf({ path, place })
    }
    return key
  }

  const rows = new Map<Download, SavedRow>()
  for (const [key, same] of Map.groupBy(done, outermostKeyOf)) {
    const own = same.filter(each => keyOf(each) === key)
    const latest = same.at(-1) as Download
    const shown = own.findLast(({ names }) => names === undefined) ?? own.at(-1) ?? latest
    rows.set(latest, { ...shown, ids: same.map(({ id }) => id), latest })
  }
  return downloads.flatMap(download => (download.state === 'done' ? (rows.get(download) ?? []) : download))
}

export function parentOf(path: string): string {
  return path.slice(0, Math.max(0, path.lastIndexOf('/'), path.lastIndexOf('\\')))
}

function grouped<Item>(all: ReadonlyArray<Classified<Item>>): Array<TransferGroup<Item>> {
  return STAGES.flatMap(stage =>
    [
      ...Map.groupBy(
        all.filter(each => each.stage === stage),
        ({ peer }) => peer
      )
    ].flatMap(([peer, ofPeer]) =>
      [...Map.groupBy(ofPeer, ({ folder }) => folder)].map(([folder, members]) => ({
        key: `${stage} ${peer} ${folder}`,
        stage,
        peer,
        folder,
        items: members.map(({ item }) => item)
      }))
    )
  )
}
