import assert from 'node:assert/strict'
import { fileSwapperIn } from '../../src/adapters/os/swap-files.ts'

describe('The atomic swap of two files', () => {
  it("is used on macOS only for the system volume's file system, and never on Windows", function () {
    if (fileSwapperIn('/') === undefined) this.skip()
    assert.ok(fileSwapperIn('/', 'darwin'))
    assert.equal(fileSwapperIn('/dev', 'darwin'), undefined)
    assert.equal(fileSwapperIn('/', 'win32'), undefined)
  })
})
