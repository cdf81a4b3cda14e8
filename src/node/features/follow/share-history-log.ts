/** Records which runs of this node (each from start to stop) have changed each share. */
import type { Random } from '../../../base/ports.ts'
import { RUN_ID_BYTES, type RunCheckpoint } from '../../../wire/follow-message.ts'
import { addHistoryPoint, FIRST_RUN_ID } from '../../files/versions/history.ts'

export interface ShareHistory {
  id: string
  path: string
  /** A fingerprint that changes whenever the share's content does. Undefined if it is not known. */
  state?: string | undefined
  runs: RunCheckpoint[]
}

export interface SavedHistory {
  /** The number of the last folder version that was signed without a history. 0 if there is none. */
  firstRunSeq: number
  shares: ShareHistory[]
}

export interface ShareHistoryLogPorts {
  random: Random
  /** `save` is durable. */
  store: { load(): Promise<SavedHistory>; save(history: SavedHistory): Promise<void> }
  /** Returns the share's history key; see `SavedShare.historyKey`. */
  pathOf(share: string): string
  isShared(share: string): boolean
}

export class ShareHistoryLog {
  readonly #ports: ShareHistoryLogPorts
  /**
   * The id of the node's current run (from start to stop), by share. A share with an empty history gets a new
   * id.
   */
  readonly #runs = new Map<string, string>()
  #saved: SavedHistory | undefined

  constructor(ports: ShareHistoryLogPorts) {
    this.#ports = ports
  }

  /**
   * Stores and returns the history for version `seq` of a share. Calls must not overlap.
   * @throws NodeError `disk`
   */
  async record(id: string, state: string | undefined, seq: number): Promise<RunCheckpoint[]> {
    const known = await this.get(id)
    if (state !== undefined && known.state === state) return known.runs
    const run =
      (known.runs.length > 0 && this.#runs.get(id)) ||
      Buffer.from(this.#ports.random.bytes(RUN_ID_BYTES)).toString('hex')
    this.#runs.set(id, run)
    const runs = addHistoryPoint(known.runs, { run, seq })
    await this.#store({ ...known, state, runs })
    return runs
  }

  /** @throws NodeError `disk` */
  async rewrite(id: string, change: (runs: RunCheckpoint[]) => RunCheckpoint[]): Promise<void> {
    const { path, runs } = await this.get(id)
    await this.#store({ id, path, runs: change(runs) })
    this.#runs.delete(id)
  }

  async get(id: string): Promise<ShareHistory> {
    const path = this.#ports.pathOf(id)
    const { firstRunSeq, shares } = await this.#load()
    const known = shares.find(share => share.id === id)
    // A different directory may be an older copy of the folder, so it starts with an empty history.
    if (known !== undefined) return known.path === path ? known : { id, path, runs: [] }
    return { id, path, runs: firstRunSeq > 0 ? [{ run: FIRST_RUN_ID, seq: firstRunSeq }] : [] }
  }

  async #load(): Promise<SavedHistory> {
    this.#saved ??= await this.#ports.store.load()
    return this.#saved
  }

  async #store(history: ShareHistory): Promise<void> {
    const { store, isShared } = this.#ports
    const { firstRunSeq, shares } = await this.#load()
    const next = {
      firstRunSeq,
      shares: [...shares.filter(({ id }) => id !== history.id && isShared(id)), history]
    }
    await store.save(next)
    this.#saved = next
  }
}
