/**
 * Ends virtual time after each test, because a test that times out does not dispose of its nodes.
 */
import { openNetworks } from '../../src/testnet/open-networks.ts'
import { VirtualTime } from '../../src/testnet/time/virtual-time.ts'

export const mochaHooks = {
  async afterEach() {
    using time = VirtualTime.current
    if (time !== undefined) for (const network of openNetworks) await network[Symbol.asyncDispose]()
  }
}
