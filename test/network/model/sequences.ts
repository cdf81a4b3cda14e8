/**
 * Runs random sequences of steps on real nodes, and checks that every reported success is real and that
 * nothing is lost or exposed. `P2PNODE_FUZZ_SEED` repeats a run, and `NODE_DEBUG=model` prints its steps.
 */

import assert from 'node:assert/strict'
import { debuglog } from 'node:util'
import * as fc from 'fast-check'
import { SAVES } from '../../support/saves.ts'
import { smallDiskSkipReason } from '../torture-disk.ts'
import { AccessSteps, AUDIENCES } from './access-steps.ts'
import { ExposureSteps, USES } from './exposure-steps.ts'
import { FaultSteps, fileModeSkipReason, REBUILDABLE, RECORDS } from './fault-steps.ts'
import { FEED_FOLDERS, FEED_PATHS, FEEDS, FollowSteps } from './follow-steps.ts'
import { CONTRIBUTORS, GroupFolderSteps, KINDS } from './group-folder-steps.ts'
import { GROUP_MISHAPS, LaptopSteps, MISHAPS } from './laptop-steps.ts'
import { AUTHOR_CHANGES, COLLECTING, PlacementSteps } from './placement-steps.ts'
import { MOMENTS, SaveSteps, UPDATES } from './save-steps.ts'
import { FILE, FOLDERS, Model, Steps } from './steps.ts'
import { contents, paths, trees } from './trees.ts'
import { AUTHOR, HOLDERS, RECEIVER, World } from './world.ts'

type AllSteps = Omit<
  Steps &
    AccessSteps &
    ExposureSteps &
    FollowSteps &
    FaultSteps &
    GroupFolderSteps &
    SaveSteps &
    LaptopSteps &
    PlacementSteps,
  'assertNothingLost' | 'assertNothingExposed' | 'restore'
>
type Name = keyof AllSteps
type Arbitraries<Values> = { [I in keyof Values]: fc.Arbitrary<Values[I]> }
interface Run {
  steps: Steps
  access: AccessSteps
  exposure: ExposureSteps
  follows: FollowSteps
  faults: FaultSteps
  folders: GroupFolderSteps
  saves: SaveSteps
  laptop: LaptopSteps
  placements: PlacementSteps
  counts: Map<string, number>
}

const debug = debuglog('model')
const item = fc.constantFrom(FILE, ...FOLDERS)
const audience = fc.constantFrom(...AUDIENCES)
const holder = fc.constantFrom(...HOLDERS)
const node = fc.constantFrom(AUTHOR, ...HOLDERS, RECEIVER)
const party = fc.constantFrom(AUTHOR, ...HOLDERS)
const feed = fc.constantFrom(...FEEDS)
const fetchMethod = fc.constantFrom('get', 'follow')
const use = fc.constantFrom(...USES)
const changes = fc.array(
  fc.record({
    verb: fc.constantFrom('write', 'rename', 'delete'),
    which: fc.nat(99),
    path: fc.constantFrom(...FEED_PATHS),
    content: contents
  }),
  { minLength: 1, maxLength: 4 }
)

function command<N extends Name>(name: N, ...values: Arbitraries<Parameters<AllSteps[N]>>) {
  const arbitrary = fc.tuple(...(values as fc.Arbitrary<unknown>[])).map(
    (args): fc.AsyncCommand<Model, Run> => ({
      check: ({ puts }) => puts.size > 0 || (name !== 'drop' && name !== 'corrupt'),
      async run(
        _model,
        { steps, access, exposure, follows, faults, folders, saves, laptop, placements, counts }
      ) {
        debug('%s %j', name, args)
        const owner = [steps, access, exposure, follows, faults, folders, saves, laptop, placements].find(
          each => name in each
        )!
        await Reflect.apply(Reflect.get(owner, name) as () => Promise<void>, owner, args)
        steps.assertNothingLost()
        await access.assertNothingExposed()
        counts.set(name, (counts.get(name) ?? 0) + 1)
      },
      toString: () => `${name}(${JSON.stringify(args).slice(1, -1)})`
    })
  )
  return { name, arbitrary }
}

