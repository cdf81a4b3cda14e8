/**
 * Detects the work of this process that finishes without a timer: immediates, disk requests, cryptography,
 * and the requests of the nodes' threads.
 */
import { createHook, type HookCallbacks } from 'node:async_hooks'
import { hasBackgroundWork, trackBackgroundWork } from '../../adapters/os/background-work.ts'
import { replaceProperty } from './replace-property.ts'

/** File system requests, as `process.getActiveResourcesInfo` names them. */
const DISK_REQUESTS = new Set(['FSReqCallback', 'FSReqPromise', 'CloseReq'])
/**
 * The real pause after a watched file has changed, in ms. File times advance in steps of up to 16 ms, so a
 * second edit could otherwise have the same time as the first, although virtual minutes lie between them.
 */
const FILE_TIME_STEP_MS = 20

export class PendingWork implements Disposable {
  /** Thread pool jobs by async id, each with a check whether it will call back. */
  readonly #jobs = new Map<number, () => boolean>()
  readonly #watchers = new Set<number>()
  readonly #installed = new DisposableStack()
  #fileChangedAt = Number.NEGATIVE_INFINITY

  start(): void {
    const callbacks: HookCallbacks & { trackPromises: false } = {
      trackPromises: false,
      init: (id, type, _trigger, resource) => {
        if (type === 'FSEVENTWRAP') this.#watchers.add(id)
        else if (type.startsWith('classic_level')) this.#jobs.set(id, () => true)
        // A synchronous call of node:crypto also creates a request, but gives it no callback.
        // Reading or writing a whole file is such a job too, and is not an active resource.
        else if (type.endsWith('REQUEST') || type === 'FSREQCALLBACK')
          this.#jobs.set(id, () => 'ondone' in resource)
      },
      before: id => {
        this.#jobs.delete(id)
        if (this.#watchers.has(id)) this.#fileChangedAt = realUptimeMs()
      }
    }
    this.#installed.adopt(createHook(callbacks).enable(), hook => hook.disable())
    this.#trackWebCrypto()
  }

  /** Returns where work is pending: in this thread's next turn, elsewhere, or nowhere. */
  location(): 'event-loop' | 'background' | undefined {
    for (const [id, willCallBack] of this.#jobs) if (!willCallBack()) this.#jobs.delete(id)

    const resources = process.getActiveResourcesInfo()
    if (resources.includes('Immediate')) return 'event-loop'

    const isWaiting =
      this.#jobs.size > 0 ||
      hasBackgroundWork() ||
      resources.some(name => DISK_REQUESTS.has(name)) ||
      realUptimeMs() - this.#fileChangedAt < FILE_TIME_STEP_MS
    return isWaiting ? 'background' : undefined
  }

  [Symbol.dispose](): void {
    this.#installed.dispose()
  }

  /** A Web Crypto job may settle its promise without a callback. */
  #trackWebCrypto(): void {
    const { subtle } = crypto
    const methods: Record<string, (...args: unknown[]) => Promise<unknown>> = Object.getPrototypeOf(subtle)
    for (const [name, method] of Object.entries(methods)) {
      const tracked: typeof method = (...args) => trackBackgroundWork(method.apply(subtle, args))
      this.#installed.use(replaceProperty(subtle, name, tracked))
    }
  }
}

function realUptimeMs(): number {
  return process.uptime() * 1_000
}
