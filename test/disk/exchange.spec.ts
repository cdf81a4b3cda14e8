import assert from 'node:assert/strict'
import { exchangeIn } from '../../src/adapters/os/exchange.ts'

describe('The atomic swap', () => {
  it("is used on macOS only for the system volume's file system, and never on Windows", function () {
    if (exchangeIn('/') === undefined) this.skip()
    assert.ok(exchangeIn('/', 'darwin'))
    assert.equal(exchangeIn('/dev', 'darwin'), undefined)
    assert.equal(exchangeIn('/', 'win32'), undefined)
  })
})
