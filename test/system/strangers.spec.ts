import assert from 'node:assert/strict'
import { execFile } from 'node:child_process'
import { readFile, rm, writeFile } from 'node:fs/promises'
import { join } from 'node:path'
import { promisify } from 'node:util'
import type { Page } from 'playwright-core'
import { en } from '../../src/page/words/en.ts'
import { es } from '../../src/page/words/es.ts'
import { eventually, type LanHost, type ProcessNode, ProgramRun } from '../../src/testnet/index.ts'
import {
  findsAndFetches,
  HomeNodes,
  ifRouters,
  skipWithoutRouters,
  waitUntilReachable
} from '../network/home-nodes.ts'
import { assertFindsFile, ifLan, LanNodes, skipWithoutLan, untilNeighbours } from '../network/lan-nodes.ts'
import { through } from '../network/routed-nodes.ts'
import { findChromium, launchChromium } from '../support/chromium.ts'
import { button, enter, inspect } from '../support/group-pages.ts'
import { perTest } from '../support/per-test.ts'

type Test = ReturnType<typeof perTest>

const WITHIN = { within: 60_000 }
const [HOME_ROUTER, CAFE_ROUTER] = ['02:00:00:00:00:0a', '02:00:00:00:ca:fe']
const chromium = await findChromium()
const ifChromium = chromium === undefined ? ' (skipped: no chromium in PATH)' : ''
const prefixOf = ({ namespace }: LanHost) => ['ip', 'netns', 'exec', namespace]
const everyoneOf = async (node: ProcessNode) => (await node.status()).boundary?.everyone

/** Runs a command without `--json`, and returns everything that it has printed. */
async function printedBy({ data }: ProcessNode, host: LanHost, ...words: string[]): Promise<string> {
  await using run = new ProgramRun([...words, '--data', data], { prefix: prefixOf(host) })
  await run.ended
  return `${run.lines.join('\n')}\n${run.stderr}`.replaceAll(/\s+/g, ' ')
}

/** Gives the third host, which is the router of the first, another hardware address. */
async function moveBehind({ lan }: LanNodes, router: string): Promise<void> {
  await lan.ip(2, 'link', 'set', 'eth0', 'address', router)
  await lan.ip(0, 'neighbour', 'flush', 'all')
}

/** Starts a send, and returns its code. */
async function codeOf(test: Test, { data, folder }: ProcessNode, host: LanHost): Promise<string> {
  await writeFile(join(folder, 'ticket.txt'), 'a ticket')
  const words = ['send', join(folder, 'ticket.txt'), '--json', '--data', data]
  const sending = test.use(new ProgramRun(words, { prefix: prefixOf(host) }))
  return (await sending.line<{ code: string }>(({ type }) => type === 'code', 30_000)).code
}

/** Opens a node's page in a browser on the node's own machine. */
async function pageOf(test: Test, node: ProcessNode, host: LanHost, locale: string): Promise<Page> {
  const launcher = join(node.folder, 'chromium')
  await writeFile(launcher, `#!/bin/sh\nexec ${prefixOf(host).join(' ')} ${chromium} "$@"\n`, { mode: 0o755 })
  const browser = test.use(await launchChromium(launcher))
  const page = await browser.newPage({ locale, bypassCSP: true, reducedMotion: 'reduce' })
  await page.goto(String((await node.cli('open', '--print')).objects[0]?.url))
  return page
}

