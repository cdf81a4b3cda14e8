import assert from 'node:assert/strict'
import { readFileSync } from 'node:fs'
import { SECOND_FOLDERS, savingPairs } from '../network/saving-pairs.ts'

const lines = readFileSync(new URL('../fixtures/saving-pairs/0.10.0.txt', import.meta.url), 'utf8').split(
  /\r?\n/
)

describe('Two saving operations with a step between them', () => {
  for (const folder of SECOND_FOLDERS)
    it(`give the paths and audiences of version 0.10.0 (${folder} folder)`, async () => {
      const expected = lines
        .filter(line => line.startsWith(folder))
        .map(line => line.slice(folder.length + 1))

      assert.deepEqual(await savingPairs(folder), expected)
    })
})
