import assert from 'node:assert/strict'
import { mkdtemp, rm, writeFile } from 'node:fs/promises'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { createNode } from '../../src/daemon.ts'

describe('an unwritable downloads folder', () => {
  let folder: string
  beforeEach(async () => {
    folder = await mkdtemp(join(tmpdir(), 'p2pnode-downloads-'))
  })
  afterEach(async () => await rm(folder, { recursive: true, force: true, maxRetries: 5 }))

  it('is reported as a warning when the node starts', async () => {
    // The root user ignores permissions, but cannot create a folder inside a file.
    await writeFile(join(folder, 'file'), '')
    const folders = { data: join(folder, 'data'), downloads: join(folder, 'file', 'downloads') }
    const listen = ['/ip4/127.0.0.1/tcp/0']
    await using running = await createNode({ ...folders, listen, lan: false, dht: false, dial: false })
    assert.match(
      running.node.status().warnings.join(),
      /^nothing can be downloaded: .*downloads cannot be written: /
    )
  })
})
