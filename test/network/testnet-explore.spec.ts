import assert from 'node:assert/strict'
import { execFile } from 'node:child_process'
import { mkdtempDisposable, writeFile } from 'node:fs/promises'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { promisify } from 'node:util'
import { explore, type Scenario, type Step, Testnet } from '../../src/testnet/index.ts'
import { everyday, verified } from './everyday-scenario.ts'

type ExploreError = Error & { seed: number; history: Step[] }

const never = (): Promise<never> => new Promise(() => {})
const ONLY_OWN_STEPS = Object.fromEntries(
  'share edit download stop kill pause revive cut partition heal sleep'.split(' ').map(name => [name, 0])
)

async function failureOf(exploring: Promise<void>): Promise<ExploreError> {
  return await exploring.then(
    () => assert.fail('explore found nothing'),
    error => error
  )
}

describe('Six nodes in random histories', () => {
  it('find files, finish downloads, update their copies and give no strikes @long', async () => {
    await explore(everyday, { seeds: [1, 2], length: 15, maxShrinkRuns: 0 })

    assert.ok(Object.values(verified).every(count => count > 0))
  })
})

describe('explore', () => {
  const network = { nodes: 1 }

  it('shrinks a failure that is thrown at once, whatever the depth of the stack', async () => {
    const fail = (): never => {
      throw new Error('oops')
    }
    const scenarios = [{ setUp: fail, check() {} }, { check: fail }, { check: () => [1].forEach(fail) }]

    for (const scenario of scenarios) {
      const weights = { ...ONLY_OWN_STEPS, sleep: 1 }
      // Awaiting the call directly puts this function into the stack of the first run.
      const run = async () => await explore({ network, weights, ...scenario }, { seeds: [1], length: 2 })
      await assert.rejects(run, { history: [] })
    }
  })

  it('allows a sleep that is longer than `within`', async () => {
    let checks = 0
    await explore(
      { network, within: 30_000, check: () => ++checks },
      { seeds: [1], history: [['sleep', 45_000]] }
    )
    assert.equal(checks, 1)
  })

  it('skips steps that do not apply, and ends all faults before the check', async () => {
    const history: Step[] = [
      ['share', 0, 'a', 100],
      ['edit', 'a', 200],
      ['download', 1, 'a'],
      ['mark'],
      ['partition', [0]],
      ['cut', [1], 'both'],
      ['crash', 0],
      ['pause', 2],
      ...[0, 2].flatMap((index): Step[] => [
        ['share', index, 'b', 100],
        ['download', index, 'a'],
        ['stop', index],
        ['pause', index]
      ]),
      ['edit', 'a', 300],
      ['download', 1, 'missing'],
      ['partition', [1]],
      ['heal']
    ]
    const fault = new AbortController()
    const scenario: Scenario = {
      network: { nodes: 3 },
      steps: {
        crash: { run: ({ net }, index: number) => net.node(index).kill() },
        mark: { run: ({ faults }) => faults.defer(() => fault.abort()) }
      },
      async check({ net, files, downloads }) {
        assert.ok(fault.signal.aborted)
        assert.deepEqual([files.map(({ size }) => size), downloads.map(({ node }) => node)], [[200], [1]])
        for (const node of net.nodes) assert.equal((await node.peers()).length, 2)
        await net.known(files[0]!.cid)
      }
    }

    await explore(scenario, { seeds: [1], history })
  })

  const stuckAtStop = { libp2p: { services: { stuck: () => ({ start() {}, stop: never }) } } }
  const stuckAtStart = { libp2p: { services: { stuck: () => ({ start: never, stop() {} }) } } }
  const hangs: Array<[stage: string, Partial<Scenario>]> = [
    ['the network did not start (seed 1)', { network: { nodes: 1, node: stuckAtStart } }],
    ['the set-up', { setUp: never }],
    ['the step ["mine"]', { steps: { mine: { run: never } } }],
    ['the check', { check: never }],
    ['the disposal', { network: { nodes: 1, node: stuckAtStop } }]
  ]
  for (const [stage, more] of hangs)
    it(`reports a hang: ${stage}`, async () => {
      const scenario = { network, within: 2_000, steps: { mine: { run() {} } }, check() {}, ...more }
      const { message } = await failureOf(explore(scenario, { seeds: [1], history: [['mine']] }))

      assert.ok(message.includes(`${stage}: it did not finish within 2000 ms`), message)
    })

  it('does not shrink to a history that fails another assertion', async () => {
    const scenario: Scenario<{ count: number }> = {
      network,
      setUp: () => ({ count: 0 }),
      steps: { count: { run: ({ state }) => state.count++ } },
      weights: ONLY_OWN_STEPS,
      check({ state }) {
        assert.ok(state.count < 3, `${state.count} steps`)
        assert.fail('too few steps')
      }
    }
    const { seed, history, cause } = await failureOf(explore(scenario, { seeds: ['7'], length: 8 }))

    assert.deepEqual([seed, history.length, (cause as Error).message], [7, 3, '3 steps'])
  })

  it('ends when a hook stops all networks', async () => {
    const checking = Promise.withResolvers<void>()
    const check = (): Promise<never> => {
      checking.resolve()
      return never()
    }
    const exploring = failureOf(explore({ network, check }, { seeds: [1, 2], length: 0 }))

    await checking.promise
    await Testnet.stopAll()
    assert.equal((await exploring).message, 'the exploration has been stopped')
  })

  it('shrinks a bug in the product, and prints a test that fails only with that bug @long', async () => {
    await using folder = await mkdtempDisposable(join(tmpdir(), 'p2pnode-explore-'))
    const run = async (test: string, flags: string[]): Promise<string> => {
      const path = join(folder.path, 'test.mjs')
      await writeFile(path, `${PREAMBLE}\n${test}`)
      const args = ['--conditions=p2pnode-source', ...flags, path]
      return (await promisify(execFile)(process.execPath, args, { timeout: 100_000 })).stdout
    }
    const withBug = ['--import', `data:text/javascript,${encodeURIComponent(PLANT_BUG)}`]

    const report = await run("it('explores', () => explore(catalogs, { seeds: [2], length: 12 }))", withBug)
    const [, stepCount, printed = ''] = /Shrunk from 12 steps to (\d+).*\n\n([\s\S]*)/.exec(report) ?? []
    assert.ok(Number(stepCount) <= 5, report)

    assert.match(await run(printed, withBug), /^seed \d+ failed in the check: expected node \d to have/)
    assert.equal(await run(printed, []), 'passed\n')
  }).timeout(180_000)
})

const PREAMBLE = `
  import { explore } from '${import.meta.resolve('../../src/testnet/index.ts')}'

  const it = (title, test) => test().then(() => console.log('passed'), error => console.log(error.message))
  const catalogs = {
    network: { nodes: 2 },
    setUp: async ({ net }) => void (await net.known((await net.shareFile(0, 'first.txt')).cid)),
    async check({ net, files }) {
      for (const { cid } of files) await net.known(cid, { within: 10_000 })
    }
  }`

/** A restarted node numbers its catalog heads from midnight again, so its peers ignore them. */
const PLANT_BUG = `
  import { registerHooks } from 'node:module'

  registerHooks({
    load(url, context, next) {
      const loaded = next(url, context)
      if (!url.endsWith('/catalog/own-catalog.ts')) return loaded

      const source = String(loaded.source)
        .replace('this.#seq = init.lastSeq', 'this.#seq = 0')
        .replace('Math.max(this.#seq + 1, Math.floor(now))', '(this.#seq || now - (now % 864e5)) + 1')
      return { ...loaded, source }
    }
  })`
