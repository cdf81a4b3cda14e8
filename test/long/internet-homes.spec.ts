import assert from 'node:assert/strict'
import { mkdir, readFile, writeFile } from 'node:fs/promises'
import { join } from 'node:path'
import { setTimeout as wait } from 'node:timers/promises'
import { eventually, type ProcessNode } from '../../src/testnet/index.ts'
import { findsAndFetches, HomeNodes, waitUntilReachable } from '../network/home-nodes.ts'
import { codeOf, internetHomes, whyNoHomes } from '../network/internet-homes.ts'
import { moveMachine, restartRouter } from '../network/network-changes.ts'
import { sha256Of, writeNoise } from '../support/noise-file.ts'

const LONG_WAIT = { within: 180_000 }
/** Long enough for every connection to time out. */
const OUTAGE_MS = 45_000
/**
 * The delay before a network change. Any earlier, a new sender would notice the change just by repeating its
 * announcement.
 */
const SETTLE_MS = 20_000

async function invite(founder: ProcessNode, label: string): Promise<string> {
  return (await founder.group.invite(label)).link
}

async function publishes(author: ProcessNode, text: string, ...localCopies: string[]): Promise<void> {
  await writeFile(join(author.folder, 'plans/plan.txt'), text)
  for (const copy of localCopies)
    await eventually(
      async () => assert.equal(await readFile(join(copy, 'plan.txt'), 'utf8'), text),
      LONG_WAIT
    )
}

describe(`nodes behind NAT routers without a public node${whyNoHomes ? ` (skipped: ${whyNoHomes})` : ''}`, () => {
  before(function () {
    if (whyNoHomes) this.skip()
  })

  for (const [name, from, to, kbit] of [
    ['to a home with random ports', 'plain', 'random-ports'],
    ['from a home with random ports', 'random-ports', 'plain'],
    ['over a 128 kbit/s link', 'plain', 'plain', 128]
  ] as const)
    it(`send a folder by transfer code ${name}`, async () => {
      await using homes = await internetHomes(from, to)
      if (kbit !== undefined) for (const home of [0, 1]) await homes.net.internet.limit(home, kbit)
      const photos = join(homes.folder, 'photos')
      await mkdir(photos)
      const sum = await writeNoise(join(photos, 'lake.jpg'), 1_200_000, 1)
      const sending = homes.run(0, 'send', '--internet', '--json', photos)
      const getting = homes.run(1, 'get', await codeOf(sending), '--timeout', '2m')
      assert.equal((await getting.ended).code, 0, getting.stderr)
      assert.equal(await sha256Of(join(getting.lines[0]!, 'lake.jpg')), sum)
      assert.equal((await sending.ended).code, 0)
    })

  it('continue a `send` transfer after the public address of each side changes', async () => {
    await using homes = await internetHomes('plain', 'plain')
    await homes.net.internet.limit(0, 8_000)
    const film = join(homes.folder, 'film.mov')
    const sum = await writeNoise(film, 12_000_000, 1)
    const sending = homes.run(0, 'send', '--internet', '--json', film)
    const getting = homes.run(1, 'get', await codeOf(sending), '--json')
    for (const home of [0, 1]) {
      await getting.line(({ bytesDone }) => Number(bytesDone) > (home + 1) * 3_000_000, LONG_WAIT.within)
      await homes.net.internet.renumber(home)
    }
    const done = await getting.line<{ path: string }>(({ type }) => type === 'done', LONG_WAIT.within)
    assert.equal(await sha256Of(done.path), sum)
    assert.equal((await sending.ended).code, 0)
  })

  it('stay reachable by group members and by an existing transfer code after an address change, router restart, outage or suspend', async () => {
    await using homes = await internetHomes(...Array(8).fill('plain'))
    const { internet } = homes.net
    const [bensHome, vacantHome] = [6, 7]
    moveMachine(internet, 0, 'public')
    const changes: Record<string, (home: number, node: ProcessNode) => unknown> = {
      'public-to-home': home => moveMachine(internet, home, home),
      'home-to-public': home => moveMachine(internet, home, 'public'),
      'home-to-home': home => moveMachine(internet, home, vacantHome),
      'new-port': home => restartRouter(internet, home),
      outage: async home => {
        await internet.line(home, 'down')
        await wait(OUTAGE_MS)
        await internet.line(home, 'up')
      },
      suspend: async (home, { pid }) => {
        process.kill(pid, 'SIGSTOP')
        await wait(OUTAGE_MS)
        restartRouter(internet, home)
        process.kill(pid, 'SIGCONT')
      }
    }
    const ben = await homes.start(bensHome, 'ben')
    await ben.group.create('family', { internet: true })
    const isBrowsable = (name: string) =>
      eventually(async () => (await ben.browse(name)).length > 0, { ...LONG_WAIT, what: name })
    const prepared = await Promise.all(
      Object.entries(changes).map(async ([name, change], home) => {
        const node = await homes.start(home, name, { join: await invite(ben, name) })
        const [shared, sent] = [join(node.folder, 'shared.txt'), join(node.folder, `${name}.txt`)]
        await Promise.all([writeFile(shared, 'shared'), writeFile(sent, name)])
        await node.share(shared)
        const sending = homes.runAt(node, 'send', '--internet', '--keep', '--json', sent)
        const target = await codeOf(sending)
        await isBrowsable(name)
        return { name, target, change: () => change(home, node) }
      })
    )
    await Promise.all(
      prepared.map(async ({ name, target, change }) => {
        if (name !== 'outage' && name !== 'suspend') await wait(SETTLE_MS)
        await change()
        const getting = eventually(() => ben.get({ target }), { ...LONG_WAIT, what: `the code of ${name}` })
        const [{ path }] = await Promise.all([getting, isBrowsable(name)])
        assert.equal(await readFile(path, 'utf8'), name)
      })
    )
  })

  it('report that they cannot connect because both routers use random ports', async () => {
    await using homes = await internetHomes('random-ports', 'random-ports')
    const file = join(homes.folder, 'a.txt')
    await writeFile(file, 'a')
    const sending = homes.run(0, 'send', '--internet', '--json', file)
    const getting = homes.run(1, 'get', await codeOf(sending))
    assert.equal((await getting.ended).code, 4)
    assert.match(getting.stderr, /both sides are behind routers that use random ports/)
    const blocked = await sending.line(
      ({ obstacle }) => /use random ports/.test(JSON.stringify(obstacle)),
      LONG_WAIT.within
    )
    assert.partialDeepStrictEqual(blocked, { obstacle: { reason: 'random-ports' } })
    const ana = await homes.start(0, 'ana')
    await ana.group.create('family', { internet: true })
    const ben = await homes.start(1, 'ben', { join: await invite(ana, 'ben') })
    await eventually(
      async () => assert.match(JSON.stringify(await ben.cli('doctor')), /routers that use random ports/),
      LONG_WAIT
    )
  })

  it('form a group of three, search for files, follow a folder, and recover after a restart and after new public addresses', async () => {
    await using homes = await internetHomes('plain', 'plain', 'random-ports')
    let ana = await homes.start(0, 'ana')
    const others = [await homes.start(1, 'ben'), await homes.start(2, 'carla')]
    const toDht = homes.filter(0, 'ip daddr 11.1.0.1')
    await ana.group.create('family')
    await mkdir(join(ana.folder, 'plans'))
    await publishes(ana, 'first')
    await ana.share(join(ana.folder, 'plans'))
    await ana.cli('doctor')
    assert.equal(toDht(), 0, 'nothing goes to the DHT while the option is off')
    await ana.group.setInternet(true)
    assert.ok(toDht() > 0)

    const localCopies: string[] = []
    for (const node of others) {
      await node.group.join(await invite(ana, `member ${node.index}`))
      localCopies.push((await eventually(() => node.follow({ target: 'ana/plans' }), LONG_WAIT)).path)
    }
    await publishes(ana, 'second', ...localCopies)
    await findsAndFetches(others[0]!, others[1]!, 2_000_000)

    await ana.kill()
    ana = await homes.start(0, 'ana')
    await publishes(ana, 'after a restart', ...localCopies)
    await homes.net.internet.renumber(0)
    await publishes(ana, 'at a new address', ...localCopies)
    for (const home of [0, 1, 2]) await homes.net.internet.renumber(home)
    await publishes(ana, 'all at new addresses', ...localCopies)
  })
})

