/**
 * A user's Linux desktop, with a fake browser that records the URLs and files it is given.
 */
import { execFile } from 'node:child_process'
import { mkdir, mkdtemp, readFile, rm, writeFile } from 'node:fs/promises'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { eventually } from '../../src/testnet/index.ts'

export interface RunResult {
  code: number
  out: string
  err: string
}

/** @param path - the user's PATH */
export async function aDesktop(path = process.env.PATH, variables: Record<string, string> = {}) {
  const home = await mkdtemp(join(tmpdir(), 'p2pnode-desktop-'))
  const opened = join(home, 'opened')
  await mkdir(join(home, 'bin'))
  await writeFile(join(home, 'bin/xdg-open'), `#!/bin/sh\necho "$1" >> '${opened}'\n`, { mode: 0o755 })
  const env = {
    HOME: home,
    PATH: `${home}/bin:${path}`,
    DISPLAY: ':0',
    P2PNODE_NO_PUBLIC_DHT: '1',
    P2PNODE_API: '127.0.0.1:0',
    ...variables
  }
  let seen = 0
  return {
    home,
    env,
    data: join(home, '.local/share/p2pnode'),
    run: (program: string, ...args: string[]) =>
      new Promise<RunResult>(done => {
        execFile(program, args, { env, cwd: home }, (error, out, err) =>
          done({ code: error === null ? 0 : Number(error.code ?? -1), out, err })
        )
      }),
    /** Waits for the next file or URL that is opened in the browser, and returns it. */
    async nextTab(): Promise<string> {
      const index = seen++
      const lines = async () => (await readFile(opened, 'utf8')).split('\n')
      await eventually(async () => (await lines()).length > index + 1, { what: 'a tab', within: 60_000 })
      return (await lines())[index]!
    },
    async [Symbol.asyncDispose]() {
      const api = await readFile(join(this.data, 'api.json'), 'utf8').catch(() => undefined)
      // The node may have stopped already.
      if (api !== undefined) await this.run('/bin/sh', '-c', `kill -9 ${JSON.parse(api).pid}`)
      await rm(home, { recursive: true, force: true, maxRetries: 5 })
    }
  }
}

/** Environment variables for a node that discovers no peers. */
export const ISOLATED_ENV = { P2PNODE_LAN: 'off', P2PNODE_DHT: 'off', P2PNODE_LISTEN: '127.0.0.1:0' }
