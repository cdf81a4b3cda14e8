/**
 * Finds the files of a send whose metadata has changed, and waits until they are no longer being written.
 */
import type { Clock } from '../../../base/ports.ts'
import { isSameFileVersion } from '../../files/share/share-files.ts'
import type { FileMetadata } from '../../files/share/share-ports.ts'
import { forEachLimit } from '../../timing/for-each-limit.ts'
import { sleep } from '../../timing/timers.ts'
import type { SendScanner } from './send-ports.ts'

const CONCURRENT_FILES = 32
/**
 * Programs save a file by truncating or deleting it first, so a version counts only once it has lasted this
 * long.
 */
const SETTLE_MS = 250
const MAX_SETTLE_ROUNDS = 20

/** Undefined for a file that is missing. */
type Version = FileMetadata | undefined

export interface ChangeCheckPorts<File> {
  clock: Clock
  scanner: Pick<SendScanner, 'metadata'>
  signal: AbortSignal
  /** Returns the version that is being sent. Undefined if the file needs no check. */
  knownVersion(file: File): Version
  onTouched(file: File, now: Version): Promise<void>
}

export class ChangeCheck<File> {
  readonly #ports: ChangeCheckPorts<File>
  #running: Promise<unknown> = Promise.resolve()
  #next: { files: Set<File>; done: Promise<void> } | undefined

  constructor(ports: ChangeCheckPorts<File>) {
    this.#ports = ports
  }

  /** Checks files. The calls that arrive during a check share the next one. */
  run(files: readonly File[]): Promise<void> {
    if (this.#next === undefined) {
      const all = new Set<File>()
      const done = this.#running.then(() => {
        this.#next = undefined
        return this.#check([...all])
      })
      this.#next = { files: all, done }
      this.#running = Promise.allSettled([done])
    }

    for (const file of files) this.#next.files.add(file)
    return this.#next.done
  }

  /** Returns the current versions of files, as soon as none is being written, or after five seconds. */
  async settledVersions(files: readonly FileMetadata[]): Promise<Version[]> {
    const { clock, signal } = this.#ports
    let versions = await this.#versionsOf(files)

    for (let round = 0, isSettled = false; !isSettled && round < MAX_SETTLE_ROUNDS; round++) {
      await sleep(clock, SETTLE_MS, { signal })
      const before = versions
      versions = await this.#versionsOf(files)
      isSettled = versions.every((version, i) => isUntouched(before[i], version))
    }
    return versions
  }

  async #check(files: readonly File[]): Promise<void> {
    const { knownVersion, onTouched } = this.#ports
    const checked = files.flatMap(file => {
      const known = knownVersion(file)
      return known === undefined ? [] : { file, known }
    })

    const current = await this.#versionsOf(checked.map(({ known }) => known))
    const touched = checked.filter(({ known }, i) => !isUntouched(known, current[i]))
    if (touched.length === 0) return

    const settled = await this.settledVersions(touched.map(({ known }) => known))
    await forEachLimit([...touched.entries()], CONCURRENT_FILES, ([i, { file }]) =>
      onTouched(file, settled[i])
    )
  }

  async #versionsOf(files: readonly FileMetadata[]): Promise<Version[]> {
    const versions = new Array<Version>(files.length)

    await forEachLimit([...files.entries()], CONCURRENT_FILES, async ([i, { absolute }]) => {
      this.#ports.signal.throwIfAborted()
      versions[i] = await this.#ports.scanner.metadata(absolute)
    })
    return versions
  }
}

/** Also compares the change time, which reveals a write that restored the modification time. */
export function isUntouched(before: Version, now: Version): boolean {
  if (before === undefined || now === undefined) return before === now
  return isSameFileVersion(before, now) && before.status === now.status
}
