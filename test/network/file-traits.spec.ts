import assert from 'node:assert/strict'
import { chmod, mkdir, stat, utimes, writeFile } from 'node:fs/promises'
import { join } from 'node:path'
import { eventually, Testnet } from '../../src/testnet/index.ts'
import { requires } from '../support/platform.ts'

const SUMMER = Date.UTC(2009, 7, 11)
const MIB = 1024 * 1024

describe('Downloaded files', () => {
  it('keep their modification times and executable bits', async function () {
    requires(this, 'POSIX file modes')
    await using net = await Testnet.start({ nodes: 2 })
    const [ann, bob] = [net.node(0), net.node(1)]
    const folder = join(ann.folder, 'holiday')
    await mkdir(folder)
    const files: Array<[name: string, content: Buffer, mode: number]> = [
      ['beach.jpg', Buffer.alloc(500, 'a'), 0o644],
      ['film.mkv', Buffer.alloc(3 * MIB, 'b'), 0o644],
      ['play.sh', Buffer.from('#!/bin/sh\necho\n'), 0o755]
    ]
    for (const [name, content, mode] of files) {
      await writeFile(join(folder, name), content)
      await chmod(join(folder, name), mode)
      await utimes(join(folder, name), SUMMER / 1_000, SUMMER / 1_000)
    }
    await ann.share(folder)
    const { link } = await eventually(() => ann.link(folder))
    const { path } = await bob.get({ target: link })
    const single = await eventually(() => ann.link(join(folder, 'film.mkv')))
    const alone = await bob.get({ target: single.link, output: join(bob.folder, 'film.mkv') })
    for (const [name, , mode] of files) {
      const stats = await stat(join(path, name))
      assert.deepEqual([stats.mtimeMs, stats.mode & 0o111], [SUMMER, mode & 0o111], name)
    }
    assert.equal((await stat(alone.path)).mtimeMs, SUMMER)
  })
})
