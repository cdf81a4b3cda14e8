import assert from 'node:assert/strict'
import { join, sep } from 'node:path'
import * as fc from 'fast-check'
import { seededRandom } from '../../../../../../src/base/random.ts'
import { type Schedule, schedule } from '../../../../../../src/node/files/download/scheduling/scheduler.ts'
import type {
  DownloadSnapshot,
  SchedulerInput
} from '../../../../../../src/node/files/download/scheduling/scheduler-types.ts'
import { DownloadSimulation } from './download-simulation.ts'

function download(id: string, sources: string, more: Partial<DownloadSnapshot> = {}): DownloadSnapshot {
  return {
    id,
    account: '',
    isFirst: false,
    kind: id.startsWith('album') ? 'folder' : 'file',
    status: 'waiting',
    isListed: true,
    hasSource: sources !== '',
    sources: [...sources],
    needsSlot: true,
    turns: more.status === 'running' ? [...sources] : [],
    path: join('/music', id),
    disk: undefined,
    group: sources,
    isAwaited: false,
    startedAt: -Infinity,
    ...more
  }
}

const many = (name: string, sources: string, count: number, more?: Partial<DownloadSnapshot>) =>
  Array.from({ length: count }, (_, i) => download(`${name} ${i}`, sources, more))
const running = { status: 'running' } as const
const claim = (bytes: number, isReserved = false) => ({ disk: { id: 1, bytes, isReserved } })

/** Returns the decision for each download: `run`, `search`, or the reason why it waits. */
function outcomes(downloads: DownloadSnapshot[], servedAt: Record<string, number> = {}): string[] {
  const situation = { downloads, freeBytes: new Map([[1, 65]]), servedAt: new Map(Object.entries(servedAt)) }
  const { decisions } = schedule(situation, 100_000)
  return downloads
    .flatMap(({ id }) => decisions.get(id) ?? [])
    .map(each => (each.action === 'wait' ? each.reason : each.action))
}

