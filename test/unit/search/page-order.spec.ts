import assert from 'node:assert/strict'
import { parseQuery, rank } from '../../../src/catalog/index.ts'
import { inPageOrder } from '../../../src/search/session/page-order.ts'
import type { Hit } from '../../../src/search/session/results.ts'

/** A hit's name starts with its provider. */
function order(scores: Record<string, number | undefined>, sender?: string): string {
  const hits = Object.entries(scores).map(([name, score]) => ({
    entry: {
      cid: name,
      name,
      path: name,
      size: 1,
      mime: '',
      modified: 0,
      passage: { text: 'a ring', score }
    },
    providers: [{ peerId: name.charAt(0), nickname: '', how: 'own' as const, confirmed: true }],
    from: sender ?? name.charAt(0)
  }))
  const ranked: Hit[] = rank(parseQuery('text:ring', 0), hits)
  return inPageOrder(
    ranked.map(hit => [hit]),
    () => true
  )
    .map(([hit]) => hit?.entry.name)
    .join(' ')
}

describe("A provider's scores", () => {
  it('order its own documents, while providers take turns', () =>
    assert.equal(order({ a2: 310_000, a1: 320_000, b2: 4e9, b1: 4.1e9, c1: undefined }), 'a1 b1 c1 a2 b2'))

  it('give it no advantage over a provider behind the same neighbour', () =>
    assert.match(order({ b1: 4.1e9, b2: 4e9, b3: 3e9, a1: 310_000 }, 'relay'), /^(b1 a1|a1 b1) b2 b3$/))

  it('put its other word forms after the exact hits of all providers', () =>
    assert.equal(order({ a1: 90_000, b1: 320_000, b2: 310_000 }), 'b1 b2 a1'))
})
