import assert from 'node:assert/strict'
import { AsyncLocalStorage } from 'node:async_hooks'
import { pbkdf2, pbkdf2Sync } from 'node:crypto'
import { once } from 'node:events'
import fs from 'node:fs'
import { readFile } from 'node:fs/promises'
import { syncBuiltinESMExports } from 'node:module'
import { setTimeout as delay, setImmediate, setInterval as ticks } from 'node:timers/promises'
import { promisify } from 'node:util'
import { interfaceAddresses } from '../../../src/adapters/libp2p/host/addresses.ts'
import { compressResponses } from '../../../src/adapters/libp2p/transfer/packing.ts'
import { setRealTimeout } from '../../../src/adapters/os/background-work.ts'
import { run } from '../../../src/adapters/os/programs.ts'
import { replaceProperty } from '../../../src/testnet/time/replace-property.ts'
import { VirtualTime } from '../../../src/testnet/time/virtual-time.ts'

const HOUR_MS = 3_600_000

describe('Virtual time', () => {
  afterEach(() => VirtualTime.current?.[Symbol.dispose]())

  it('advances every clock by the delays of every kind of timer', async () => {
    using _time = VirtualTime.start()
    const clocks = () => [Date.now(), Date.parse(new Date().toISOString()), performance.now()]
    const before = clocks()

    await delay(HOUR_MS)
    await promisify(setTimeout)(HOUR_MS)
    await once(AbortSignal.timeout(HOUR_MS), 'abort')
    await ticks(HOUR_MS)[Symbol.asyncIterator]().next()
    assert.deepEqual(
      clocks(),
      before.map(time => time + 4 * HOUR_MS)
    )
  })

  it('runs timers in order and in their async context, unless they are cleared or refreshed', async () => {
    using _time = VirtualTime.start()
    const storage = new AsyncLocalStorage<string>()
    const fired: unknown[] = []
    const record = (name: unknown) => fired.push(name)

    setTimeout(() => {
      clearTimeout(Number(cleared))
      refreshed.refresh()
    }, 10)
    const cleared = setTimeout(record, 10, 'cleared')
    const refreshed = setTimeout(record, 10, 'refreshed')
    using _interval = setInterval(record, 12, 'interval')
    storage.run('context', () => setTimeout(() => record(storage.getStore()), 0))

    await delay(30)
    assert.deepEqual(fired, ['context', 'interval', 'refreshed', 'interval'])
  })

  for (const [name, work] of Object.entries({
    immediates: () => setImmediate().then(() => setImmediate()),
    'a disk request': () => readFile(import.meta.filename),
    'node:crypto': () => promisify(pbkdf2)(pbkdf2Sync('a', 'b', 1, 8, 'sha1'), 'b', 50_000, 8, 'sha1'),
    'Web Crypto': () => crypto.subtle.digest('SHA-512', Buffer.alloc(8 << 20)),
    'a child process': () => run(process.execPath, ['--version']),
    compression: () => compressResponses(1, [Buffer.alloc(1 << 20)])
  }))
    it(`stands still during ${name}`, async () => {
      using _time = VirtualTime.start()
      const start = performance.now()
      const later = delay(1)
      await work()
      assert.equal(performance.now(), start)
      await later
    })

  it('stands still until a file event has arrived, on systems that report changes late', async () => {
    using late = new DisposableStack()
    const { watch } = fs
    const order: string[] = []
    const watchLate = (folder: string, options: object, listener: fs.WatchListener<string>) =>
      watch(folder, options, (...event) =>
        setRealTimeout(() => order.push('event') && listener(...event), 50)
      )
    late.defer(syncBuiltinESMExports)
    late.use(replaceProperty(fs, 'watch', watchLate))
    late.use(replaceProperty(process, 'platform', 'darwin'))
    syncBuiltinESMExports()
    using time = VirtualTime.start()

    time.awaitFileEvents()
    await delay(HOUR_MS)
    assert.equal(order[0], 'event')
  })

  it('seeds Math.random, but not the generator of keys', () => {
    const draw = (seed: number) => {
      using _time = VirtualTime.start(seed)
      return { number: Math.random(), key: crypto.getRandomValues(new Uint8Array(32)) }
    }
    const [first, second, other] = [1, 1, 2].map(draw)

    assert.equal(first!.number, second!.number)
    assert.notEqual(first!.number, other!.number)
    assert.notDeepEqual(first!.key, second!.key)
  })

  it('leaves no cached list of interfaces that looks fresh for a real hour', async () => {
    const time = VirtualTime.start()
    await delay(HOUR_MS)
    const cached = interfaceAddresses()
    time[Symbol.dispose]()
    assert.notEqual(interfaceAddresses(), cached)
  })

  it('restores the globals, and hands pending timers over to real time', async () => {
    const globals = () => [
      setTimeout,
      clearInterval,
      Date,
      performance.now,
      AbortSignal.timeout,
      delay,
      crypto.subtle.digest
    ]
    const before = globals()
    const fired: string[] = []

    const time = VirtualTime.start()
    const captured = setTimeout
    const [cleared] = ['cleared', 'kept'].map(name => setTimeout(() => fired.push(name), 2))
    time[Symbol.dispose]()
    clearTimeout(cleared)

    await new Promise(resolve => captured(resolve, 20))
    assert.deepEqual(fired, ['kept'])
    assert.deepEqual(globals(), before)
  })
})
