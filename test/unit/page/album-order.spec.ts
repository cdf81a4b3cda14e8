import assert from 'node:assert/strict'
import { inAlbumOrder } from '../../../src/page/player/album-order.ts'

const order = (...places: string[]) =>
  inAlbumOrder(
    places.map(place => {
      const [disc, track] = place.split('-').map(number => Number(number) || undefined)
      return { place, disc, track }
    })
  ).map(({ place }) => place)

describe('the order of an album', () => {
  it('is by disc and track number', () => {
    assert.deepEqual(order('2-1', '1-10', '2-2', '1-2'), ['1-2', '1-10', '2-1', '2-2'])
    assert.deepEqual(order('-3', '-1'), ['-1', '-3'])
  })

  it('stays by name if a number is missing or repeated', () => {
    for (const places of [
      ['1-2', '1-', '1-1'],
      ['2-1', '-2'],
      ['-2', '-1', '-1']
    ])
      assert.deepEqual(order(...places), places)
  })
})
