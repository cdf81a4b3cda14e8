import assert from 'node:assert/strict'
import { execFileSync } from 'node:child_process'

const HEAP = new URL('../../../src/adapters/os/heap.ts', import.meta.url)

describe('limitHeapGrowth', () => {
  it('changes the flags of V8 only after allowHeapLimits has been called', () => {
    const script = `
      import { cachedDataVersionTag } from 'node:v8'
      import * as heap from '${HEAP}'
      const tag = cachedDataVersionTag()
      heap.limitHeapGrowth()
      console.log(tag === cachedDataVersionTag())
      heap.allowHeapLimits()
      heap.limitHeapGrowth()
      console.log(tag === cachedDataVersionTag())`
    const printed = execFileSync(process.execPath, ['--input-type=module', '--eval', script])
    assert.equal(String(printed), 'true\nfalse\n')
  })
})