describe(`A laptop on an untrusted LAN${ifLan}`, function () {
  this.timeout(240_000)
  const test = perTest()
  skipWithoutLan()

  async function start() {
    const net = test.use(await LanNodes.create())
    const [laptop, other] = await Promise.all([net.start(0), net.start(1)])
    await untilNeighbours(laptop, other)

    await laptop.cli('lan', 'forget')
    await eventually(async () => (await other.status()).boundary?.refusals.length === 1, WITHIN)
    return { laptop, other, hosts: net.lan.hosts as [LanHost, LanHost] }
  }

  it('counts the strangers, receives their codes, and joins them with one command', async () => {
    const { laptop, other, hosts } = await start()

    assert.match(await printedBy(laptop, hosts[0], 'peers'), /1 node on this LAN.* lan trust 10.77.0.0\/24/)
    assert.match(await printedBy(other, hosts[1], 'search', 'letter 0'), /on that computer, run: p2pnode lan/)

    const { path } = await laptop.get({ target: await codeOf(test, other, hosts[1]) })
    assert.equal(await readFile(path, 'utf8'), 'a ticket')

    await laptop.cli('share', path, '--to', `node1~${other.peerId.slice(-4)}`)
    assert.ok((await laptop.shares()).some(({ to }) => String(to) === other.peerId))

    assert.match(await printedBy(laptop, hosts[0], 'lan', 'trust'), /able to find and download: \S+shared/)
    await assertFindsFile(other, laptop)
  })

  it('names that cause in `doctor` and `link`, and a joined node in `lan` @long', async () => {
    const { laptop, other, hosts } = await start()
    const printed = (...words: string[]) => printedBy(laptop, hosts[0], ...words)

    assert.match(await printed('doctor'), /none yet: other nodes are nearby/)
    assert.match(await printed('link', 'shared'), /nobody on this LAN can use a link/)
    await laptop.connect(other.address)
    assert.match(await printed('lan'), /also shares with the networks of the nodes that you have joined/)
  })

  it('does not join it because another node there has the address of its bootstrap node @long', async () => {
    const net = test.use(await LanNodes.create({ hosts: 3 }))
    await net.lan.ip(0, 'route', 'add', 'default', 'via', '10.77.0.3')
    const [laptop, housemate] = await Promise.all([net.start(0, through(net, 1)), net.start(1)])
    await eventually(
      async () => (await laptop.status()).boundary?.named[0]?.peerId === housemate.peerId,
      WITHIN
    )

    await housemate.stop()
    await rm(housemate.data, { recursive: true })
    await moveBehind(net, CAFE_ROUTER)
    const guest = await net.start(1)

    await eventually(async () => (await laptop.status()).boundary?.strangers.length === 1, WITHIN)
    assert.deepEqual(await guest.browse(laptop.peerId), [])
  })

  for (const hasVpn of [false, true])
    it(`takes no connection with a stranger home${hasVpn ? ' while a VPN has the default route @long' : ''}`, async () => {
      const net = test.use(await LanNodes.create({ hosts: 3 }))
      const move = async (router: string) => {
        await moveBehind(net, router)
        // The VPN's packets pass through the router.
        if (hasVpn) await net.lan.ip(0, 'neighbour', 'replace', '10.77.0.3', 'lladdr', router, 'dev', 'eth0')
      }
      await net.lan.ip(0, 'route', 'add', 'default', 'via', '10.77.0.3')
      await move(HOME_ROUTER)
      const laptop = await net.start(0)
      if (hasVpn) await net.lan.ip(0, 'route', 'del', 'default')
      await move(CAFE_ROUTER)
      const guest = await net.start(1)
      await eventually(async () => (await laptop.status()).boundary?.strangers.length === 1, WITHIN)

      await net.lan.ip(1, 'link', 'set', 'eth0', 'down')
      await move(HOME_ROUTER)
      await eventually(async () => (await everyoneOf(laptop)) === 'lan', WITHIN)
      await eventually(async () => (await laptop.status()).boundary?.strangers.length === 0, WITHIN)
      assert.deepEqual(await laptop.peers(), [])

      await move(CAFE_ROUTER)
      await net.lan.ip(1, 'link', 'set', 'eth0', 'up')
      await guest.connect(laptop.address)
      assert.deepEqual(await guest.browse(laptop.peerId), [])
    })

  it('refuses plain HTTP from that LAN @long', async () => {
    const { laptop, hosts } = await start()
    await laptop.stop()
    const words = ['start', '--json', '--api', '0.0.0.0:4802', '--data', laptop.data]
    const run = test.use(new ProgramRun(words, { prefix: prefixOf(hosts[0]) }))
    await run.line(({ type }) => type === 'ready', 60_000)
    const script = `fetch('http://${hosts[0].address}:4802/').then(({ status }) => console.log(status))`
    const [ip, ...args] = [...prefixOf(hosts[1]), process.execPath, '-e', script]
    const statusOfPage = async () => Number((await promisify(execFile)(ip, args)).stdout)

    assert.equal(await statusOfPage(), 403)
    await laptop.cli('lan', 'trust')
    assert.equal(await statusOfPage(), 200)
  })

  for (const [locale, w] of [
    ['en', en],
    ['es', es]
  ] as const)
    it(`joins from its page, after listing the exposed shares (${locale})${ifChromium} @long`, async function () {
      if (chromium === undefined) this.skip()
      const { laptop, other, hosts } = await start()
      const page = await pageOf(test, laptop, hosts[0], locale)

      await page.getByText(w.boundary.strangers(1, false)).waitFor()
      await inspect(page, `strangers-${locale}`)
      await button(page, w.boundary.join).click()
      await page.getByText(w.boundary.exposes(w.boundary.audiences.lan, 'shared')).waitFor()
      await inspect(page, `join-${locale}`)
      await button(page.locator('dialog'), w.boundary.join).click()

      await page.getByText(w.boundary.strangers(1, false)).waitFor({ state: 'detached' })
      await assertFindsFile(other, laptop)
    })
})

