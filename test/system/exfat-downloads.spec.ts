import assert from 'node:assert/strict'
import { randomBytes } from 'node:crypto'
import { readdirSync, readFileSync, statSync } from 'node:fs'
import { readFile, statfs, truncate, writeFile } from 'node:fs/promises'
import { join } from 'node:path'
import { DISK_RESERVE_BYTES } from '../../src/node/files/download/disk-full.ts'
import { eventually } from '../../src/testnet/index.ts'
import { LocalNodes } from '../network/local-nodes.ts'
import { mountExfat } from '../support/fuse-disks.ts'
import { requires } from '../support/platform.ts'

const MIB = 2 ** 20

describe('A download to a disk that fills gaps with zeros', function () {
  requires(this, 'root and exfat-fuse')

  for (const target of ['Images/linux.img', 'Images'])
    it(`of ${target} starts at the beginning, and resumes in the space that it occupies${target === 'Images' ? '' : ' @long'}`, async () => {
      await using stack = new AsyncDisposableStack()
      const disk = await mountExfat(stack)
      const nodes = stack.use(await LocalNodes.inMemory())
      const bytes = randomBytes(24 * MIB).fill(0, 20 * MIB, 21 * MIB)
      await nodes.write('Images/linux.img', bytes)
      const ana = await nodes.join('ana', { uploadRate: '8MiB' })
      const ben = await nodes.join('ben', { downloads: disk.path })
      await ana.share(nodes.path('Images'))

      const { downloads } = await ben.api.getBatch([{ target: `${ana.peerId}/${target}` }], {
        signal: AbortSignal.timeout(50_000)
      })
      const { id } = downloads[0]!
      await eventually(async () => (await ben.downloads())[0]!.bytesDone >= 2 * MIB)
      const { bytesDone } = await ben.api.pause(id)
      const part = join(
        disk.path,
        readdirSync(disk.path, { recursive: true, encoding: 'utf8' }).find(name => name.endsWith('.part'))!
      )
      const written = readFileSync(part).subarray(0, MIB)
      assert.ok(written.equals(bytes.subarray(0, MIB)) && statSync(part).size <= bytesDone + 4 * MIB)

      // An earlier release, or a crowd, leaves a part file of the full size.
      await truncate(part, bytes.length)
      const { bavail, bsize } = await statfs(disk.path)
      await writeFile(join(disk.path, 'filler'), Buffer.alloc(bavail * bsize - DISK_RESERVE_BYTES - 2 * MIB))
      await ben.api.resume(id)
      await eventually(async () => assert.equal((await ben.downloads())[0]!.state, 'done'))
      assert.ok(bytes.equals(await readFile(part.replace(/\.\w+\.part$/, ''))))
    })
})
