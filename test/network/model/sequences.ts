/**
 * Random sequences of steps on real nodes: success is true, and nothing is lost or exposed. `P2PNODE_FUZZ_SEED` repeats a run.
 */
import assert from 'node:assert/strict'
import fc from 'fast-check'
import { AccessSteps, AUDIENCES } from './access-steps.ts'
import { FILE, FOLDERS, Model, Steps } from './steps.ts'
import { contents, paths, trees } from './trees.ts'
import { AUTHOR, HOLDERS, RECEIVER, World } from './world.ts'

type AllSteps = Omit<Steps & AccessSteps, 'assertNothingLost' | 'assertNothingExposed' | 'restore'>
type Name = keyof AllSteps
type Arbitraries<Values> = { [I in keyof Values]: fc.Arbitrary<Values[I]> }
interface Run {
  steps: Steps
  access: AccessSteps
  counts: Map<string, number>
}

const item = fc.constantFrom(FILE, ...FOLDERS)
const audience = fc.constantFrom(...AUDIENCES)
const holder = fc.constantFrom(...HOLDERS)
const node = fc.constantFrom(AUTHOR, ...HOLDERS, RECEIVER)

function command<N extends Name>(name: N, ...values: Arbitraries<Parameters<AllSteps[N]>>) {
  return fc.tuple(...(values as fc.Arbitrary<unknown>[])).map(
    (args): fc.AsyncCommand<Model, Run> => ({
      check: ({ puts }) => puts.size > 0 || (name !== 'drop' && name !== 'corrupt'),
      async run(_model, { steps, access, counts }) {
        const owner = name in steps ? steps : access
        await Reflect.apply(Reflect.get(owner, name) as () => Promise<void>, owner, args)
        steps.assertNothingLost()
        await access.assertNothingExposed()
        counts.set(name, (counts.get(name) ?? 0) + 1)
      },
      toString: () => `${name}(${JSON.stringify(args).slice(1, -1)})`
    })
  )
}

const COMMANDS = [
  command('share', item),
  command('send', item),
  command('get', item),
  command('put', item, fc.boolean()),
  command('drop', fc.nat(99), fc.option(holder, { freq: 2 })),
  command('edit', item, paths, contents),
  command('corrupt', fc.nat(99), holder, fc.constantFrom('rot', 'delete', 'bookkeeping')),
  command('interrupt', fc.constantFrom('get', 'send', 'put'), item, node, fc.nat(400)),
  command('restart', node, fc.constantFrom('kill', 'stop')),
  command('leave'),
  command('restrict', audience),
  command('regrant', fc.nat(99), audience),
  command('block', fc.option(fc.nat(99), { freq: 2 }))
]

/** Runs one sequence. It is not shrunk: timing makes replays unreliable. @param counts - of the steps that ran, by name */
export async function runSequence(seed: number, maxCommands: number, counts = new Map<string, number>()) {
  const sequences = fc
    .commands(COMMANDS, { maxCommands, size: 'max' })
    .filter(all => [...all].length > maxCommands / 2)
  const property = fc.asyncProperty(fc.tuple(trees, trees), sequences, async (initial, commands) => {
    await using world = await World.start()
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
    await fc.asyncModelRun(() => ({ model, real: { steps, access, counts } }), commands)
    assert.notEqual(world.observer.gossip, '', 'the observer hears gossip')
    await steps.restore()
  })
  await fc.assert(property, {
    seed,
    numRuns: 1,
    endOnFailure: true,
    unbiased: true,
    includeErrorInReport: true
  })
  return counts
}
