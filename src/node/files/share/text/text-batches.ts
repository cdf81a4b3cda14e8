/**
 * Collects the text of documents, and saves it in batches. Each commit adds a segment to the word index, and
 * merging many small segments takes longer than indexing their words.
 */
import type { Clock } from '../../../../base/ports.ts'
import { DelayedTask } from '../../../timing/delayed-task.ts'
import type { DocumentText } from './ports.ts'

/** A batch exceeds this by at most one document. */
const BATCH_BYTES = 2 * 2 ** 20
/** What a document without text counts as. */
const RECORD_BYTES = 1_024
/** The longest time that a document waits for others, which may be slow to read. */
const BATCH_MS = 1_000

type Save = (texts: ReadonlyMap<string, DocumentText>) => Promise<void>

export class TextBatches {
  readonly #save: Save
  readonly #timer: DelayedTask
  #texts = new Map<string, DocumentText>()
  #bytes = 0
  #saving: Promise<void> = Promise.resolve()

  /** @param onFailed - called when a save fails that no caller awaits; `close` then throws its error */
  constructor(clock: Clock, save: Save, onFailed: () => void) {
    this.#save = save
    this.#timer = new DelayedTask(clock, () => this.#flush(), onFailed)
  }

  /** The call that fills a batch resolves when the batch is saved, which bounds the text in memory. */
  async add(cid: string, text: DocumentText): Promise<void> {
    this.#texts.set(cid, text)
    this.#bytes += text.parts.reduce(
      (sum, { terms, packed }) => sum + terms.length + packed.length,
      RECORD_BYTES
    )

    if (this.#bytes >= BATCH_BYTES) await this.#flush()
    else this.#timer.scheduleWithin(BATCH_MS)
  }

  /** Saves the remaining documents. */
  async close(): Promise<void> {
    await Promise.all([this.#timer.cancel(), this.#flush()])
  }

  /** Batches are saved in order, and none after a failure. */
  #flush(): Promise<void> {
    const texts = this.#texts
    this.#texts = new Map()
    this.#bytes = 0

    if (texts.size > 0) this.#saving = this.#saving.then(() => this.#save(texts))
    return this.#saving
  }
}
