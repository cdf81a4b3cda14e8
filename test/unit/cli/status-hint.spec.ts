import assert from 'node:assert/strict'
import { reachabilityView } from '../../../src/node/network/reach/reachability-view.ts'
import { startCliNode } from '../../support/cli-node.ts'

describe('`status` in a group without the Internet option', () => {
  const lan = { hasAddress: false, relays: [], findsPaths: true, isOnline: false }
  const reach = reachabilityView({ ...lan, internet: { state: 'off' } }, String, 0)

  for (const [title, peers, isTTY, hint] of [
    ['has no hint while members are connected', 3, true, /^$/],
    ['says when the option matters if nobody is connected', 0, true, /^if the other members are on another/],
    ['is unchanged in a pipe', 3, false, /^the founder must enable/]
  ] as const)
    it(title, async () => {
      await using cli = await startCliNode()
      const status = cli.node.status()
      Object.assign(status, { reach, peers })
      cli.node.status = () => status

      const { out } = await cli.command('status', {}, { isTTY, columns: 80 })
      assert.match(/^hint\s+(.*)/m.exec(out)?.[1] ?? '', hint)
    })
})
