/**
 * Orders transfers by stage, and groups them by peer and folder. Pure.
 */
import type { Download } from '../../node/api/api.ts'

const STAGES = ['running', 'waiting', 'finished'] as const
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

/** Groups the downloads in queue order, with finished downloads newest first. @param root - the downloads folder */
export function downloadGroups(downloads: readonly Download[], root: string): Array<TransferGroup<Download>> {
  const open = downloads
    .filter(({ state }) => state !== 'done')
    .sort((a, b) => (a.position ?? 0) - (b.position ?? 0))
  const done = downloads.filter(({ state }) => state === 'done').reverse()
  return grouped(
    [...open, ...done].map(item => {
      const { state, sources, waitingFor, place, path } = item
      const folder = parentOf(path)
      const isRunning =
        state === 'downloading' || state === 'verifying' || (state === 'finding' && waitingFor === undefined)
      return {
        item,
        stage: state === 'done' ? 'finished' : isRunning ? 'running' : 'waiting',
        peer: (place ?? waitingFor?.[0] ?? sources[0])?.peerId ?? '',
        folder:
          path.startsWith(root) && /[\\/]/.test(path[root.length] ?? '')
            ? folder.slice(root.length + 1)
            : folder
      }
    })
  )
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
