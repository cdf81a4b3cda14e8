/**
 * Delivers the results of disks and threads in the order of their requests. Which of them finishes first
 * depends on the machine's load, and would otherwise change the order of a node's messages and random
 * choices.
 */
import fs, { type FileHandle } from 'node:fs/promises'
import { syncBuiltinESMExports } from 'node:module'
import { gateBackgroundWork } from '../../adapters/os/background-work.ts'
import { replaceProperty } from './replace-property.ts'

const FILE_METHODS = [
  'appendFile',
  'chmod',
  'close',
  'datasync',
  'read',
  'readFile',
  'stat',
  'sync',
  'truncate',
  'utimes',
  'write',
  'writeFile'
] as const

type Method = (...args: unknown[]) => unknown

export class ResultOrder implements Disposable {
  requestCount = 0
  /** The requests in order, each with the function that delivers its result once there is one. */
  readonly #requests = new Set<{ deliver?: () => void }>()
  readonly #installed = new DisposableStack()
  readonly #onResult: () => void

  constructor(onResult: () => void) {
    this.#onResult = onResult
  }

  start(): void {
    this.#installed.use(gateBackgroundWork(work => this.#hold(work)))
    this.#installed.defer(syncBuiltinESMExports)
    for (const [name, method] of Object.entries(fs))
      if (typeof method === 'function')
        this.#installed.use(replaceProperty(fs, name, this.#holding(method as Method)))

    const { open } = fs
    const openHolding: typeof open = async (...args) => this.#withHeldResults(await open(...args))
    this.#installed.use(replaceProperty(fs, 'open', openHolding))
    syncBuiltinESMExports()
  }

  /** Delivers the results that have arrived, each in a task of its own. Returns false if there is none. */
  deliver(): boolean {
    const { size } = this.#requests
    for (const request of this.#requests) {
      if (request.deliver === undefined) continue
      this.#requests.delete(request)
      setImmediate(request.deliver)
    }
    return this.#requests.size < size
  }

  [Symbol.dispose](): void {
    this.#installed.dispose()
    this.deliver()
  }

  #hold<T>(work: Promise<T>): Promise<T> {
    if (this.#installed.disposed) return work

    const request: { deliver?: () => void } = {}
    this.#requests.add(request)
    this.requestCount++
    return new Promise(resolve => {
      const onSettled = (): void => {
        request.deliver = () => resolve(work)
        if (this.#installed.disposed) this.deliver()
        else this.#onResult()
      }
      work.then(onSettled, onSettled)
    })
  }

  #holding(method: Method, self?: object): Method {
    return (...args) => {
      const result = method.apply(self, args)
      return typeof (result as Promise<unknown>).then === 'function'
        ? this.#hold(result as Promise<unknown>)
        : result
    }
  }

  #withHeldResults(file: FileHandle): FileHandle {
    for (const name of FILE_METHODS) replaceProperty(file, name, this.#holding(file[name] as Method, file))
    return file
  }
}
