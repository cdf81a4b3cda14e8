import assert from 'node:assert/strict'
import { spawn } from 'node:child_process'
import { randomBytes } from 'node:crypto'
import { once } from 'node:events'
import { mkdir, readFile, writeFile } from 'node:fs/promises'
import { join } from 'node:path'
import { fileURLToPath } from 'node:url'
import { eventually, Testnet } from '../../src/testnet/index.ts'

const CLIENT = fileURLToPath(new URL('../support/blind-client.js', import.meta.url))

describe('a client written from the specification alone', () => {
  it('searches, browses, downloads a file, and announces a file that a node then finds and downloads', async () => {
    await using net = await Testnet.start({ nodes: 1, node: { listen: ['/ip4/127.0.0.1/tcp/0'] } })
    const node = net.node(0)
    const folder = join(node.folder, 'trips')
    await mkdir(folder)
    const file = join(folder, 'holiday film.bin')
    await writeFile(file, randomBytes(3_000_000))
    await node.share(folder)
    await eventually(async () => (await node.status()).catalogue.entries === 2)

    const client = spawn(process.execPath, [CLIENT, node.address, 'holiday', file])
    try {
      let output = ''
      for (const stream of [client.stdout, client.stderr]) stream.on('data', text => (output += text))
      const hit = await eventually(
        async () => {
          const { hits } = await node.search('zebra')
          assert.ok(hits[0] !== undefined, output)
          return hits[0]
        },
        { within: 30_000 }
      )
      assert.match(output, /1\. search holiday\n.*\n.*holiday film\.bin/)
      assert.match(output, /2\. browse\n.*trips\/holiday film\.bin.*3\. get/s)
      assert.match(output, /equal to the original: true/)
      const { path } = await node.get({ target: hit.cid })
      assert.equal(await readFile(path, 'utf8'), 'A zebra wrote this file.\n')
    } finally {
      client.stdin.end()
      if (client.exitCode === null) await once(client, 'exit')
    }
  })
})
