import assert from 'node:assert/strict'
import { execFile } from 'node:child_process'
import { fileURLToPath } from 'node:url'
import { promisify } from 'node:util'

const run = promisify(execFile)
const SCRIPT = fileURLToPath(new URL('few-watches.ts', import.meta.url))

describe("A node whose shared folders exceed the system's inotify watch limit", () => {
  it('shows a warning and polls only the unwatched folders, until the limit is raised', async function () {
    try {
      await run('unshare', [
        '--user',
        '--map-root-user',
        'sh',
        '-c',
        'echo 9 > /proc/sys/user/max_inotify_watches'
      ])
    } catch (error) {
      ;(this.test as { title: string }).title +=
        ` [skipped: no user namespaces here: ${(error as Error).message.split('\n')[0]}]`
      this.skip()
    }
    const args = [
      '--user',
      '--map-root-user',
      process.execPath,
      '--disable-warning=ExperimentalWarning',
      SCRIPT
    ]
    const { stdout } = await run('unshare', args, { timeout: 25_000 })
    const { before, polled, after } = JSON.parse(stdout)
    assert.match(before, /there are too many folders to watch/)
    assert.deepEqual(polled, ['c', 'd', 'e', 'f'])
    assert.equal(after, null)
  })
})