describe(`two group members behind separate NAT routers, whose group founder has a public address${whyNoHomes ? ` (skipped: ${whyNoHomes})` : ''}`, () => {
  before(function () {
    if (whyNoHomes) this.skip()
  })

  it("see each other as online before they connect, and can run `browse`, `get` and `follow` with the other member's nickname", async () => {
    await using net = await HomeNodes.create({ homes: ['plain', 'plain'], servers: 1 })
    const server = await net.start({ server: 0 }, 'server')
    await server.group.create('team')
    assert.equal((await server.group.invite('spare')).isLocalOnly, undefined)
    const member = async (home: number, name: string) => {
      const node = await net.start({ home }, name, undefined, { join: await invite(server, name) })
      await waitUntilReachable(node)
      return node
    }
    const ana = await member(0, 'ana')
    await mkdir(join(ana.folder, 'plans'))
    await publishes(ana, 'first')
    await ana.share(join(ana.folder, 'plans'))
    const ben = await member(1, 'ben')
    await eventually(async () => {
      const [{ members } = {}] = (await ben.cli('peers')).objects
      assert.match(JSON.stringify(members), /"nickname":"ana","isConnected":false,"isOnline":true/)
    })
    assert.deepEqual(
      (await ben.browse('ana')).map(({ path }) => path),
      ['plans', 'plans/plan.txt']
    )
    assert.equal(await readFile((await ben.get({ target: 'ana/plans/plan.txt' })).path, 'utf8'), 'first')
    await publishes(ana, 'second', (await ben.follow({ target: 'ana/plans' })).path)
  })
})
