import assert from 'node:assert/strict'
import { loadHyperDht } from '../../../../src/adapters/libp2p/rendezvous/hyperdht.ts'
import { temporaryFolder } from '../../../disk/files/temporary.ts'

describe('loading hyperdht', () => {
  it('advises a reinstall if the package is missing', async () => {
    await using folder = await temporaryFolder()
    assert.throws(() => loadHyperDht(folder.join('program.js')), /is missing; reinstall/)
  })

  it("shows the loader's error if a binary cannot be loaded", async () => {
    await using folder = await temporaryFolder()
    const failure = "throw new Error('Cannot load addon', { cause: new Error('GLIBC_2.33 not found') })"
    await folder.write('node_modules/hyperdht/index.js', failure)
    assert.throws(() => loadHyperDht(folder.join('program.js')), /on this system: GLIBC_2\.33 not found/)
  })
})
