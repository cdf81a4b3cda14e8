/**
 * Manages start at login and the applications menu entry. Each user has one service, for one data folder.
 */
import { existsSync } from 'node:fs'
import { setTimeout as delay } from 'node:timers/promises'
import { isOlderVersion, packageVersion } from '../../adapters/system/version.ts'
import { CliError } from '../../client/errors.ts'
import { conflictError, NodeError } from '../../node/api/errors.ts'
import type { LoginApi, LoginState } from '../../node/api/setting-shapes.ts'
import type { Context } from '../context.ts'
import { PROGRAM_PATH } from '../invocation.ts'
import { runningNode } from '../node-process.ts'
import { escapeForTerminal } from '../render/safe-text.ts'
import { launchd } from './launchd.ts'
import { dataFolderOf, type LoginEntry, type ServiceManager } from './manager.ts'
import { removeMenuEntry, writeMenuEntry } from './menu-entry.ts'
import { type EnvVariables, networkEnvVariables } from './network-variables.ts'
import { windowsRunKeyManager } from './run-key.ts'
import { checkStableProgramPath } from './stable-paths.ts'
import { systemd } from './systemd.ts'

const POLL_MS = 200

export class LoginService {
  readonly manager: ServiceManager
  readonly #context: Context

  constructor(context: Context) {
    const { platform } = context.proc
    this.#context = context
    this.manager = (platform === 'darwin' ? launchd : platform === 'win32' ? windowsRunKeyManager : systemd)(
      context
    )
  }

  /** Returns the autostart entry if it belongs to this data folder. */
  async entryForDataFolder(): Promise<LoginEntry | undefined> {
    const entry = this.#context.proc.home === '' ? undefined : await this.manager.read()
    return entry !== undefined && dataFolderOf(entry) === this.#context.dataFolder ? entry : undefined
  }

  /** Returns the data folder of the autostart entry, if it is not this one. */
  async otherDataFolder(): Promise<string | undefined> {
    const folder = dataFolderOf((await this.manager.read()) ?? { args: [] })
    return folder === this.#context.dataFolder ? undefined : folder
  }

  /**
   * Returns the environment variables for a node started without the service manager. The terminal's values
   * override the stored ones.
   */
  async nodeEnvVariables(): Promise<EnvVariables> {
    const stored = (await this.entryForDataFolder()) && (await this.manager.envVariables())
    return { ...stored, ...networkEnvVariables(this.#context.proc) }
  }

  /**
   * Writes the autostart entry and the applications menu entry. Does not start the node or enable a disabled
   * entry.
   *
   * @param args - the flags of `start`
   * @param variables - defaults to the stored variables, because a repair or an upgrade may run in another
   * environment
   */
  async install(args: readonly string[], variables?: EnvVariables): Promise<void> {
    checkStableProgramPath()
    await this.manager.write(args, variables ?? (await this.manager.envVariables()))
    await writeMenuEntry(this.#context).catch((error: Error) =>
      this.#context.out.warn(
        `could not add p2pnode to the applications menu: ${escapeForTerminal(error.message)}`
      )
    )
  }

  /** @param variables - stored with the terminal's proxy and certificate variables */
  async installAndEnable(args: readonly string[], variables: EnvVariables = {}): Promise<void> {
    await this.install(args, { ...variables, ...networkEnvVariables(this.#context.proc) })
    await this.manager.enable()
  }

  /** Removes the autostart entry and the applications menu entry without stopping the node. */
  async uninstall(): Promise<void> {
    await removeMenuEntry(this.#context.proc)
    await this.manager.remove()
  }

  /** Starts or restarts the service, and waits until its node is ready. @throws CliError */
  async start(): Promise<void> {
    const { dataFolder, signal } = this.#context
    await this.manager.start()
    while ((await runningNode(this.#context)) === undefined) {
      const { hasFailed, hasExited } = await this.manager.state()
      if (hasFailed || hasExited)
        throw new CliError('unexpected', `the node did not start; ${this.manager.logHint(dataFolder)}`)
      await delay(POLL_MS, undefined, { signal })
    }
  }

  /** Points the autostart entry to this program if the program that it references has moved or is older. */
  async repair(): Promise<void> {
    const entry = await this.entryForDataFolder()
    if (entry === undefined) return
    const { program, node, args } = entry
    const isStale =
      [program, node].some(path => path !== undefined && !existsSync(path)) ||
      (program !== undefined &&
        program !== PROGRAM_PATH &&
        isOlderVersion(packageVersion(`${program}/../..`)))
    if (isStale || entry.isOutdated) await this.install(args)
  }

  /** Creates the start-at-login controls for the HTTP API of a node that was started with `args`. */
  api(args: () => string[], variables: EnvVariables = {}): LoginApi {
    const state = async (): Promise<LoginState> => {
      try {
        const { enabled } = await this.manager.state()
        return { available: true, on: enabled && (await this.entryForDataFolder()) !== undefined }
      } catch (error) {
        if (error instanceof CliError && error.code === 'no-systemd') return { available: false, on: false }
        throw error
      }
    }
    const set = async (isOn: boolean): Promise<LoginState> => {
      const current = await state()
      if (!current.available) throw conflictError('this system has no systemd user services')
      if (current.on === isOn) return current
      const other = await this.otherDataFolder()
      if (other !== undefined)
        throw conflictError(
          `the node with the data folder ${other} already starts at login; first run: p2pnode service uninstall`
        )
      await (isOn ? this.installAndEnable(args(), variables) : this.uninstall()).catch((cause: Error) => {
        if (cause instanceof CliError && cause.code === 'conflict') throw conflictError(cause.message)
        throw new NodeError({ code: 'disk', message: cause.message }, { cause })
      })
      return await state()
    }
    return { state, set }
  }
}
