import assert from 'node:assert/strict'
import { anAnswer, PEER } from '../../support/api-samples.ts'
import { type CliNode, startCliNode } from '../../support/cli-node.ts'
import type { FakeNode } from '../../support/fake-node.ts'

describe('value and aggregate commands', () => {
  let cli: CliNode
  let node: FakeNode

  beforeEach(async () => {
    cli = await startCliNode()
    node = cli.node
  })

  afterEach(() => cli[Symbol.asyncDispose]())

  const command: CliNode['command'] = (...args) => cli.command(...args)

  it('`value add` parses negative numbers as values, regardless of flag position', async () => {
    for (const line of [
      'value add 12 -3.5 -.5 --as t --json',
      'value add --as t --json 12 -3.5 -.5',
      'value add --json -- 12 -3.5 -.5 --as t'.replace(' --as t', '')
    ]) {
      node.namedValues = []
      const { code, objects } = await command(line)
      assert.equal(code, 0)
      const name = line.includes('--as') ? 't' : 'value'
      assert.deepEqual(objects(), [{ values: ['12', '-3.5', '-.5'].map(value => ({ name, value })) }])
    }
  })

  it('`value add` rejects a non-numeric value, a missing value and an unknown flag', async () => {
    const { code, errors } = await command('value add 1 abc --json')
    assert.equal(code, 2)
    assert.deepEqual(errors(), [
      { type: 'error', code: 'bad-input', field: 'values', message: '"abc" is not a number' }
    ])
    assert.equal((await command('value add')).code, 2)
    assert.equal((await command('value add -x')).code, 2)
  })

  it('`value ls` lists all values, or only the values named by --as', async () => {
    assert.match((await command('value ls')).err, /no values; add some with/)
    await command('value add 1')
    await command('value add 2 --as b')
    assert.deepEqual((await command('value ls --json')).objects(), [
      {
        values: [
          { name: 'value', value: '1' },
          { name: 'b', value: '2' }
        ]
      }
    ])
    assert.deepEqual((await command('value ls --as b --json')).objects()[0].values.length, 1)
    assert.match((await command('value')).out, /^NAME +VALUE\nvalue +1\nb +2\n$/)
  })

  it('`value rm` removes the given values, and removes all values only with an explicit --all', async () => {
    await command('value add 1 -2')
    assert.deepEqual((await command('value rm -2 --json')).objects(), [
      { values: [{ name: 'value', value: '-2' }] }
    ])
    assert.deepEqual((await command('value rm --all --json')).objects(), [
      { values: [{ name: 'value', value: '1' }] }
    ])
    assert.deepEqual(node.calls.at(-1), ['removeValues', 'all'])
    await command('value add 7 8')
    assert.match((await command('value rm --all')).err, /^removed 2 values$/m)
    assert.equal((await command('value rm')).code, 2)
    assert.equal((await command('value rm 1 --all')).code, 2)
  })

  for (const op of ['sum', 'count', 'mean', 'min', 'max']) {
    it(`"${op}" requests its aggregate from the node, and passes on the value name if the user gives one`, async () => {
      const { code, objects } = await command(`${op} --json`)
      assert.equal(code, 0)
      assert.deepEqual(objects(), [anAnswer({ op: op as 'sum' })])
      await command(`${op} heat --timeout 1m`)
      assert.deepEqual(node.calls, [
        ['aggregate', { op }],
        ['aggregate', { op, name: 'heat', timeoutMs: 60_000 }]
      ])
    })
  }

  it('`sum` prints only the number on stdout, and the statistics on stderr', async () => {
    const { out, err } = await command('sum')
    assert.equal(out, '8.5\n')
    assert.equal(err, '3 nodes in 20 ms\n')
  })

  it('`sum` prints a separate total for each value name that it is given', async () => {
    assert.equal((await command('sum a b')).out, 'a  8.5\nb  8.5\n')
    assert.deepEqual(
      (await command('sum a b --json')).objects().map(({ name }) => name),
      ['a', 'b']
    )
  })

  it('`sum` exits with 9 and lists the neighbour connections that failed if the result is incomplete', async () => {
    const { code, out, err } = await command('sum broken')
    assert.equal(code, 9)
    assert.equal(out, '8.5\n')
    assert.match(err, /incomplete: 1 link failed\n {2}gone: 12D3\w+, asked by 12D3/)
    const asJson = await command('sum broken --json')
    assert.deepEqual([asJson.code, asJson.objects()[0].missing], [9, [PEER]])
  })

  it('`sum --audit` lists the value count and sum of each peer', async () => {
    const { out } = await command('sum --audit')
    assert.match(out, new RegExp(`^8.5\nPEER ID +VALUES +SUM\n${PEER} +2 +8.5\n$`))
  })

  const wrong: [line: string, field: string][] = [
    ['sum --timeout soon', 'timeout'],
    ['sum --timeout 3m', 'timeout'],
    ['start --aggregate perhaps', 'aggregate']
  ]
  for (const [line, field] of wrong) {
    it(`${line} exits with 2 and reports the invalid field`, async () => {
      const { code, errors } = await command(`${line} --json`)
      assert.equal(code, 2)
      assert.equal(errors()[0].field, field)
    })
  }
})
