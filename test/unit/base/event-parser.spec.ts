import assert from 'node:assert/strict'
import * as fc from 'fast-check'
import { EventParser } from '../../../src/base/event-parser.ts'

describe('EventParser', () => {
  it('parses events regardless of how the text is split into chunks', async () => {
    const names = fc.array(fc.string({ unit: 'grapheme' }), { maxLength: 5 })
    await fc.assert(
      fc.property(names, fc.integer({ min: 1, max: 9 }), (names, size) => {
        const text = names
          .map((name, i) => `: hi\n\nid: ${i}\nevent: x\ndata: ${JSON.stringify({ name })}\n\n`)
          .join('')
        const parser = new EventParser()
        const seen = []
        for (let i = 0; i < text.length; i += size) seen.push(...parser.add(text.slice(i, i + size)))
        assert.deepEqual(
          seen.map(({ id, data }) => [id, JSON.parse(data).name]),
          names.map((name, i) => [i, name])
        )
      }),
      { numRuns: 50 }
    )
  })
})
