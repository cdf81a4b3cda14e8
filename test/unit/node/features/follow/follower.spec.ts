import assert from 'node:assert/strict'
import { Follower, type FollowerPorts } from '../../../../../src/node/features/follow/follower.ts'
import type { SavedFollow } from '../../../../../src/node/features/follow/ports.ts'
import type { SignedVersion } from '../../../../../src/node/files/versions/version-rules.ts'
import { ChangeSignal } from '../../../../../src/node/timing/change-signal.ts'
import { ManualClock } from '../../../../support/manual-clock.ts'
import { versionsWithoutCopies } from '../../../../support/versions.ts'

const HOUR_MS = 3_600_000

describe('A folder subscription whose local disk fails and whose author is offline', () => {
  it('backs off exponentially, and is still retrying the local update and the request to the author a day later @slow', async () => {
    const clock = new ManualClock(0)
    const updates: number[] = []
    const requests: number[] = []
    const failing = (attempts: number[], message: string) => async (): Promise<never> => {
      attempts.push(clock.now())
      throw new Error(message)
    }
    const links = { request: failing(requests, 'offline') }
    const saved: Partial<SavedFollow> = { author: 'ana', path: '/Trip', peers: [] }
    const follower = new Follower(
      saved as SavedFollow,
      {
        clock,
        versions: versionsWithoutCopies({ clock, links, onError() {} }),
        files: { checkMounted: failing(updates, 'disk error') },
        downloadedFiles: { copies: () => [] },
        loops: { trace: async () => 'unreachable' },
        peerChanges: new ChangeSignal(),
        neighbours: () => [],
        exclusionReasonOf: () => undefined,
        nicknameOf: () => undefined,
        onUpdated: () => undefined,
        onNeedsAttention: () => undefined,
        onError: () => undefined
      } as unknown as FollowerPorts
    )
    follower.watch.latest = { root: 'root', path: '', seq: 1, envelope: new Uint8Array() } as SignedVersion
    follower.start()
    await clock.advance(200_000)
    assert.equal(follower.view().error, 'disk error')
    // A retry that is due starts within 2 s.
    const intervals = updates.slice(1).map((at, i) => Math.floor((at - updates[i]!) / 2_000) * 2)
    assert.deepEqual(intervals, [2, 4, 8, 16, 32, 60, 60])

    await clock.advanceInSteps(24 * HOUR_MS, 10_000)
    await follower.stop()
    const inLastHour = (attempts: number[]): number =>
      attempts.filter(at => at > clock.now() - HOUR_MS).length
    assert.equal(inLastHour(updates), 60)
    // The longest backoff is 31 s, which takes four clock steps.
    assert.equal(inLastHour(requests), 90)
  })
})
