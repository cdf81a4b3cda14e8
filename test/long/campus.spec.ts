import assert from 'node:assert/strict'
import { writeFile } from 'node:fs/promises'
import { setTimeout as wait } from 'node:timers/promises'
import { eventually } from '../../src/testnet/index.ts'
import type { ProcessNode } from '../../src/testnet/process-node.ts'
import { ADDRESS, PASSWORD, PROXY, startCampus, whyNoCampus } from '../network/campus.ts'
import { findsAndFetches, waitUntilReachable } from '../network/home-nodes.ts'

const SOON = { within: 60_000 }
const NGINX_TIMEOUT_MS = 60_000
const skipReason = await whyNoCampus()

describe(`A network that allows only a proxy${skipReason ? ` (skipped: ${skipReason})` : ''}`, () => {
  let resources: AsyncDisposableStack
  let campus: Awaited<ReturnType<typeof startCampus>>
  const connectionOf = (node: ProcessNode, to = campus.server) =>
    eventually(
      async () =>
        (await node.peers()).find(each => each.peerId === to.peerId && each.neighbour) ?? assert.fail(),
      SOON
    )

  beforeEach(async function () {
    resources = new AsyncDisposableStack()
    if (skipReason !== undefined) return this.skip()
    campus = await startCampus(resources)
  })
  afterEach(() => resources.disposeAsync())

  it('lets a member join, fetch and serve files, reconnect, and stay connected while idle', async () => {
    const { server } = campus
    const [ana, ben] = await Promise.all([campus.onCampus('ana'), campus.atHome('ben')])
    await server.group.create('class')
    for (const node of [ana, ben])
      await node.group.join((await server.group.invite(node.peerId.slice(-8))).link)
    await Promise.all([ana, ben].map(waitUntilReachable))
    assert.match((await connectionOf(ben)).address, /tcp\/4801/)
    assert.match((await connectionOf(server, ana)).address, /^\/ip4\/11\.1\.1\.1\/tcp\/\d+\/ws/)
    await findsAndFetches(ana, ben, 3e6)
    await campus.killProxy()
    await eventually(async () => (await ana.peers()).length === 0, SOON)
    await campus.startProxy()
    await findsAndFetches(ben, ana, 3e6)

    await ben.stop()
    const { since } = await connectionOf(ana)
    await wait(NGINX_TIMEOUT_MS + 10_000)
    assert.equal((await connectionOf(ana)).since, since)
    await campus.blockTcp()
    assert.match((await connectionOf(await campus.atHome('ben'))).address, /tls\/ws/)
  })

  it('allows downloads by share link in both directions without a bootstrap address', async () => {
    const authors = [
      await campus.onCampus('ana', { bootstrap: [ADDRESS] }),
      await campus.atHome('ben', { bootstrap: ['nas'] })
    ]
    const readers = [await campus.atHome('cai'), await campus.onCampus('dan')]
    for (const [i, author] of authors.entries()) {
      await waitUntilReachable(author)
      await findsAndFetches(campus.server, author, 100)
      const { link } = await author.link((await author.shares())[0]!.path)
      await campus.server.unshare((await campus.server.shares())[0]!.id)
      await readers[i]!.get({ target: link })
    }
  })

  it('lets a firewalled node with a public IP address exchange files with an outside node through a relay', async () => {
    await campus.runOnCampus('ip', 'address', 'add', '11.9.0.2/32', 'dev', 'eth0')
    await campus.runOnCampus(
      'nft',
      'table inet wall { chain out { type filter hook output priority 0; oifname eth0 th dport != 8888 drop; }; }'
    )
    const ana = await campus.onCampus('ana', { bootstrap: [ADDRESS] })
    const ben = await campus.net.start({ server: 1 }, 'ben', undefined, { bootstrap: ['11.1.0.1'] })
    await eventually(async () => (await ana.status()).reach.by === 'relay', SOON)
    await findsAndFetches(ana, ben, 100)
    await findsAndFetches(ben, ana, 100)
    assert.equal((await ana.peers()).find(({ peerId }) => peerId === ben.peerId)?.path, 'relayed')
  })

  it('connects forty peers through one proxy @alone', async () => {
    const script = `
      const { createNode } = await import('${new URL('../../src/index.ts', import.meta.url)}')
      const { eventually } = await import('${new URL('../../src/testnet/index.ts', import.meta.url)}')
      const nodes = await Promise.all(Array.from({ length: 40 }, (_, i) => createNode({
        data: '${campus.folder}/data' + i, downloads: '${campus.folder}/files' + i, lan: false, listen: [], bootstrap: '${ADDRESS}' })))
      await eventually(() => nodes.every(({ node }) => node.status().neighbours > 0 && node.status().reach.by === 'relay'), { within: 120000 })
      process.exit(0)`
    await writeFile(`${campus.folder}/class.mjs`, script)
    await campus.runOnCampus(process.execPath, `${campus.folder}/class.mjs`)
  })

  it('is diagnosed by doctor, which never prints the proxy password', async () => {
    const cases: Array<[string, Record<string, string>, RegExp]> = [
      [ADDRESS, { HTTPS_PROXY: PROXY }, /requires a password/],
      [ADDRESS, { HTTPS_PROXY: `http://ben:${PASSWORD}@${PROXY}` }, /rejected the user name or password/],
      [ADDRESS, { NODE_EXTRA_CA_CERTS: '' }, /certificate of files.example.org is not trusted/],
      [`${ADDRESS}:8443`, {}, /has blocked files.example.org:8443/],
      ['11.1.0.1', { HTTPS_PROXY: '' }, /if the port is blocked/]
    ]
    for (const [i, [address, variables, expected]] of cases.entries()) {
      const node = await campus.onCampus(`pupil${i}`, { bootstrap: [address], logLevel: 'debug' }, variables)
      await eventually(async () => {
        const report = JSON.stringify((await node.cli('doctor')).objects)
        assert.match(report, expected)
        assert.ok(!(report + node.run.stderr).includes(PASSWORD))
      }, SOON)
      await node.kill()
    }
  })
})
