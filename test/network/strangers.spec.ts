import assert from 'node:assert/strict'
import { readFile, writeFile } from 'node:fs/promises'
import { join } from 'node:path'
import { inspect } from 'node:util'
import type { Registrar } from '@libp2p/interface-internal'
import { boundaryProblems } from '../../src/node/network/peers/boundary-text.ts'
import { eventually, Testnet } from '../../src/testnet/index.ts'
import { HOLDER } from './local-nodes.ts'

const WITHIN = { within: 120_000 }
const [HOUSEMATE, LAPTOP, GUEST] = [0, 1, 2]
const FILES = ['taxes.txt', 'diary.txt', 'menu.txt']
const HOME_PREFIX = '/ip4/10.0.'
const CAFE = 1
const ON_INTERNET = { announce: ['/ip4/11.0.0.1/tcp/4801'] }

let net: Testnet

/** Returns the names of the other nodes' files that a search finds. */
const finds = async (index: number) =>
  (await net.node(index).search('ext:txt')).hits
    .flatMap(({ name }) => (name === FILES[index] ? [] : name))
    .sort()
const boundaryOf = async (index: number) => (await net.node(index).status()).boundary ?? assert.fail()

const untilFinds = (index: number, ...names: string[]) =>
  eventually(async () => assert.deepEqual(await finds(index), names), WITHIN)
const untilWarned = (index: number) =>
  eventually(async () => {
    const { warningDetails } = await net.node(index).status()
    return warningDetails.find(({ reason = '' }) => /stranger|refused/.test(reason)) ?? assert.fail()
  }, WITHIN)

/** Starts two nodes at home and a guest in a cafe, each with one file. */
async function startAtHome(node = (_: number) => ({}), cafe = [GUEST]) {
  net = await Testnet.start({ nodes: 3, lans: [[HOUSEMATE, LAPTOP], cafe], time: 'virtual', node })
  const files = await Promise.all(FILES.map((name, index) => net.shareFile(index, name)))
  await untilFinds(LAPTOP, 'taxes.txt')
  return { taxes: files[HOUSEMATE]!, diary: files[LAPTOP]! }
}

async function moveToCafe() {
  net.move(LAPTOP, CAFE)
  const { reason, message } = await untilWarned(LAPTOP)
  assert.equal(reason, 'strangers-on-lan')
  return message
}

async function shareWith(index: number, name: string, peerId: string) {
  const path = join(net.node(index).folder, name)
  await writeFile(path, name)
  await net.node(index).share(path, { to: [peerId] })
}

