/**
 * The law of replay: in virtual time, one seed produces one trace, whatever a script does with the documented
 * API.
 */
import assert from 'node:assert/strict'
import { createHook } from 'node:async_hooks'
import { mkdirSync, utimesSync, writeFileSync } from 'node:fs'
import { dirname, join } from 'node:path'
import { seededRandom } from '../../src/base/random.ts'
import { star, Testnet } from '../../src/testnet/index.ts'
import { VirtualTime } from '../../src/testnet/time/virtual-time.ts'

const FIRST_SEED = Number(process.env.P2PNODE_FUZZ_SEED ?? 1)
const RUNS = Number(process.env.P2PNODE_REPLAY_RUNS ?? 2)
const NODES = [0, 1, 2, 3]
const RANDOM_STEPS = 5

/**
 * Runs a random script, and returns a line for each message and for each step's outcome. Even seeds use LANs.
 */
async function traceOf(seed: number, isEveryStep = false): Promise<string[]> {
  const random = seededRandom(seed)
  const pick = <T>(items: readonly T[]) => items[Math.floor(random.next() * items.length)] as T
  const shape =
    seed % 2 === 0
      ? {
          lans: [
            [0, 1, 2, 3],
            [0, 3]
          ]
        }
      : { topology: star, node: { dial: true, dht: true } }
  const link = { delayMs: 10, jitterMs: 5, rate: 2_000_000 }
  await using net = await Testnet.start({ nodes: NODES.length, seed, time: 'virtual', link, ...shape })

  const zero = performance.now()
  const course = join(net.node(0).folder, 'course')
  const write = (name: string, text: string) => {
    mkdirSync(dirname(join(course, name)), { recursive: true })
    writeFileSync(join(course, name), text.repeat(50))
    utimesSync(join(course, name), 1.6e9 + text.length, 1.6e9 + text.length)
  }
  for (const name of ['a.txt', 'b.md', 'week/c.txt']) write(name, `a finger table in ${name} `)
  write('.p2pignore', '*.log\n')
  await net.node(0).share(course, { text: true })
  const { cid } = await net.shareFile(1, 'film.bin', random.bytes(2_500_000))
  await net.sleep(10_000)

  const target = `${net.node(0).peerId}/course`
  const steps: Record<string, (index: number) => unknown> = {
    getAll: () => Promise.all([0, 2, 3].map(async i => (await net.node(i).get({ target: cid })).bytesDone)),
    getFolder: async i => (await net.node(i).get({ target })).bytesDone,
    follow: async i => (await net.node(i).follow({ target })).state,
    edit: i => write('a.txt', `edit ${'x'.repeat(i)}`),
    searchText: async i => (await net.node(i).search('text:finger table')).hits.map(({ name }) => name),
    flood: async i => (await net.node(i).search({ text: 'film', strategy: 'flood' })).hits.length,
    sum: async i =>
      (await net.node(i).addValues('x', ['1'])) &&
      (await net.node(0).aggregate({ op: 'sum', name: 'x' })).value,
    restartTwo: i => Promise.all([net.restart(0), net.restart(i)]).then(() => 'restarted'),
    add: async i => (await net.add([i])).peerId,
    cut: async i => {
      net.cut(0, i, { oneWay: true })
      await net.sleep(5_000)
      net.restore(0, i)
    },
    pause: async i => {
      using _ = net.pause(i)
      await net.sleep(15_000)
    },
    move: i => seed % 2 === 0 && net.move(i, 2)
  }

  const names = Object.keys(steps)
  const outcomes: string[] = []
  for (const name of isEveryStep
    ? names
    : ['getAll', ...Array.from({ length: RANDOM_STEPS }, () => pick(names))]) {
    const outcome = await (async () => steps[name]!(pick(NODES.slice(1))))().catch(error => error.code)
    await net.sleep(2_000)
    outcomes.push(`${performance.now() - zero} ${name}: ${outcome}`)
  }

  const messages = net
    .trace()
    .map(({ at, from, to, type, bytes }) => `${at - zero} ${from}>${to} ${type} ${bytes}`)
  return [...messages, ...outcomes]
}

describe('A script in virtual time', () => {
  afterEach(() => Testnet.stopAll())

  for (let seed = FIRST_SEED; seed < FIRST_SEED + RUNS; seed++)
    it(`replays from its seed (${seed})${seed > FIRST_SEED ? ' @long' : ''}`, async () => {
      const first = await traceOf(seed)
      // Other work in the process draws random numbers too.
      const stranger = setInterval(() => Math.random(), 5)
      const second = await traceOf(seed).finally(() => clearInterval(stranger))
      const at = first.findIndex((line, i) => line !== second[i])
      assert.equal(
        at,
        -1,
        `${first.slice(at - 2, at + 3).join('\n')}\nagainst\n${second.slice(at - 2, at + 3).join('\n')}\n${first.slice(-6).join('\n')}`
      )
      assert.ok(first.length > 200)
    })

  it('starts no disk, compression or cryptography request whose result arrives out of order', async () => {
    const untracked = new Set<string>()
    const hook = createHook({
      init(_id, type, _trigger, resource) {
        const time = VirtualTime.current
        if (time === undefined || !/^(FSREQ|FILEHANDLECLOSE|ZLIB|classic_level)|REQUEST$/.test(type)) return

        // Further requests of one operation start inside Node.js, so that the stack has no caller of ours.
        const stack = new Error().stack ?? ''
        const caller = /^\s+at (?!async ).*\/(?:src|dist)\/(?!testnet\/time)(?!.*node_modules).*/m.exec(
          stack
        )?.[0]
        const before = time.orderedRequests
        queueMicrotask(() => {
          const isSynchronous = type.endsWith('REQUEST')
            ? !('ondone' in resource)
            : /syncBufferWrapper/.test(stack)
          if (caller && !isSynchronous && time.orderedRequests === before)
            untracked.add(`${type} ${caller.trim()}`)
        })
      }
    })

    const { stackTraceLimit } = Error
    Error.stackTraceLimit = 25
    hook.enable()
    await traceOf(2, true).finally(() => {
      hook.disable()
      Error.stackTraceLimit = stackTraceLimit
    })
    assert.deepEqual([...untracked], [])
  })
})
