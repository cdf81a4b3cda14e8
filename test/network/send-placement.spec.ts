/**
 * Where a folder that is received by code is saved.
 */
import assert from 'node:assert/strict'
import { randomBytes } from 'node:crypto'
import { readdir, rm } from 'node:fs/promises'
import { basename, join } from 'node:path'
import { sample, seededRandom } from '../../src/base/random.ts'
import type { RunningNode } from '../../src/daemon.ts'
import type { Download, GetRequest, SendRequest } from '../../src/node/api/api.ts'
import { eventually } from '../../src/testnet/index.ts'
import { awaitDownload } from '../../src/testnet/test-node.ts'
import { perTest } from '../support/per-test.ts'
import { ifDht, useDht } from './internet-nodes.ts'
import { LocalNodes, WITHIN } from './local-nodes.ts'
import { type Sent, send } from './send-nodes.ts'

const { signal } = new AbortController()
const MIB = 1024 * 1024
const FIRST_SEED = Number(process.env.P2PNODE_FUZZ_SEED ?? 1)
const SENDERS = ['ana', 'cal', 'dan'] as const
const SLOW = { rates: { upload: 2 * MIB } }

type Sender = (typeof SENDERS)[number]

let net: LocalNodes
let ben: RunningNode
let senders: Record<Sender, RunningNode>

const sendLab = (name: Sender, more: Partial<SendRequest> = {}) =>
  send(senders[name], [net.path(`${name}/Lab`)], false, more)
const get = ({ code }: Pick<Sent, 'code'>, more: Partial<GetRequest> = {}) =>
  awaitDownload(ben.node.get({ target: code, ...more }, { signal }), undefined)
const receive = async (name: Sender, more: Partial<GetRequest> = {}) =>
  basename((await get(await sendLab(name), more)).path)
const saved = async (folder = '') => (await readdir(net.path(`ben/downloads/${folder}`))).sort()
const partFiles = async (folder: string) => (await saved(folder)).filter(name => name.endsWith('.part'))
const mainOf = async (folder: string) => (await net.read(`ben/downloads/${folder}`))['main.py']
const failed = () => ben.node.downloads().filter(({ state }) => state === 'failed')

/** Starts to receive a send, and resolves once a part of it has arrived. */
async function startReceiving(sent: Sent) {
  const known = new Set(ben.node.downloads().map(({ id }) => id))
  const failure = assert.rejects(get(sent), { reason: 'sender-stopped' })
  const download = await eventually(
    () =>
      ben.node.downloads().find(({ id, bytesDone }) => !known.has(id) && bytesDone >= MIB) ?? assert.fail(),
    WITHIN
  )

  const end = async (): Promise<void> => {
    sent.stop()
    await failure
    const isOver = ({ id, state }: Download): boolean => id !== download.id || state === 'failed'
    await eventually(() => ben.node.downloads().every(isOver), WITHIN)
  }
  return { ...download, end }
}

async function breakOff(name: Sender, more: Partial<SendRequest> = {}) {
  await net.write(`${name}/Lab/clip.mp4`, randomBytes(8 * MIB))
  const attempt = await startReceiving(await sendLab(name, more))
  await attempt.end()
  return attempt
}

async function writeLabs(): Promise<void> {
  for (const name of SENDERS) await net.write(`${name}/Lab/main.py`, `by ${name}`)
}