describe('A laptop in a cafe', () => {
  afterEach(() => Testnet.stopAll())

  it('sends no name, cid, query or address from home through its second adapter', async () => {
    const { taxes, diary } = await startAtHome(undefined, [LAPTOP, GUEST])
    await untilWarned(LAPTOP)

    await net.node(HOUSEMATE).search('divorce')
    await net.node(LAPTOP).search('diagnosis')
    await net.node(LAPTOP).get({ target: taxes.cid })
    await net.shareFile(HOUSEMATE, 'salary.txt')
    await net.sleep(120_000)

    const seen = net.trace().filter(({ to }) => to === GUEST)
    const text = inspect(seen, { depth: null, maxArrayLength: null, maxStringLength: null })
    const secrets = ['taxes', 'diary', 'salary', 'divorce', 'diagnosis', taxes.cid, diary.cid]
    for (const secret of [...secrets, net.node(HOUSEMATE).peerId, HOME_PREFIX])
      assert.ok(!text.includes(secret), secret)
    assert.deepEqual(
      new Set(seen.flatMap(({ protocol, type }) => (/^(mdns|\/ipfs\/(id|ping))/.test(protocol) ? [] : type))),
      new Set(['refused'])
    )
    assert.deepEqual(await finds(GUEST), [])
  })

  it('serves nothing to a stranger who knows its PeerId and a cid', async () => {
    const { diary } = await startAtHome()
    await moveToCafe()
    const [guest, { peerId }] = [net.node(GUEST), net.node(LAPTOP)]

    assert.deepEqual(await guest.browse(peerId), [])
    await assert.rejects(guest.get({ target: diary.cid, timeoutMs: 20_000 }), { code: /not-found|no-source/ })
    await assert.rejects(guest.get({ target: `${peerId}/diary.txt` }), { code: 'not-found' })
  })

  it('lets a stranger who has its link know why it serves nothing', async () => {
    const { diary } = await startAtHome()
    await moveToCafe()
    const { link } = await net.node(LAPTOP).link(diary.cid)

    await assert.rejects(net.node(GUEST).get({ target: link, timeoutMs: 20_000 }), {
      code: 'no-source',
      reason: 'refused-as-stranger',
      message: /on that computer, run: p2pnode lan trust$/
    })
  })

  it("closes an embedder's protocol to a stranger, in both directions", async () => {
    const PROTOCOL = '/example/hello/1.0.0'
    const heard: number[] = []
    const hello =
      (index: number) =>
      ({ registrar }: { registrar: Registrar }) => ({
        start: () =>
          registrar.handle(PROTOCOL, stream => stream.addEventListener('message', () => heard.push(index))),
        stop: () => registrar.unhandle(PROTOCOL)
      })
    await startAtHome(index => ({ libp2p: { services: { hello: hello(index) } } }), [LAPTOP, GUEST])
    await untilWarned(LAPTOP)

    const open = async (from: number, to: number) =>
      (await net.node(from).libp2p.dialProtocol(net.node(to).libp2p.peerId, PROTOCOL)).send(Uint8Array.of(1))
    await Promise.allSettled([open(GUEST, LAPTOP), open(LAPTOP, HOUSEMATE)])
    await assert.rejects(open(LAPTOP, GUEST))
    await net.sleep(5_000)

    assert.deepEqual(heard, [HOUSEMATE])
  })

  it('still serves a share for one peer, and downloads what its user aims at a stranger', async () => {
    await startAtHome()
    await moveToCafe()
    const [guest, laptop] = [net.node(GUEST), net.node(LAPTOP)]

    await shareWith(LAPTOP, 'receipt.txt', guest.peerId)
    await untilFinds(GUEST, 'receipt.txt')
    const { path } = await laptop.get({ target: `${guest.peerId}/menu.txt` })

    assert.equal(await readFile(path, 'utf8'), 'menu.txt')
  })

  it('joins a named peer until `disconnect`, through a restart, and brings no name from home', async () => {
    await startAtHome()
    assert.match(await moveToCafe(), /1 node on this LAN.*p2pnode lan trust 10\.1\.0\.0\/16$/)
    const { address, peerId } = net.node(GUEST)

    await net.node(LAPTOP).connect(address)
    await untilFinds(GUEST, 'diary.txt')
    await net.restart(LAPTOP)
    await untilFinds(LAPTOP, 'menu.txt')

    await net.node(GUEST).stop()
    await net.node(LAPTOP).disconnect(peerId)
    await net.restart(GUEST)
    await net.sleep(60_000)
    assert.deepEqual(
      await net
        .node(GUEST)
        .browse(net.node(LAPTOP).peerId)
        .catch(() => []),
      []
    )
    await net.restart(LAPTOP)
    await untilWarned(LAPTOP)
    assert.deepEqual((await boundaryOf(LAPTOP)).named, [])
  })

  it('tells a peer that names it why it is refused', async () => {
    await startAtHome()
    await moveToCafe()
    await eventually(async () => {
      const status = await net.node(GUEST).status()
      const problems = boundaryProblems(status.boundary!, status.peerId)
      assert.partialDeepStrictEqual(problems, [{ reason: 'refused-as-stranger' }])
    }, WITHIN)

    await net.node(GUEST).connect((await boundaryOf(GUEST)).refusals[0]!.peerId)

    const { reason, message } = await untilWarned(GUEST)
    assert.equal(reason, 'refused-by-named-peer')
    assert.match(message, /on that computer, run: p2pnode lan trust$/)
  })

  it('takes no replica from a stranger, unless it has pledged space for that peer', async () => {
    await startAtHome(index => (index === LAPTOP ? { pledge: { ...HOLDER.pledge, forAll: true } } : {}))
    await moveToCafe()
    const guest = net.node(GUEST)
    const path = join(guest.folder, 'thesis.txt')
    await writeFile(path, 'thesis')
    const isHeld = async () => {
      await guest.put({ path, replicas: 1 }).catch(() => {})
      return (await net.node(LAPTOP).replicas()).replicas.length > 0
    }
    assert.equal(await isHeld(), false)

    await net.restart(LAPTOP, { pledge: { ...HOLDER.pledge, peers: [guest.peerId] } })

    await eventually(isHeld, WITHIN)
  })
})

describe('A housemate on the Internet', () => {
  afterEach(() => Testnet.stopAll())

  it('is a stranger until it is named', async () => {
    await startAtHome()
    await net.restart(HOUSEMATE, ON_INTERNET)

    const { reason, message } = await untilWarned(LAPTOP)
    assert.equal(reason, 'strangers-on-internet')
    assert.match(message, /p2pnode connect 10\.0\.[\d.]+:4801$/)
    assert.deepEqual(await finds(HOUSEMATE), [])

    await net.node(LAPTOP).connect(net.node(HOUSEMATE).peerId)
    await untilFinds(HOUSEMATE, 'diary.txt')
    assert.equal((await boundaryOf(LAPTOP)).everyone, 'internet')
  })

  it('takes the nodes that name it off the Internet when it leaves, even if it names them too', async () => {
    await startAtHome()
    await net.restart(HOUSEMATE, ON_INTERNET)
    await net.node(LAPTOP).connect(net.node(HOUSEMATE).address)
    await net.node(HOUSEMATE).connect(net.node(LAPTOP).address)
    await eventually(async () => (await boundaryOf(LAPTOP)).everyone === 'internet', WITHIN)

    await net.restart(HOUSEMATE)
    await net.sleep(300_000)

    for (const index of [HOUSEMATE, LAPTOP]) assert.equal((await boundaryOf(index)).everyone, 'lan')
    await untilFinds(HOUSEMATE, 'diary.txt')
  })
})