describe(`A node behind a router${ifRouters} @long`, function () {
  this.timeout(240_000)
  const test = perTest()
  skipWithoutRouters()

  it('downloads a link from a server, and shows the server nothing', async () => {
    const net = test.use(await HomeNodes.create({ homes: ['plain'], servers: 1 }))
    const [ana, server] = await Promise.all([
      net.start({ home: 0 }, 'ana'),
      net.start({ server: 0 }, 'server')
    ])
    await writeFile(join(server.folder, 'map.txt'), 'a map')
    await server.share(join(server.folder, 'map.txt'))
    await writeFile(join(ana.folder, 'diary.txt'), 'a diary')
    await ana.share(join(ana.folder, 'diary.txt'))

    const { link } = await eventually(() => server.link(join(server.folder, 'map.txt')), WITHIN)
    const { path } = await ana.get({ target: link })

    assert.equal(await readFile(path, 'utf8'), 'a map')
    assert.deepEqual([await everyoneOf(ana), await everyoneOf(server)], ['lan', 'internet'])
    assert.deepEqual(await server.browse(ana.peerId), [])
    assert.deepEqual((await server.status()).boundary?.refusals, [])
  })

  it('becomes a server when a public peer arrives at the port that its owner has forwarded', async () => {
    const net = test.use(await HomeNodes.create({ homes: ['forwarding', 'plain'], servers: 0 }))
    const ana = await net.start({ home: 0 }, 'ana')
    assert.equal(await everyoneOf(ana), 'lan')

    const ben = await net.start({ home: 1 }, 'ben', undefined, { bootstrap: ['/ip4/11.2.0.1/tcp/4801'] })

    await findsAndFetches(ben, ana, 1_000)
    assert.equal(await everyoneOf(ana), 'internet')
  })

  it(`receives a code through a server from its page, without joining the Internet${ifChromium}`, async function () {
    if (chromium === undefined) this.skip()
    const net = test.use(await HomeNodes.create({ homes: ['plain', 'plain'], servers: 1 }))
    const server = await net.start({ server: 0 }, 'server')
    const [ana, ben] = await Promise.all([
      net.start({ home: 0 }, 'ana'),
      net.start({ home: 1 }, 'ben', server)
    ])
    await waitUntilReachable(ben)
    const page = await pageOf(test, ana, net.internet.homes[0]!, 'en')
    const code = await codeOf(test, ben, net.internet.homes[1]!)

    await enter(page.getByRole('searchbox'), `p2pnode get ${code} --bootstrap 11.1.0.1:4801`)

    const saved = await eventually(
      () => readFile(join(ana.folder, 'downloads', 'ticket.txt'), 'utf8'),
      WITHIN
    )
    assert.deepEqual([saved, await everyoneOf(ana)], ['a ticket', 'lan'])
  })
})
