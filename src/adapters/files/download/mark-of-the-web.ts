/**
 * Marks files as downloaded from the network, so that the system warns before it runs them: the Mark of the
 * Web on Windows, and the quarantine attribute on macOS.
 */

import { readdirSync, unlinkSync, writeFileSync } from 'node:fs'
import { basename, dirname, parse } from 'node:path'
import { runSync } from '../../os/programs.ts'

/** Zone 3 is the Internet. No URL is recorded: a share link may contain a key. */
const ZONE = '[ZoneTransfer]\r\nZoneId=3\r\n'
/** The flags that browsers set for a download that has not been opened yet. */
const QUARANTINE_FLAGS = '0081'
const XATTR_TIMEOUT_MS = 10_000

export interface MarkOfTheWebPorts {
  platform: NodeJS.Platform
  listFolder(folder: string): string[]
  run(program: string, args: string[]): void
}

const SYSTEM: MarkOfTheWebPorts = {
  platform: process.platform,
  listFolder: folder => readdirSync(folder),
  run: (program, args) => void runSync(program, args, { stdio: 'pipe', timeout: XATTR_TIMEOUT_MS })
}

export class MarkOfTheWeb {
  readonly #system: MarkOfTheWebPorts
  /** Whether each drive supports alternate data streams, by drive root. */
  readonly #hasStreams = new Map<string, boolean>()

  constructor(system: Partial<MarkOfTheWebPorts> = {}) {
    this.#system = { ...SYSTEM, ...system }
  }

  /**
   * Marks the files as downloaded, which on Windows changes their modification time. Never throws.
   * @returns an error message for each failure
   */
  mark(paths: readonly string[]): string[] {
    const { platform, run } = this.#system
    if (platform === 'win32') return paths.flatMap(path => failureOf(() => this.#writeZone(path)))
    if (platform !== 'darwin' || paths.length === 0) return []
    const value = `${QUARANTINE_FLAGS};${Math.floor(Date.now() / 1_000).toString(16)};p2pnode;`
    return failureOf(() => run('/usr/bin/xattr', ['-w', 'com.apple.quarantine', value, ...paths]))
  }

  #writeZone(path: string): void {
    const { root } = parse(path)
    const stream = `${path}:Zone.Identifier`
    if (this.#hasStreams.get(root) !== false) writeFileSync(stream, ZONE)
    if (!this.#hasStreams.has(root)) {
      // Some file systems, such as those of WSL and Wine, create a visible file with this name instead of a
      // stream.
      const isFile = this.#system.listFolder(dirname(path)).some(name => isStreamName(name, basename(path)))
      if (isFile) unlinkSync(stream)
      this.#hasStreams.set(root, !isFile)
    }
    if (!this.#hasStreams.get(root)) throw new Error(`${root} has no alternate data streams`)
  }
}

/** Whether `name` is the `Zone.Identifier` stream of `file`. The colon may be listed as another character. */
function isStreamName(name: string, file: string): boolean {
  return name.startsWith(file) && name.slice(file.length + 1) === 'Zone.Identifier'
}

function failureOf(work: () => void): string[] {
  try {
    work()
    return []
  } catch (error) {
    return [(error as Error).message]
  }
}