const COMMANDS = [
  command('share', item),
  command('send', item),
  command('get', item),
  command('put', item, fc.boolean()),
  command('edit', item, paths, contents),
  // `corrupt` needs a replica, and `drop` may remove the last one.
  command('corrupt', fc.nat(99), holder, fc.constantFrom('rot', 'delete', 'bookkeeping')),
  command('drop', fc.nat(99), fc.option(holder, { freq: 2 })),
  command('interrupt', fc.constantFrom('get', 'send', 'put'), item, node, fc.nat(400)),
  command('restart', node, fc.constantFrom('kill', 'stop')),
  command('leave'),
  command(
    'collectProjects',
    fc.array(fc.record({ student: party, edits: fc.boolean(), verb: fc.constantFrom(...COLLECTING) }), {
      minLength: 4,
      maxLength: 8
    })
  ),
  command(
    'adoptDirectory',
    party,
    fc.boolean(),
    fc.array(fc.constantFrom(...AUTHOR_CHANGES), { minLength: 1, maxLength: 4 })
  ),
  command('restrict', audience),
  command('regrant', fc.nat(99), audience),
  command('block', fc.option(fc.nat(99), { freq: 2 }))
]
const FOLLOW_COMMANDS = [
  command('publish', feed, changes),
  command('editCopy', feed, fc.nat(99), fc.constantFrom('nothing', 'write', 'delete')),
  command(
    'interruptUpdate',
    feed,
    changes,
    fc.constantFrom(AUTHOR, ...HOLDERS),
    fc.constantFrom('kill', 'stop'),
    fc.nat(400)
  ),
  command('catchUp', changes)
]
const kind = fc.constantFrom(...KINDS)
const contributor = fc.constantFrom(...CONTRIBUTORS)
const GROUP_COMMANDS = [
  command('expel', feed),
  command('restoreBackup', fetchMethod, use),
  command(
    'contribute',
    kind,
    contributor,
    fc.integer({ min: 100, max: 600_000 }),
    fc.constantFrom(null, 'kill', 'stop'),
    fc.boolean()
  ),
  command('leaveFolder', kind, contributor)
]
const locked = fc.constantFrom('file', 'folder')
const twice = fc.tuple(changes, changes)
const DAY_MS = 86_400_000
const FAULT_COMMANDS = [
  command(
    'saveDuringUpdate',
    feed,
    fc.constantFrom(...UPDATES),
    fc.constantFrom(...MOMENTS),
    fc.constantFrom(...SAVES)
  ),
  command('renameFolder', feed, fc.nat(99), fc.constantFrom(...FEED_FOLDERS)),
  command('busyFile', feed),
  command('lockOriginal', feed, locked),
  command('lockCopy', feed, holder, locked),
  command('namesake', feed, holder, changes),
  command('loseRecords', feed, fc.constant(AUTHOR), fc.constantFrom(...RECORDS), changes),
  command('loseRecords', feed, holder, fc.constant('placed.db'), changes),
  command(
    'restoreRecords',
    feed,
    fc.constant(AUTHOR),
    fc.constantFrom('files.db', 'published.db', 'version-seq.json', 'everything'),
    twice,
    fc.constantFrom(0, DAY_MS)
  ),
  command('restoreRecords', feed, holder, fc.constantFrom('placed.db', 'everything'), twice, fc.constant(0)),
  command('deleteDatabase', feed, party, fc.constantFrom(...REBUILDABLE), changes),
  command('shareAbove', fetchMethod, use),
  command('restoreInPlace', fetchMethod, use),
  command('confirmEarly', use),
  command('loseFile', node, fc.nat(999), fc.constantFrom('delete', 'truncate')),
  command('loseFile', fc.constant(RECEIVER), fc.nat(999), fc.constantFrom('delete', 'truncate')),
  command('fullDisk', feed, party, changes),
  command('clockJump', feed, party, fc.constantFrom(DAY_MS, -DAY_MS, 600_000, -600_000), twice)
]
/** This command needs a group and shiftable clocks. */
const WITHDRAWAL = command('withdraw', holder, fc.constantFrom('kill', 'stop'), fc.constantFrom(0, 31))
const MISHAP_COMMANDS = [MISHAPS, GROUP_MISHAPS].map(kinds =>
  command('mishap', fc.constantFrom(...kinds), fc.option(holder, { freq: 3 }), fc.boolean())
)

