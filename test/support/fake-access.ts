import type { AccessApi } from '../../src/node/api/api.ts'

const lan = async () => ({ networks: [], warnings: [] })
const block = async (target: string) => ({ kind: 'peer' as const, target, since: 1_000 })

export const fakeAccess: AccessApi = {
  blocks: () => [],
  block,
  unblock: block,
  lan,
  trustLan: lan,
  forgetLan: lan
}