describe('the download scheduler', () => {
  const cases: Record<string, [DownloadSnapshot[], string, Record<string, number>?]> = {
    'runs at most one folder download and four file downloads at a time from each source peer': [
      [...many('album', 'a', 2), ...many('film', 'a', 5)],
      'run source-busy run run run run source-busy'
    ],
    'starts a folder download if at least one of its source peers is not serving another folder': [
      [download('album 1', 'a'), download('album 2', 'ab')],
      'run run'
    ],
    'starts the next folder download from a peer once the current folder download has requested its last blocks':
      [[download('album 1', 'a', { ...running, sources: [] }), download('album 2', 'a')], 'run run'],
    'suspends a running folder download when a folder download earlier in the queue needs the same peer': [
      [download('album 2', 'a'), download('album 1', 'a', running)],
      'run source-busy'
    ],
    'lets a preempted folder download keep running to receive the blocks that it has already requested': [
      [download('album 2', 'a'), download('album 1', 'a', { ...running, needsSlot: false })],
      'run run'
    ],
    'runs the download of the least recently served account when two accounts need the same peer': [
      [download('album 1', 'a'), download('album 2', 'a', { account: 'guest' })],
      'source-busy run',
      { '': 2, guest: 1 }
    ],
    "does not interrupt one account's running folder download to serve another account": [
      [download('album 1', 'a', running), download('album 2', 'a', { account: 'guest' })],
      'run source-busy',
      { '': 2 }
    ],
    "interrupts another account's download for a download that an administrator moved to the front of the queue":
      [
        [
          download('album 1', 'a', { isFirst: true }),
          download('album 2', 'a', { ...running, account: 'guest' })
        ],
        'run source-busy',
        { '': 2, guest: 1 }
      ],
    "starts subscription updates, replica downloads and urgent downloads even if ordinary downloads occupy all of the peer's slots":
      [
        [
          download('album', 'a'),
          ...many('film', 'a', 4),
          ...(['follow', 'replica', 'urgent'] as const).map(kind => download(kind, 'a', { kind }))
        ],
        'run run run run run run run run'
      ],
    "does not give a restarting download's slot at its source peer to the next download": [
      [download('album 1', 'a', { status: 'restarting' }), download('album 2', 'a')],
      'source-busy'
    ],
    'lets a queued folder download fetch its file list while its source peer is still busy': [
      [download('album 1', 'a'), download('album 2', 'a', { isListed: false })],
      'run search'
    ],
    'delays a download that exceeds the unreserved disk space, but starts a later, smaller download that fits':
      [
        [
          download('1', 'a', { ...running, ...claim(20, true) }),
          ...many('film', 'b', 3, claim(20)),
          download('5', 'b', claim(5))
        ],
        'run run run disk run'
      ],
    'releases the disk reservation of a download without a source': [
      [download('1', '', { ...running, ...claim(60, true) }), download('2', 'a', claim(60))],
      'search run'
    ],
    "delays a download only if its destination is inside a running download's destination, rather than beside it":
      [
        [
          download('album 1', 'a', { path: join('/music', 'larks', 'meadow') }),
          download('album 2', 'b', { ...running, path: join('/music', 'larks') }),
          download('album 3', 'c', { path: join('/music', 'larks 2') })
        ],
        'same-path run run'
      ],
    'lets a download use the destination of another download that has no source peer': [
      [download('1', '', { ...running, path: '/a' }), download('2', 'a', { path: '/a' })],
      'search run'
    ]
  }
  for (const [title, [downloads, expected, servedAt]] of Object.entries(cases))
    it(title, () => assert.equal(outcomes(downloads, servedAt).join(' '), expected))

  it('gives the last of sixteen download slots to a download from an idle peer rather than from a busy peer', () => {
    const busy = [...many('a', 'a', 3, running), ...[...'bcd'].flatMap(peer => many(peer, peer, 4, running))]
    assert.deepEqual(outcomes([...busy, download('a', 'a'), download('e', 'e')]).slice(-2), ['limit', 'run'])
  })

  it('reassigns a source-search slot to a download from a second offline peer when downloads from one offline peer occupy every slot', () => {
    const searching = many('song', '', 8, { group: 'a', status: 'searching', startedAt: 90_000 })
    const decided = outcomes([
      ...searching,
      download('song', '', { group: 'a' }),
      download('note', '', { group: 'b' })
    ])
    assert.deepEqual(decided.slice(-3), ['no-source', 'no-source', 'search'])
  })

  it("ends one download's search for source peers after its time slice if another download is waiting to search", () => {
    const at = (startedAt: number) => [
      ...many('song', '', 8, { group: 'a', status: 'searching', startedAt }),
      download('next', '', { group: 'a' })
    ]
    assert.deepEqual([outcomes(at(80_000)).at(-1), outcomes(at(60_000)).at(-1)], ['no-source', 'search'])
  })

  it('keeps its invariants through a long random simulation, and finishes every download @slow @long', async () => {
    const seen = new Set<string>()
    const run = (seed: number): void => {
      const simulation = new DownloadSimulation(seededRandom(seed))
      const bulkAt = new Map<string, number>()
      const step = (): void => {
        const [situation, decided] = simulation.decide()
        assertRules(situation, decided)
        for (const decision of decided.decisions.values())
          seen.add('reason' in decision ? `${decision.action} ${decision.reason}` : 'run')
        const { now } = simulation
        for (const { download, peer, permit, isBehindReader } of simulation.advance()) {
          if (permit.isPrompt || download.kind === 'urgent') continue
          assert.ok(
            download.turns.includes(peer) || decided.hasFreeSlot(peer, download.kind),
            'a bulk request needs a turn'
          )
          if (isBehindReader) seen.add('bulk beside a reader')
          if (isBehindReader) assert.ok(now - (bulkAt.get(peer) ?? -Infinity) >= 20_000, 'readers come first')
          bulkAt.set(peer, now)
        }
        for (const free of simulation.freeBytes.values()) assert.ok(free >= 0, 'the reserve is untouched')
      }
      for (let i = 0; i < 3_000; i++) {
        if (simulation.disturb()) bulkAt.clear()
        step()
      }
      for (const { blocks } of simulation.downloads)
        for (const { holders } of blocks) simulation.online.add(holders[0] as string)
      for (const disk of simulation.freeBytes.keys()) simulation.free(disk, 10_000)
      for (let i = 0; i < 20_000 && simulation.downloads.length > 0; i++) step()
      assert.deepEqual(simulation.downloads, [])
      assert.ok(simulation.finished > 100, `${simulation.finished} downloads`)
    }
    // The example reaches every decision, which a random seed may not.
    await fc.assert(fc.property(fc.noShrink(fc.nat()), run), { numRuns: 2, examples: [[1]] })
    const waits = ['disk', 'limit', 'no-source', 'same-path', 'source-busy'].map(reason => `wait ${reason}`)
    assert.deepEqual([...seen].sort(), [
      'bulk beside a reader',
      'run',
      'search no-source',
      'search source-busy',
      ...waits
    ])
  })
})