describe('A folder that is received by code', function () {
  this.timeout(120_000)
  const test = perTest()

  beforeEach(async () => {
    net = test.use(await LocalNodes.inVirtualTime())
    ben = await net.start('ben')
    const start = (name: string) => net.start(name, [ben], SLOW)
    senders = { ana: await start('ana'), cal: await start('cal'), dan: await start('dan') }
    await writeLabs()
  })

  for (const [how, more] of Object.entries({ command: {}, 'web interface': { inPlace: true } }))
    it(`gets its sender's name as a label if another sender's folder has its name: ${how}`, async () => {
      assert.deepEqual([await receive('ana', more), await receive('cal', more)], ['Lab', 'Lab (cal)'])
      assert.deepEqual([await mainOf('Lab'), await mainOf('Lab (cal)')], ['by ana', 'by cal'])
    })

  it('stays apart from folders that arrive at the same time', async () => {
    const sends = await Promise.all(SENDERS.map(name => sendLab(name)))
    const done = await Promise.all(sends.map(sent => get(sent)))
    assert.equal(new Set(done.map(({ path }) => path)).size, 3)
  })

  it("stays apart from a public download, even the sender's", async () => {
    await net.write('public/Lab/main.py', 'public')
    await senders.ana.node.share(net.path('public/Lab'))
    await eventually(() => get({ code: `${senders.ana.peerId}/Lab` }), WITHIN)

    assert.equal(await receive('ana'), 'Lab (ana)')
    assert.deepEqual(await saved('Lab'), ['main.py'])
  })

  it("shares an equal folder's directory, but only while they are equal", async () => {
    await net.write('cal/Lab/main.py', 'by ana')
    assert.deepEqual([await receive('ana'), await receive('cal')], ['Lab', 'Lab'])

    await net.write('cal/Lab/main.py', 'by cal')
    assert.deepEqual([await receive('cal'), await receive('ana')], ['Lab (cal)', 'Lab'])
  })

  it('merges with -o, unless the request is `separate`', async () => {
    const output = net.path('ben/Homework')
    assert.equal(await receive('ana', { output: `${output}/` }), 'Lab')
    assert.equal(await receive('cal', { output }), 'Lab')
    assert.equal(await receive('dan', { output, separate: true }), 'Lab (dan)')
  })

  it('stays apart if a file has its name', async () => {
    await net.write('ben/downloads/Lab', 'a file')
    assert.deepEqual([await receive('ana'), await receive('cal')], ['Lab (2)', 'Lab (2) (cal)'])

    await net.write('ana/Lab/main.py', 'corrected')
    assert.equal(await receive('ana', { update: true }), 'Lab (2)')
  })

  it('is numbered as before if it turns out to be a large file', async () => {
    await receive('ana')
    const film = await net.write('film/Lab', randomBytes(2 * MIB))
    assert.equal(basename((await get(await send(senders.cal, [film]))).path), 'Lab (2)')
  })

  it('resumes in its labelled directory if it is sent again unchanged', async () => {
    await receive('ana')
    const { id, path } = await breakOff('cal')
    assert.partialDeepStrictEqual(await get(await sendLab('cal')), { id, path })
  })

  it("replaces its sender's ended attempt, and deletes only that attempt's part files", async () => {
    await net.write('ana/Lab/dropped.txt', 'saved by the first attempt')
    await breakOff('ana')
    const other = await breakOff('cal')

    await rm(net.path('ana/Lab/dropped.txt'))
    assert.equal(await receive('ana'), 'Lab')

    assert.deepEqual(await saved('Lab'), ['clip.mp4', 'dropped.txt', 'main.py'])
    assert.partialDeepStrictEqual(failed(), [{ id: other.id }])
    assert.deepEqual([failed().length, (await partFiles('Lab (cal)')).length], [1, 1])
  })

  it('is updated together with the files that a replaced attempt has saved', async () => {
    await breakOff('ana')
    await net.write('ana/Lab/main.py', 'second')
    await receive('ana')

    await net.write('ana/Lab/main.py', 'third')
    await receive('ana', { update: true })
    assert.deepEqual(await saved('Lab'), ['.p2pnode-trash', 'clip.mp4', 'main.py'])
    assert.equal(await mainOf('Lab'), 'third')
  })

  it('replaces an earlier attempt only once that send has ended', async () => {
    await net.write('old/Lab/clip.mp4', randomBytes(8 * MIB))
    const attempt = await startReceiving(await send(senders.ana, [net.path('old/Lab')]))
    await ben.node.pause(attempt.id)
    await receive('ana')
    assert.equal(ben.node.downloads().length, 2)

    await attempt.end()
    await eventually(async () => assert.deepEqual([await saved('Lab'), failed()], [['main.py'], []]), WITHIN)
  })

  it('replaces the ended attempt of a single file too', async () => {
    const sendFilm = async () => send(senders.ana, [await net.write('film.mp4', randomBytes(8 * MIB))])
    await (await startReceiving(await sendFilm())).end()
    await get(await sendFilm())
    assert.deepEqual([await saved(), failed()], [['film.mp4'], []])
  })

  for (const seed of [FIRST_SEED, FIRST_SEED + 1, FIRST_SEED + 2])
    it(`has one directory for each sender, with nobody else's files, in the random history ${seed}`, async () => {
      const random = seededRandom(seed)
      const pick = <T>(items: readonly T[]): T => sample(items, 1, random)[0] as T
      const directories = new Map<Sender, string>()
      const history: string[] = []

      for (let step = 0; step < 14; step++) {
        const name = pick(SENDERS)
        const action = pick(['get', 'get', 'update', 'break off', 'restart', 'clear'] as const)
        history.push(`${action} ${name}`)
        if (random.next() < 0.6) await net.write(`${name}/Lab/main.py`, `by ${name}, step ${step}`)

        if (action === 'clear') await ben.node.clearDownloads()
        if (action === 'restart') {
          await ben.stop()
          ben = await net.start('ben', Object.values(senders))
        }
        if (action === 'clear' || action === 'restart') continue

        const update = action === 'update' && directories.has(name)
        const folder =
          action === 'break off' ? basename((await breakOff(name)).path) : await receive(name, { update })
        assert.equal(folder, directories.get(name) ?? folder, history.join('; '))
        directories.set(name, folder)

        if (action !== 'break off') assert.deepEqual(await partFiles(folder), [], history.join('; '))
        if (update) assert.equal(await mainOf(folder), (await net.read(`${name}/Lab`))['main.py'])
        for (const [owner, directory] of directories)
          for (const [path, text] of Object.entries(await net.read(join('ben/downloads', directory))))
            if (path.endsWith('.py')) assert.ok(text.startsWith(`by ${owner}`), history.join('; '))
      }
    })
})

describe(`A folder that is received by Internet code${ifDht}`, function () {
  this.timeout(120_000)
  const test = perTest()
  const dht = useDht()
  const internet = { internet: true }

  it('resumes unchanged under a new identity, and is not updated on a guess', async () => {
    net = test.use(await LocalNodes.inMemory())
    ben = await dht.start(net, 'ben')
    const ana = await dht.start(net, 'ana', SLOW)
    senders = { ana, cal: ana, dan: ana }
    await writeLabs()
    await get(await sendLab('ana', internet))

    const { id, path } = await breakOff('cal', internet)
    assert.match(basename(path), /^Lab \(\w+\)$/)
    assert.partialDeepStrictEqual(await get(await sendLab('cal', internet)), { id, path })

    await net.write('cal/Lab/main.py', 'corrected')
    const sent = await sendLab('cal', internet)
    await assert.rejects(get(sent, { update: true }), { reason: 'ambiguous-name' })
    await get(sent, { update: true, output: path })
    assert.deepEqual([await mainOf('Lab'), await mainOf(basename(path))], ['by ana', 'corrected'])
  })
})
