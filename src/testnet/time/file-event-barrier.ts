/**
 * Holds virtual time until the system has reported earlier changes to files. Linux reports them at once, but
 * macOS and Windows do so later, when virtual minutes may have passed. The barrier changes a file of its own,
 * and waits for that event.
 */
import { mkdtempSync, rmSync, watch, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { setRealTimeout, trackBackgroundWork } from '../../adapters/os/background-work.ts'

/** The real time after which the event counts as lost, in ms. */
const TIMEOUT_MS = 1_000

export class FileEventBarrier implements Disposable {
  readonly #folder = mkdtempSync(join(tmpdir(), 'p2pnode-events-'))
  readonly #waiting = new Map<string, () => void>()
  /** Stays open, because macOS may drop pending events whenever a watch is added. */
  readonly #watcher = watch(this.#folder, { persistent: false }, (_, name) =>
    this.#waiting.get(String(name))?.()
  )
  #count = 0

  hold(): void {
    const name = String(this.#count++)
    const reported = new Promise<void>(resolve => {
      this.#waiting.set(name, resolve)
      setRealTimeout(resolve, TIMEOUT_MS).unref()
    })
    writeFileSync(join(this.#folder, name), '')
    void trackBackgroundWork(reported.finally(() => this.#waiting.delete(name)))
  }

  [Symbol.dispose](): void {
    this.#watcher.close()
    for (const resolve of this.#waiting.values()) resolve()
    rmSync(this.#folder, { recursive: true, force: true, maxRetries: 5 })
  }
}
