import assert from 'node:assert/strict'
import fs from 'node:fs'
import { Scanner } from '../../../../src/adapters/files/index.ts'
import { replaceBuiltin, stopPretending } from '../../../support/pretend.ts'
import { temporaryFolder } from '../temporary.ts'

describe('A transient system error', () => {
  afterEach(stopPretending)

  it('does not make a file look deleted, or a share empty', async () => {
    await using folder = await temporaryFolder()
    const path = await folder.write('a')
    const fail = (): Promise<never> => Promise.reject(Object.assign(new Error('ENOMEM'), { code: 'ENOMEM' }))
    for (const call of ['stat', 'lstat'] as const) replaceBuiltin(fs.promises, call, fail)

    await assert.rejects(new Scanner().metadata(path), /not enough memory/)
    const scan = new Scanner().scan(folder.path, { signal: new AbortController().signal })
    await assert.rejects(Array.fromAsync(scan), { code: 'ENOMEM' })
    stopPretending()
  })
})
