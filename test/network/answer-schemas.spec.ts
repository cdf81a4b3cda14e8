import assert from 'node:assert/strict'
import { join } from 'node:path'
import type { z } from 'zod'
import { searchEventSchema } from '../../src/node/api/search-shapes.ts'
import * as shapes from '../../src/node/api/shapes.ts'
import { Testnet } from '../../src/testnet/index.ts'
import { writeTree } from '../support/file-tree.ts'
import { requires } from '../support/platform.ts'

describe('the response schemas', () => {
  it('describe every field that a real node returns', async function () {
    requires(this, 'POSIX file names')
    await using net = await Testnet.start({ nodes: 2 })
    await net.node(0).share(await writeTree(join(net.folder, 'album'), { 'Why?.mp3': 'song' }))
    await net.caughtUp(2)
    const node = net.node(1)
    const { hits, done } = await node.search('why')
    await node.get({ target: '1' })
    const responses: Array<[z.ZodType, unknown]> = [
      [shapes.statusSchema, await node.status()],
      [shapes.peerSchema, (await node.peers())[0]],
      [shapes.shareSchema, (await net.node(0).shares())[0]],
      [shapes.downloadSchema, (await node.downloads())[0]],
      [searchEventSchema, hits[0]],
      [searchEventSchema, done]
    ]
    // Parsing drops unknown fields at any depth.
    for (const [schema, response] of responses) assert.deepEqual(schema.parse(response), response)
  })
})
