import { execFile, spawnSync } from 'node:child_process'
import { fileURLToPath } from 'node:url'
import { promisify } from 'node:util'
import { temporaryFolder } from '../disk/files/temporary.ts'

const SCRIPT = fileURLToPath(new URL('hung-disks.ts', import.meta.url))
/** `unshare` flags that make all mounts and processes end with the script. */
const NAMESPACES = ['--map-root-user', '--mount-proc', '--pid', '--kill-child']

describe('Network disks that stop responding', () => {
  it("do not block the node's other work, even across a restart, and transfers that use these disks resume once the disks respond", async function () {
    await using empty = await temporaryFolder()
    if (
      spawnSync('unshare', [...NAMESPACES, 'bindfs', '--no-allow-other', empty.path, empty.path]).status !== 0
    ) {
      this.test!.title += ' [skipped: needs bindfs, FUSE and user namespaces]'
      this.skip()
    }
    this.timeout(300_000)
    const args = [...NAMESPACES, process.execPath, '--conditions=p2pnode-source', SCRIPT]
    // Inside the script's PID namespace, the scratch folders of other tests would appear abandoned.
    const env = { ...process.env, TMPDIR: empty.path }
    await promisify(execFile)('unshare', args, { env, timeout: 290_000, killSignal: 'SIGKILL' })
  })
})
