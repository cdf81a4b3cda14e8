import assert from 'node:assert/strict'
import { mkdtemp, mkdtempDisposable, readFile, rm, writeFile } from 'node:fs/promises'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { run } from '../../../src/cli/main.ts'
import { aProcessContext } from '../../support/cli-context.ts'

async function command(line: string) {
  const proc = aProcessContext()
  const code = await run(line.split(' '), proc)
  return { code, ...proc.printed }
}

describe('p2pnode simulate', () => {
  it('needs no node, and prints one object with --json', async () => {
    const { code, out } = await command('simulate --nodes 50 --seed 3 --queries 2 --json')
    assert.equal(code, 0)
    const report = JSON.parse(out)
    assert.equal(report.nodes, 50)
    assert.equal(report.seed, 3)
    assert.deepEqual(
      report.strategies.map(({ strategy }: { strategy: string }) => strategy),
      ['auto']
    )
    const [singleton] = report.strategies[0].classes
    assert.equal(singleton.class, 'singleton')
    assert.equal(singleton.queries, 2)
    for (const field of ['success', 'messages', 'bytes']) assert.equal(typeof singleton[field], 'number')
    assert.deepEqual(Object.keys(singleton.firstHitMs), ['p50', 'p99'])
  })

  it('simulates collusion between spamming nodes only if --gang is given', async () => {
    for (const [flags, gang] of [
      ['--spammers 20%', false],
      ['--spammers 20% --gang', true]
    ] as const) {
      const { out } = await command(`simulate --nodes 50 --queries 1 ${flags} --json`)
      const report = JSON.parse(out)
      assert.deepEqual([report.spammers, report.gang], [0.2, gang])
    }
  })

  it('prints a table, and writes JSON and SVG files to the --out folder', async () => {
    const folder = await mkdtemp(join(tmpdir(), 'p2pnode-simulate-'))
    try {
      const line = `simulate --nodes 60 --queries 1 --strategies auto,flood-2 --churn 1h --out ${join(folder, 'new')}`
      const { code, out } = await command(line)
      assert.equal(code, 0)
      assert.match(out, /^STRATEGY .*\nauto .*singleton/)
      assert.match(out, /\nflood-2 /)
      const report = JSON.parse(await readFile(join(folder, 'new', 'simulation.json'), 'utf8'))
      assert.equal(report.sessionMs, 3_600_000)
      assert.match(await readFile(join(folder, 'new', 'simulation.svg'), 'utf8'), /^<svg /)
    } finally {
      await rm(folder, { recursive: true })
    }
  })

  it('expands ~ in --out, rejects an empty --out, and fits the table to the terminal width @slow', async () => {
    const home = await mkdtemp(join(tmpdir(), 'p2pnode-simulate-'))
    try {
      let out = ''
      const stdout = { isTTY: true, columns: 80, write: (text: string | Uint8Array) => (out += text) }
      const proc = aProcessContext({ home, stdout })
      await run('simulate --nodes 60 --queries 2 --out ~/results'.split(' '), proc)
      for (const line of out.split('\n')) assert.ok(line.length <= 80, line)
      assert.match(out, /^STRATEGY {2}QUERIES +SUCCESS {2}MESSAGES +BYTES {2}FIRST HIT +P99 {2}FAKES\n/)
      assert.match(await readFile(join(home, 'results', 'simulation.svg'), 'utf8'), /^<svg /)
    } finally {
      await rm(home, { recursive: true })
    }
    const { code, err } = await command('simulate --nodes 60 --out=')
    assert.equal(code, 2)
    assert.match(err, /--out must be a path, got ""/)
  })

  it('draws the label of a 100 % bar below the panel title', async () => {
    const folder = await mkdtemp(join(tmpdir(), 'p2pnode-simulate-'))
    try {
      await command(`simulate --nodes 50 --queries 1 --strategies flood-2 --out ${folder}`)
      const svg = await readFile(join(folder, 'simulation.svg'), 'utf8')
      const texts = [...svg.matchAll(/<text x="[^"]+" y="([^"]+)"[^>]*>([^<]+)</g)]
      const height = (wanted: string): number => Number(texts.find(([, , text]) => text === wanted)?.[1])
      const title = height('successful queries (target found, or no hits if there is no target)')
      const numbers = [...svg.matchAll(/ y="([^"]+)" class="number">100 %</g)].map(([, y]) => Number(y))
      assert.ok(numbers.length > 0)
      for (const y of numbers) assert.ok(y >= title + 16, `${y} under ${title}`)
    } finally {
      await rm(folder, { recursive: true })
    }
  })

  it('reports download success rates and the relay load on public nodes only if --nat is given @slow @long', async () => {
    const line = 'simulate --nodes 100 --files 3 --queries 20 --churn 1h'
    assert.doesNotMatch((await command(`${line} --json`)).out, /"nat"|"fetch"/)
    const { nat, strategies } = JSON.parse((await command(`${line} --nat 80% --json`)).out)
    assert.deepEqual([nat.publicNodes, nat.guests, nat.reservations.mean], [20, 80, 12])
    assert.deepEqual([nat.guestsWithoutNeighbour, nat.guestsWithoutReservation], [0, 0])
    const { fetchable, direct, relayed, none } = strategies[0].classes[0].fetch
    assert.ok(direct > relayed && relayed > 0)
    assert.ok(Math.abs(direct + relayed - fetchable) + Math.abs(fetchable + none - 1) < 1e-9)
    const { out } = await command(`${line} --nat 80%`)
    assert.match(out, /FETCHABLE .* DIRECT +RELAYED +UNREACHABLE\nauto +20 singleton/)
    assert.match(out, /\nreservations +12 /)
  })

  const wrong: [flags: string, field: string][] = [
    ['--nodes 1', 'nodes'],
    ['--nodes many', 'nodes'],
    ['--seed -1', 'seed'],
    ['--strategies best', 'strategies'],
    ['--strategies flood-8', 'strategies'],
    ['--topology tree', 'topology'],
    ['--churn never', 'churn'],
    ['--droppers 101%', 'droppers'],
    ['--droppers 50% --spammers 50%', 'spammers'],
    ['--queries 0', 'queries'],
    ['--nat 100%', 'nat'],
    ['--nat 200%', 'nat'],
    ['--nat 80% --replicas 2', 'nat'],
    ['--nat 80% --topology ring', 'nat']
  ]
  for (const [flags, field] of wrong) {
    it(`rejects ${flags} with an error for the field ${field}`, async () => {
      const { code, err } = await command(`simulate ${flags} --json`)
      assert.equal(code, 2)
      assert.equal(JSON.parse(err).field, field)
    })
  }

  it('parses 10% and 10 as the same percentage', async () => {
    const [one, other] = await Promise.all(
      ['10%', '10'].map(part => command(`simulate --nodes 40 --queries 1 --spammers ${part} --json`))
    )
    assert.equal(JSON.parse(one?.out ?? '').spammers, 0.1)
    assert.equal(one?.out, other?.out)
  })
})

describe('p2pnode simulate --forward', () => {
  async function simulateWith(source: string | undefined, flags = '--strategies flood-3 --queries 1') {
    await using folder = await mkdtempDisposable(join(tmpdir(), 'p2pnode-forward-'))
    const file = join(folder.path, 'forward.mjs')
    if (source !== undefined) await writeFile(file, source)
    return await command(`simulate --nodes 50 --forward ${file} ${flags}`)
  }

  it('runs the default export at every node', async () => {
    const walk =
      'export default ({ neighbours }) => neighbours.filter(peer => peer.startsWith("12D3")).slice(-1)'
    const { out } = await simulateWith(walk, '--strategies flood-2 --queries 1 --json')
    const { messages } = JSON.parse(out).strategies[0].classes.at(-1)
    // Two queries and their reports, and up to three hops of receipts.
    assert.ok(messages >= 4 && messages <= 7, `${messages} messages`)
  })

  it('warns once about a function that throws, even with --json', async () => {
    const { code, err } = await simulateWith(
      'export default () => { throw new Error("oops") }',
      '--strategies flood-2 --queries 1 --json'
    )
    assert.equal(code, 0)
    assert.equal(err.match(/oops/g)?.length, 1)
  })

  for (const [name, source, flags, expected] of [
    ['a missing file', undefined, undefined, /does not exist/],
    ['a syntax error', 'export default (', undefined, /cannot load .*SyntaxError/s],
    ['a file without a default export', 'export const a = 1', undefined, /must be a function/],
    ['--replicas', '', '--replicas 2', /cannot be combined/]
  ] as const) {
    it(`refuses ${name}`, async () => {
      const { code, err } = await simulateWith(source, flags)
      assert.equal(code, 2)
      assert.match(err, expected)
    })
  }
})