function assertRules({ downloads, freeBytes }: SchedulerInput, { decisions }: Schedule): void {
  const decided = downloads.flatMap(snapshot =>
    snapshot.status === 'ending' ? [] : { ...snapshot, decision: decisions.get(snapshot.id)! }
  )
  assert.equal(decisions.size, decided.length)
  const runs = decided.filter(({ decision }) => decision.action === 'run')
  // A download that the scheduler halts holds its slot, path, space and turns until its run has ended.
  const holding = decided.filter(each => runs.includes(each) || (each.status === 'running' && each.hasSource))
  const urgent = Math.min(8, holding.filter(({ kind }) => kind === 'urgent').length)
  const counted = holding.filter(({ kind }) => kind !== 'replica').length - urgent
  const holders = (peer: string, kind: string) =>
    runs.filter(each => each.kind === kind && 'turns' in each.decision && each.decision.turns.includes(peer))
  const ending = downloads.filter(({ status }) => status === 'ending')
  const overlaps = ({ id, path, status, hasSource }: DownloadSnapshot) =>
    [...holding, ...(status === 'running' && hasSource ? [] : ending)].some(
      other =>
        other.id !== id &&
        path &&
        other.path &&
        [
          [path, other.path],
          [other.path, path]
        ].some(([a, b]) => `${a}${sep}`.startsWith(`${b}${sep}`))
    )
  const promised = (some: DownloadSnapshot[], id: number) =>
    some.reduce((sum, { disk }) => sum + (disk?.id === id ? disk.bytes : 0), 0)

  assert.ok(counted <= 16, `${counted} run`)
  assert.ok(decided.filter(({ decision }) => decision.action === 'search').length <= 8)
  for (const [id, free] of freeBytes) assert.ok(promised(runs, id) <= free, 'the disk is promised once')
  const closing = holding.flatMap(({ decision, turns }) =>
    decision.action === 'wait' && decision.reason === 'disk' ? turns : []
  )
  for (const peer of new Set(downloads.flatMap(({ sources }) => sources))) {
    assert.ok(
      holders(peer, 'folder').length <= 1 && holders(peer, 'file').length <= 4,
      `${peer} serves too many`
    )
    const [served] = holders(peer, 'folder')
    const first = decided.find(
      ({ kind, account, sources, decision }) =>
        kind === 'folder' &&
        account === (served?.account ?? account) &&
        sources.includes(peer) &&
        (decision.action === 'run' || decision.reason === 'source-busy')
    )
    if (!closing.includes(peer))
      assert.equal(served, first, `${peer} serves an account's first folder that can use it`)
  }
  for (const each of decided) {
    const { id, kind, decision, sources, hasSource, disk } = each
    if (decision.action !== 'wait')
      assert.ok(decision.action === 'search' || !overlaps(each), `${id} shares a path`)
    if (decision.action === 'run') continue
    const isJustified = {
      'source-busy': () =>
        kind === 'urgent'
          ? urgent === 8
          : sources.every(
              peer =>
                closing.includes(peer) ||
                holders(peer, kind).length + (kind === 'file' ? holders(peer, 'urgent').length : 0) >=
                  (kind === 'folder' ? 1 : 4)
            ),
      'no-source': () => !hasSource,
      'same-path': () => overlaps(each),
      disk: () =>
        disk !== undefined &&
        disk.bytes +
          promised(
            holding.filter(other => other !== each),
            disk.id
          ) >
          freeBytes.get(disk.id)!,
      limit: () => (kind === 'replica' ? holding.some(other => other.kind === 'replica') : counted === 16)
    }
    assert.ok(isJustified[decision.reason](), `${id} waits for ${decision.reason} without cause`)
  }
}
