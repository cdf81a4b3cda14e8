import * as fc from 'fast-check'
import { systemClock } from '../../src/node/timing/system-clock.ts'
import { sleep } from '../../src/node/timing/timers.ts'
import { eventually } from '../../src/testnet/index.ts'
import { Classroom, HERS, HIS } from './classroom.ts'
import { WITHIN } from './local-nodes.ts'
import { InboxLaw, type InboxStep, inboxHistory } from './model/inbox-history.ts'

async function during(
  room: Classroom,
  fault: InboxStep['fault'],
  changes: () => Promise<void>
): Promise<void> {
  if (fault === 'creator is offline') return await room.whileAnaIsOffline(changes)
  if (fault === 'member rejoins') {
    await room.ben.node.groupFolders.leave('Homework')
    await eventually(async () => (await room.member()).follow === null, WITHIN)
  }

  await changes()

  if (fault === 'member rejoins') await room.ben.node.groupFolders.join('Homework', { yes: true })
  if (fault === 'member restarts') await room.restartBen()
  if (fault !== 'creator stops meanwhile') return

  await room.ben.node.scan(undefined, { signal: new AbortController().signal })
  await sleep(systemClock, 20)
  await room.ana.stop()
  room.ana = await room.net.start('ana', [room.ben], { dial: true })
}

describe('An inbox loses nothing', () => {
  const property = fc.property(inboxHistory(20), async steps => {
    await using room = await Classroom.start()
    await eventually(async () => (await room.member()).follow, WITHIN)
    const [own, received] = [room.net.path(HIS), room.net.path(HERS)]
    await new InboxLaw({
      own,
      received,
      member: () => room.member(),
      during: (...args) => during(room, ...args)
    }).run(steps)
  })

  it('after any history', async () => {
    await fc.assert(property, { seed: 1, numRuns: 2, endOnFailure: true })
  }).timeout(180_000)

  it('in ten minutes of histories @long', async () => {
    const plugins = [fc.interruptAfterTimeLimit(600_000)]
    await fc.assert(property, { numRuns: Infinity, plugins, endOnFailure: true })
  }).timeout(900_000)
})
