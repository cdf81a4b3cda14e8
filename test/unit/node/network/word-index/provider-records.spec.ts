import assert from 'node:assert/strict'
import { cidText, parseCid, sha256 } from '../../../../../src/content/index.ts'
import { ProviderFinder } from '../../../../../src/node/files/download/sources/provider-finder.ts'
import type { ContentRouting } from '../../../../../src/node/network/word-index/ports.ts'
import { ProviderRecords } from '../../../../../src/node/network/word-index/provider-records.ts'
import { systemClock } from '../../../../../src/node/timing/system-clock.ts'
import { NO_RESTRICTED_LISTINGS } from '../../../../support/idle-ports.ts'
import { ManualClock } from '../../../../support/manual-clock.ts'

const cidOf = (name: string, codec: 'raw' | 'dag-pb' = 'raw'): string =>
  cidText(codec, sha256(Buffer.from(name)))

/**
 * Creates the records of a node with three shares. The fake DHT lists every cid that was provided or
 * attempted, plus the cids in `left`.
 */
function writer(
  options: {
    isReady?: boolean
    isNeeded?: boolean
    failures?: number
    left?: readonly string[]
    onWithdraw?: () => void
  } = {}
) {
  let shares = ['folder', 'one', 'two']
  const clock = new ManualClock()
  let tries = 0
  const written: string[] = []
  const own = new Set(options.left?.map(name => cidOf(name)))
  const errors: unknown[] = []
  const cids = (): string[] => shares.map(name => cidOf(name, name === 'folder' ? 'dag-pb' : 'raw'))
  const records = new ProviderRecords({
    routing: {
      isReady: options.isReady ?? true,
      provide: async cid => {
        own.add(cidText('raw', parseCid(cid).digest))
        if (++tries <= (options.failures ?? 0)) throw new Error('nobody took it')
        written.push(shares[cids().indexOf(cid)] ?? '')
      },
      withdraw: async cid => {
        own.delete(cidText('raw', parseCid(cid).digest))
        options.onWithdraw?.()
      },
      async *providedCids() {
        yield* [...own]
      },
      find: () => assert.fail('nothing is looked for here')
    },
    sharedCids: cids,
    isNeeded: () => options.isNeeded ?? true,
    clock,
    onError: error => errors.push(error)
  })
  const unshare = (name: string): void => {
    shares = shares.filter(other => other !== name)
  }
  return { clock, records, written, own, errors, lose: unshare }
}

describe('ProviderRecords', () => {
  it('publishes each cid once, retries failures, and withdraws cids that are no longer shared', async () => {
    const { clock, records, written, own, errors, lose: unshare } = writer({ failures: 1 })
    records.start()
    await clock.advance(60_000)
    assert.deepEqual(written.toSorted(), ['folder', 'one', 'two'])
    assert.equal(errors.length, 1)
    unshare('one')
    await clock.advance(1_000)
    assert.equal(own.has(cidOf('one')), false)
    assert.deepEqual([records.counts.get('withdrawn'), records.counts.get('provided')], [1, 3])
    await records.stop()
  })

  it('withdraws an unshared cid even if publishing it had failed', async () => {
    const { clock, records, own, lose: unshare } = writer({ failures: Number.POSITIVE_INFINITY })
    records.start()
    await clock.advance(60_000)
    assert.ok(own.has(cidOf('one')))
    unshare('one')
    await clock.advance(1_000)
    assert.ok(!own.has(cidOf('one')))
    await records.stop()
  })

  it('backs off exponentially while publishing fails', async () => {
    const { clock, records, errors } = writer({ failures: Number.POSITIVE_INFINITY })
    records.start()
    const failedAt: number[] = []
    for (let second = 1; second <= 40; second++) {
      await clock.advance(1_000)
      if (errors.length > failedAt.length) failedAt.push(second)
    }
    await records.stop()
    assert.deepEqual(failedAt, [11, 13, 17, 25])
  })

  for (const facts of [{ isReady: false }, { isNeeded: false }]) {
    it(`publishes nothing with ${JSON.stringify(facts)}, but withdraws leftover records of unshared cids once the shares are scanned`, async () => {
      const { clock, records, own, written } = writer({
        ...facts,
        left: ['folder', 'one', 'gone', 'gone, too']
      })
      records.start()
      await clock.advance(60_000)
      assert.equal(own.size, 4, 'nobody knows yet what is gone')
      records.onSharesScanned()
      await clock.advance(1_000)
      assert.deepEqual([...own], [cidOf('folder'), cidOf('one')])
      assert.equal(records.counts.get('withdrawn'), 2)
      assert.deepEqual(written, [])
      await records.stop()
    })
  }

  it('can be stopped in the middle of withdrawing records', async () => {
    const { clock, records, own } = writer({
      left: ['gone', 'gone, too'],
      onWithdraw: () => void records.stop()
    })
    records.onSharesScanned()
    records.start()
    await clock.advance(1_000)
    await records.stop()
    assert.equal(own.size, 1)
  })
})

describe('ProviderFinder', () => {
  /** Returns a finder whose searches find nothing, so that all results come from `find`. */
  const finder = (find: ContentRouting['find']) =>
    new ProviderFinder({
      restricted: NO_RESTRICTED_LISTINGS,
      clock: systemClock,
      self: 'self',
      store: { byCid: () => [] },
      searches: {
        search: async function* () {
          yield { type: 'done' } as never
        }
      },
      routing: { isReady: true, find }
    })
  const found = async (it: ProviderFinder, signal = new AbortController().signal) =>
    await Array.fromAsync(it.find('cid', signal))

  it('yields each provider from the DHT once, except this node', async () => {
    const it = finder(async function* () {
      yield* ['ann', 'self', 'ann', 'bob']
    })
    assert.deepEqual(await found(it), ['ann', 'bob'])
  })

  it('also searches the word index for the cid, using words of the file name', async () => {
    const searched: unknown[] = []
    const it = new ProviderFinder({
      restricted: NO_RESTRICTED_LISTINGS,
      clock: systemClock,
      self: 'self',
      store: { byCid: () => [] },
      searches: {
        search: async function* (request) {
          searched.push(request)
          if (request.strategy === 'index') yield { type: 'hit', providers: [{ peerId: 'ann' }] } as never
          yield { type: 'done' } as never
        }
      }
    })
    const find = async (name?: string) =>
      await Array.fromAsync(it.find('bafycid', new AbortController().signal, name))
    assert.deepEqual(await find('A trip to Zanzibar.txt'), ['ann'])
    assert.deepEqual(searched, [
      { text: 'cid:bafycid', timeoutMs: 5_000 },
      { text: 'zanzibar trip cid:bafycid', strategy: 'index', timeoutMs: 5_000 }
    ])
    for (const name of [undefined, 'bafycid', 'the.txt']) assert.deepEqual(await find(name), [])
    await find(`${'x'.repeat(70)} ${'y'.repeat(60)} short.txt`)
    const [, long] = searched.slice(-2) as Array<{ text: string }>
    assert.ok(Buffer.byteLength(long?.text ?? '') <= 128, long?.text)
  })

  it('keeps the providers found so far if the DHT lookup fails', async () => {
    const it = finder(async function* () {
      yield 'ann'
      throw new Error('nobody there')
    })
    assert.deepEqual(await found(it), ['ann'])
  })
})
