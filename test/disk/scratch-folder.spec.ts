import assert from 'node:assert/strict'
import { spawnSync } from 'node:child_process'
import { existsSync } from 'node:fs'
import { mkdir, readdir } from 'node:fs/promises'
import { basename, join } from 'node:path'
import { removeAbandonedScratchFolders, scratchFolder } from '../../src/adapters/os/scratch-folder.ts'

describe('removeAbandonedScratchFolders', () => {
  it('keeps the folder of a process in another PID namespace', async function () {
    const unshare = ['--pid', '--fork', '--mount-proc']
    if (spawnSync('unshare', [...unshare, 'true']).status !== 0) {
      ;(this.test as { title: string }).title += ' [skipped: cannot create a PID namespace]'
      this.skip()
    }
    await using parent = await scratchFolder()
    await using used = await scratchFolder(parent.path)
    const module = import.meta.resolve('../../src/adapters/os/scratch-folder.ts')
    const script = `(await import('${module}')).removeAbandonedScratchFolders(process.argv[1])`
    const node = [process.execPath, '--input-type=module', '-e', script, parent.path]
    assert.equal(spawnSync('unshare', [...unshare, ...node]).status, 0)
    assert.ok(existsSync(used.path))
  })

  it('deletes the folders of dead processes, and no others', async () => {
    await using parent = await scratchFolder()
    await using inUse = await scratchFolder(parent.path)
    const { pid } = spawnSync(process.execPath, ['--version'])
    const abandoned = basename(inUse.path).replace(/\d+-\w+$/, `${pid}-abcdef`)
    for (const name of [abandoned, 'other']) await mkdir(join(parent.path, name))
    await removeAbandonedScratchFolders(parent.path)
    assert.deepEqual((await readdir(parent.path)).sort(), ['other', basename(inUse.path)])
  })
})
