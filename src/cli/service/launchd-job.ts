/**
 * A job in the user's desktop session on macOS: launchctl(1).
 */
import { setTimeout as delay } from 'node:timers/promises'
import { run } from '../../adapters/os/programs.ts'
import { CliError } from '../../client/errors.ts'
import { commandLineFor } from '../invocation.ts'
import type { ServiceContext, ServiceState } from './manager.ts'

/** launchctl's exit codes when there is no such job (113), or no desktop session (112, 125). */
const NOT_LOADED: readonly unknown[] = [112, 113, 125]
export const POLL_MS = 200

export class LaunchdJob {
  readonly #domain = `gui/${process.getuid?.()}`
  readonly #context: ServiceContext
  readonly #label: string
  readonly #target: string

  constructor(context: ServiceContext, label: string) {
    this.#context = context
    this.#label = label
    this.#target = `${this.#domain}/${label}`
  }

  async state(): Promise<Pick<ServiceState, 'running' | 'hasFailed' | 'hasExited'>> {
    const text = (await this.#launchctl('print', this.#target)) ?? ''
    const running = /^\s*state = running$/m.test(text)
    const hasFailed = !running && /^\s*last (exit code = [1-9]|terminating signal)/m.test(text)
    return { running, hasFailed, hasExited: hasFailed || (!running && /^\s*last exit code = 0/m.test(text)) }
  }

  async isDisabled(): Promise<boolean> {
    const text = (await this.#launchctl('print-disabled', this.#domain)) ?? ''
    // Older versions of macOS print `true` instead of `disabled`.
    return ['disabled', 'true'].some(word => text.includes(`"${this.#label}" => ${word}`))
  }

  async enable(): Promise<void> {
    await this.#launchctl('enable', this.#target)
  }

  /** Replaces the job if it is already loaded. @throws CliError */
  async load(plist: string): Promise<void> {
    await this.unload()
    if ((await this.#launchctl('bootstrap', this.#domain, plist)) !== undefined) return
    const instead = commandLineFor(this.#context.proc, this.#context.dataFolder, 'start --background')
    throw new CliError(
      'unexpected',
      `the service starts only when you log in to this Mac's desktop\nto run a node now: ${instead}`
    )
  }

  async unload(): Promise<void> {
    if ((await this.#launchctl('print', this.#target)) === undefined) return
    await this.#launchctl('bootout', this.#target)
    // bootout returns before the job has exited. launchd kills a job that takes more than 20 s to exit.
    while ((await this.#launchctl('print', this.#target)) !== undefined)
      await delay(POLL_MS, undefined, { signal: this.#context.signal })
  }

  /** Runs launchctl and returns its output, or undefined if the job is not loaded. */
  async #launchctl(...args: string[]): Promise<string | undefined> {
    const { proc, signal } = this.#context
    try {
      return (await run('launchctl', args, { env: { ...proc.env }, signal })).stdout
    } catch (cause) {
      signal.throwIfAborted()
      const { stderr, message, code } = cause as Error & { stderr?: string; code?: unknown }
      if (NOT_LOADED.includes(code)) return undefined
      throw new CliError('unexpected', `launchctl ${args[0]}: ${stderr?.trim() || message}`, { cause })
    }
  }
}
