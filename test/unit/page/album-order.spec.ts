import assert from 'node:assert/strict'
import { inAlbumOrder } from '../../../src/page/player/album-order.ts'

const order = (...positions: string[]) =>
  inAlbumOrder(
    positions.map(place => {
      const [disc, track] = place.split('-').map(number => Number(number) || undefined)
      return { place, disc, track }
    })
  ).map(({ place }) => place)

describe('album track order', () => {
  it('sorts by disc and track number', () => {
    assert.deepEqual(order('2-1', '1-10', '2-2', '1-2'), ['1-2', '1-10', '2-1', '2-2'])
    assert.deepEqual(order('-3', '-1'), ['-1', '-3'])
  })

  it('leaves the tracks in their given order if a disc or track number is missing, or two tracks have the same position', () => {
    for (const positions of [
      ['1-2', '1-', '1-1'],
      ['2-1', '-2'],
      ['-2', '-1', '-1']
    ])
      assert.deepEqual(order(...positions), positions)
  })
})
