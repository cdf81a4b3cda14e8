import assert from 'node:assert/strict'
import { rm } from 'node:fs/promises'
import { diskPartFiles } from '../../../../src/adapters/files/index.ts'
import { type DiskPorts, inspectPath } from '../../../../src/node/files/saving/on-disk.ts'
import { ManualClock } from '../../../support/manual-clock.ts'
import { temporaryFolder } from '../temporary.ts'

describe('Inspecting a downloaded file', () => {
  const files = diskPartFiles()

  async function inspect(manifestOf: DiskPorts['files']['manifestOf']) {
    await using folder = await temporaryFolder()
    const ports = { files: { lstat: files.lstat, manifestOf }, clock: new ManualClock() }
    return await inspectPath(
      await folder.write('a'),
      { hashesAnySize: true },
      ports,
      new AbortController().signal
    )
  }

  it('reports the file as missing if it is deleted just before it is hashed', async () => {
    assert.equal(
      await inspect((path, ...rest) => rm(path).then(() => files.manifestOf(path, ...rest))),
      undefined
    )
  })

  it('reports a read error only if the file still exists', async () => {
    const fail = () => Promise.reject(new Error('open failed'))
    assert.equal(await inspect(path => rm(path).then(fail)), undefined)
    await assert.rejects(inspect(fail), /cannot read .*open failed/)
  })
})
