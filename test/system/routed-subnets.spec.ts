import { ifLan, skipWithoutLan } from '../network/lan-nodes.ts'
import { assertJoinsAcrossRouter, routedNodes, SCHOOL } from '../network/routed-nodes.ts'
import { perTest } from '../support/per-test.ts'

describe(`nodes in three routed subnets${ifLan}`, function () {
  this.timeout(180_000)
  const test = perTest()

  skipWithoutLan()

  it('search, browse, get and follow, but see no LAN share', async () => {
    await assertJoinsAcrossRouter(test.use(await routedNodes(SCHOOL)))
  })
})
