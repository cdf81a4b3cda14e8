import assert from 'node:assert/strict'
import { checkAddresses } from '../../../src/daemon/core/listening.ts'

describe('an invalid multiaddr', () => {
  const cases = [
    ['bootstrap', '/ip4/999.0.0.1/tcp/1'],
    ['bootstrap', '/ip4/127.0.0.1/tcp/1/p2p/nobody'],
    ['bootstrap', '/smoke/signals'],
    ['listen', '/ip4/0.0.0.0/tcp/70000']
  ] as const
  const examples = {
    bootstrap: /^bootstrap must be .*\/ip4\/192\.168\.1\.5\/tcp\/4801\/p2p\/12D3KooW\w{44}$/,
    listen: /^listen must be .*\/ip4\/0\.0\.0\.0\/tcp\/4801$/
  }

  for (const [field, address] of cases) {
    it(`is rejected with a valid example: ${address} for ${field}`, () => {
      assert.throws(() => checkAddresses(field, [address]), { name: 'NodeError', message: examples[field] })
    })
  }
})
