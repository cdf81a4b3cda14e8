import assert from 'node:assert/strict'
import { mkdir, mkdtempDisposable, writeFile } from 'node:fs/promises'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { isWebRtcAvailable } from '../../../../../src/adapters/libp2p/reach/direct/webrtc-hole-puncher.ts'

it('isWebRtcAvailable returns true only if both node-datachannel and its native binary package are installed', async () => {
  const binary = `@node-datachannel/${process.platform}-${process.arch}`
  for (const packages of [[], ['node-datachannel'], ['node-datachannel', binary]]) {
    await using folder = await mkdtempDisposable(join(tmpdir(), 'p2pnode-packages-'))
    for (const name of packages) {
      await mkdir(join(folder.path, 'node_modules', name), { recursive: true })
      await writeFile(join(folder.path, 'node_modules', name, 'index.js'), '')
    }
    assert.equal(isWebRtcAvailable(join(folder.path, 'main.js')), packages.includes(binary), packages.join())
  }
})