/** Returns the steps that cannot run on this machine, each with the reason. */
export async function unavailableSteps(): Promise<Map<string, string>> {
  const reasons = {
    fullDisk: await smallDiskSkipReason(),
    lockOriginal: fileModeSkipReason(),
    lockCopy: fileModeSkipReason()
  }
  return new Map(Object.entries(reasons).flatMap(([name, why]) => (why === undefined ? [] : [[name, why]])))
}

export const STEP_NAMES: ReadonlySet<Name> = new Set(
  [...COMMANDS, ...GROUP_COMMANDS, ...FOLLOW_COMMANDS, ...FAULT_COMMANDS, ...MISHAP_COMMANDS, WITHDRAWAL].map(
    ({ name }) => name
  )
)

interface RunOptions {
  /** Adds folder renames, and the slower steps in which files, records, disks and clocks fail. */
  withFaults?: boolean
  /** Whether all nodes except the observer are in one group. */
  isGroup?: boolean
  /** Leaves out the steps that do not concern follows. */
  onlyFollows?: boolean
  /** Restricts the sequence to these steps. */
  only?: Name[]
  /** The number of times each step has run, by name. */
  counts?: Map<string, number>
}

/**
 * Runs one sequence. It is not shrunk: timing makes replays unreliable.
 *
 * @param maxCommands - `each`: every kind of step once, in a fixed order
 */
export async function runSequence(
  seed: number,
  maxCommands: number | 'each',
  { isGroup = false, onlyFollows = false, withFaults = false, only, counts = new Map() }: RunOptions = {}
) {
  const unavailable = withFaults ? await unavailableSteps() : new Map()
  const kinds = [
    ...(onlyFollows ? [] : COMMANDS),
    ...FOLLOW_COMMANDS,
    ...(isGroup ? GROUP_COMMANDS : []),
    ...(isGroup && withFaults ? [WITHDRAWAL] : []),
    ...(withFaults ? [...FAULT_COMMANDS, ...MISHAP_COMMANDS.slice(0, isGroup ? 2 : 1)] : [])
  ].flatMap(({ name, arbitrary }) =>
    unavailable.has(name) || only?.includes(name) === false ? [] : [arbitrary]
  )
  const sequences: fc.Arbitrary<Iterable<fc.AsyncCommand<Model, Run>>> =
    maxCommands === 'each'
      ? fc.tuple(...kinds)
      : fc.commands(kinds, { maxCommands, size: 'max' }).filter(all => [...all].length > maxCommands / 2)
  const property = fc.property(fc.tuple(trees, trees), sequences, async (initial, commands) => {
    await using world = await World.start({
      isGroup,
      hasClocks: withFaults,
      hasDisks: withFaults && !unavailable.has('fullDisk')
    })
    const model = new Model()
    const steps = new Steps(model, world)
    for (const [i, name] of [...FOLDERS, FILE].entries()) {
      await steps.edit(name, 'readme', { seed: 9, size: 50 })
      for (const [path, content] of initial[i] ?? []) await steps.edit(name, path, content)
    }
    const access = new AccessSteps(model, world)
    for (const to of ['friend', 'observer'] as const) await access.restrict(to)
    await access.assertNothingExposed()
    await steps.put(FOLDERS[0]!, false)
    const exposure = new ExposureSteps(model, world)
    const follows = new FollowSteps(model, world)
    const faults = new FaultSteps(model, world, follows)
    const folders = new GroupFolderSteps(model, world)
    const saves = new SaveSteps(follows)
    const laptop = new LaptopSteps(world)
    const placements = new PlacementSteps(world)
    const addToBoth = async (member: number): Promise<void> => {
      for (const kind of isGroup ? KINDS : []) await folders.contribute(kind, member, 1_000, null, false)
    }
    await addToBoth(RECEIVER)
    await follows.editCopy('public', 0, 'write')
    await fc.asyncModelRun(
      () => ({
        model,
        real: { steps, access, exposure, follows, faults, folders, saves, laptop, placements, counts }
      }),
      commands
    )
    await addToBoth(HOLDERS[0]!)
    await follows.publish('public', [
      { verb: 'rename', which: 0, path: 'b.txt', content: { seed: 0, size: 0 } }
    ])
    steps.assertNothingLost()
    if (!isGroup) assert.notEqual(world.observer.gossip, '', 'the observer hears gossip')
    await steps.restore()
  })
  await fc.assert(property, {
    seed,
    numRuns: 1,
    endOnFailure: true,
    plugins: [fc.unbiased()]
  })
  return counts
}
