import assert from 'node:assert/strict'
import { formatDecimal } from '../../../../../src/base/decimal.ts'
import type { NamedValue } from '../../../../../src/node/api/api.ts'
import { NodeError } from '../../../../../src/node/api/errors.ts'
import { checkValueName, NamedValues } from '../../../../../src/node/features/values/named-values.ts'

class MemoryStore {
  saved: NamedValue[] = []
  isFull = false

  async load() {
    return this.saved
  }

  async save(values: readonly NamedValue[]) {
    if (this.isFull) throw new NodeError({ code: 'disk', message: 'the disk is full' })
    this.saved = [...values]
  }
}

async function started(store = new MemoryStore()) {
  let changes = 0
  const values = new NamedValues({ store, onChanged: () => changes++ })
  await values.start()
  return { store, values, changes: () => changes }
}

const badInput = (field: string, message: RegExp) => (error: unknown) => {
  assert.ok(error instanceof NodeError && error.fault.code === 'bad-input')
  assert.equal(error.fault.field, field)
  assert.match(error.message, message)
  return true
}

describe('the numbers that a node stores for aggregate queries', () => {
  it('are stored in canonical form, under the given name or under `value`', async () => {
    const { store, values, changes } = await started()
    assert.deepEqual(await values.add(undefined, ['12.50', '-03']), [
      { name: 'value', value: '12.5' },
      { name: 'value', value: '-3' }
    ])
    await values.add('temperature', ['-0.0'])
    assert.deepEqual(values.list('temperature'), [{ name: 'temperature', value: '0' }])
    assert.equal(values.list().length, 3)
    assert.deepEqual(store.saved, values.list())
    assert.equal(changes(), 2)
  })

  it('persist across a restart', async () => {
    const { store, values } = await started()
    await values.add('a', ['1', '2'])
    const again = await started(store)
    assert.deepEqual(again.values.list(), values.list())
    assert.equal(formatDecimal(again.values.summaryOf('a').sum), '3')
  })

  it('are summarised per name as count, sum, minimum and maximum, and the summary reflects additions and removals', async () => {
    const { values } = await started()
    await values.add('a', ['1', '-2', '4'])
    const { values: count, sum, min, max } = values.summaryOf('a')
    assert.deepEqual([count, ...[sum, min, max].map(it => it && formatDecimal(it))], [3, '3', '-2', '4'])
    await values.remove('a', ['4'])
    assert.equal(formatDecimal(values.summaryOf('a').sum), '-1')
    assert.equal(values.summaryOf('b').values, 0)
  })

  it('can be removed singly by numeric value (1.00 matches 1), or all together by name', async () => {
    const { values } = await started()
    await values.add('a', ['1', '1.0', '2'])
    await values.add('b', ['1'])
    assert.deepEqual(await values.remove('a', ['1.00']), [{ name: 'a', value: '1' }])
    assert.deepEqual(
      values.list('a').map(({ value }) => value),
      ['1', '2']
    )
    await values.remove('a', 'all')
    assert.deepEqual(values.list(), [{ name: 'b', value: '1' }])
    assert.deepEqual(await values.remove('a', 'all'), [])
  })

  it('are unchanged if any value to be removed does not exist', async () => {
    const { values } = await started()
    await values.add('a', ['1', '2'])
    await assert.rejects(values.remove('a', ['1', '1']), /there is no value "1" stored under the name a/)
    await assert.rejects(values.remove('b', ['1']), /name b/)
    assert.equal(values.list().length, 2)
  })

  const wrong: [name: string, values: string[], message: RegExp][] = [
    ['a word', ['1', 'abc'], /^"abc" is not a number; for example: -3.5$/],
    ['an empty list', [], /at least one value/],
    ['an empty string', [''], /"" is not a number/],
    ['10,000 digits', ['1'.repeat(10_000)], /^"1{40}…" has more than 1000 digits/],
    ['an exponent', ['1e9'], /not a number/]
  ]
  for (const [name, texts, message] of wrong) {
    it(`are unchanged when add() rejects ${name}`, async () => {
      const { values, changes } = await started()
      await assert.rejects(values.add('a', texts), badInput('values', message))
      assert.deepEqual([values.list(), changes()], [[], 0])
    })
  }

  it('are limited to 10,000', async () => {
    const { values } = await started()
    await values.add('a', Array(9_999).fill('1'))
    await assert.rejects(
      values.add('b', ['1', '2']),
      badInput('values', /at most 10000 values, and this one has 9999/)
    )
    await values.add('b', ['1'])
  })

  it('are not added if saving fails', async () => {
    const { store, values, changes } = await started()
    store.isFull = true
    await assert.rejects(values.add('a', ['1']), /full/)
    assert.deepEqual([values.list(), values.summaryOf('a').values, changes()], [[], 0, 0])
    store.isFull = false
    await values.add('a', ['2'])
    assert.deepEqual(store.saved, [{ name: 'a', value: '2' }])
  })

  it('are updated in order by concurrent calls', async () => {
    const { store, values } = await started()
    await Promise.all(Array.from({ length: 20 }, (_, i) => values.add('a', [`${i}`])))
    assert.deepEqual(
      store.saved.map(({ value }) => Number(value)),
      Array.from({ length: 20 }, (_, i) => i)
    )
  })

  it('cannot use the built-in names', async () => {
    const { values } = await started()
    for (const name of ['nodes', 'files', 'bytes']) {
      await assert.rejects(values.add(name, ['1']), badInput('name', /choose another name/))
    }
  })

  it('have an NFC-normalised name of up to 64 bytes without control characters', () => {
    for (const name of ['', ' a', 'a\n', 'a\u202eb', 'ñ'.repeat(33), '\ud800']) {
      assert.throws(() => checkValueName(name), badInput('name', /1 to 64 bytes/))
    }
    assert.equal(checkValueName('n\u0303'), 'ñ')
    assert.equal(checkValueName('room 7'), 'room 7')
  })
})
