import assert from 'node:assert/strict'
import { LocalNodes } from '../network/local-nodes.ts'
import { startRoom, uploadedBy } from '../network/send-room.ts'

describe('Ten receivers of one code', () => {
  for (const [name, sizes, temporary] of [
    ['one file', [20e6], false],
    [
      '200 photos, with temporary nodes',
      Array.from({ length: 200 }, (_, i) => (i < 4 ? 2_600_000 : 49_000)),
      true
    ]
  ] as const)
    it(`share the sender's upload of ${name}`, async () => {
      await using nodes = await LocalNodes.inVirtualTime()
      const { sender, receivers, receive } = await startRoom(nodes, [...sizes], Array(10).fill({ temporary }))
      const start = performance.now()
      await Promise.all(receivers.map(receive))

      const [downloads, copies] = [(performance.now() - start) / 10_000, uploadedBy(sender) / 20e6]
      assert.ok(downloads <= 3 && copies <= 3, `${downloads} times one download, ${copies} copies`)
    })
})
