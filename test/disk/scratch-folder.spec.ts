import assert from 'node:assert/strict'
import { spawnSync } from 'node:child_process'
import { mkdir, readdir } from 'node:fs/promises'
import { basename, join } from 'node:path'
import { removeAbandonedScratch, scratchFolder } from '../../src/adapters/system/scratch-folder.ts'

describe('removeAbandonedScratch', () => {
  it('deletes the folders of dead processes, and no others', async () => {
    await using parent = await scratchFolder()
    await using inUse = await scratchFolder(parent.path)
    const { pid } = spawnSync(process.execPath, ['--version'])
    const abandoned = basename(inUse.path).replace(/\d+-\w+$/, `${pid}-abcdef`)
    for (const name of [abandoned, 'other']) await mkdir(join(parent.path, name))
    await removeAbandonedScratch(parent.path)
    assert.deepEqual((await readdir(parent.path)).sort(), ['other', basename(inUse.path)])
  })
})
