import { survivesStartsAndKills } from '../network/processes.ts'
import { perTest } from '../support/per-test.ts'

describe('ten nodes in separate processes', () => {
  const test = perTest()

  it("find and download each other's files when started in any order, even after the first and last nodes are killed", () =>
    survivesStartsAndKills(test, { count: 10, seed: 10, victims: [0, 9] }))
})
