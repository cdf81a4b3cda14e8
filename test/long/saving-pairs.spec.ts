import assert from 'node:assert/strict'
import { readFileSync } from 'node:fs'
import { SECOND_FOLDERS, savingPairs } from '../network/saving-pairs.ts'

const linesOf = (name: string) =>
  readFileSync(new URL(`../fixtures/saving-pairs/${name}`, import.meta.url), 'utf8').split(/\r?\n/)

describe('Two saving operations with a step between them', () => {
  for (const folder of SECOND_FOLDERS)
    it(`give the paths and audiences of version 0.6.0, except for the listed changes (${folder} folder)`, async () => {
      const lines = [...linesOf('0.6.0.txt'), ...linesOf('changes.txt')].filter(line =>
        line.startsWith(folder)
      )
      const expected = new Map(lines.map(line => [line.split(':')[0], line.slice(folder.length + 1)]))

      assert.deepEqual(await savingPairs(folder), [...expected.values()])
    })
})
