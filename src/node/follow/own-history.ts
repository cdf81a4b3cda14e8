/**
 * Records which runs of this node have changed each share.
 */
import type { Random } from '../../base/ports.ts'
import { RUN_BYTES, type RunMark } from '../../wire/follow-message.ts'
import { FIRST_RUN, withChange } from './history.ts'

export interface ShareState {
  id: string
  path: string
  /** Changes whenever the share's content does. Undefined if that is not known. */
  state?: string | undefined
}

export interface SavedHistory {
  /** The last number that a version without a history has had. */
  firstRunSeq: number
  shares: Array<ShareState & { runs: RunMark[] }>
}

export interface OwnHistoryPorts {
  random: Random
  /** `save` is durable. */
  store: { load(): Promise<SavedHistory>; save(history: SavedHistory): Promise<void> }
  pathOf(share: string): string
  isShared(share: string): boolean
}

export class OwnHistory {
  readonly #ports: OwnHistoryPorts
  /** The id of this run, by share. A move begins a new run. */
  readonly #runs = new Map<string, string>()
  #saved: SavedHistory | undefined

  constructor(ports: OwnHistoryPorts) {
    this.#ports = ports
  }

  /** The history for the version `seq` of a share, once it is stored. One call at a time. @throws NodeError `disk` */
  async record(id: string, state: string | undefined, seq: number): Promise<RunMark[]> {
    const { random, store, pathOf, isShared } = this.#ports
    const path = pathOf(id)
    this.#saved ??= await store.load()
    const { firstRunSeq, shares } = this.#saved
    const known = shares.find(share => share.id === id)
    // The folder at another path may be an older copy.
    const isMoved = known !== undefined && known.path !== path
    if (state !== undefined && known?.state === state && !isMoved) return known.runs
    const earlier = known?.runs ?? (firstRunSeq > 0 ? [{ run: FIRST_RUN, seq: firstRunSeq }] : [])
    const run = (!isMoved && this.#runs.get(id)) || Buffer.from(random.bytes(RUN_BYTES)).toString('hex')
    this.#runs.set(id, run)
    const runs = withChange(isMoved ? [] : earlier, { run, seq })
    const next = {
      firstRunSeq,
      shares: [...shares.filter(share => share !== known && isShared(share.id)), { id, path, state, runs }]
    }
    await store.save(next)
    this.#saved = next
    return runs
  }
}
