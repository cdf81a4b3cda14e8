/**
 * Tests which data and actions non-admin accounts can access on a real node.
 */

import assert from 'node:assert/strict'
import { createHash } from 'node:crypto'
import { dirname, join } from 'node:path'
import { setTimeout as sleep } from 'node:timers/promises'
import { contentTicket } from '../../src/adapters/http/guard.ts'
import { Sessions, SessionsFile } from '../../src/adapters/http/index.ts'
import { cidText } from '../../src/content/index.ts'
import type { RunningNode } from '../../src/daemon.ts'
import { formatEncryptedLink } from '../../src/encryption/index.ts'
import type { Audience } from '../../src/node/api/api.ts'
import { Caller, serve, until } from './api-nodes.ts'
import { LocalNodes } from './local-nodes.ts'
import { getSent, send } from './send-nodes.ts'

describe('non-administrator accounts', () => {
  const resources = new AsyncDisposableStack()
  const { signal } = new AbortController()
  let nodes: LocalNodes
  let ana: RunningNode
  let ben: RunningNode
  let owner: Caller
  let user: Caller
  let viewer: Caller
  let publicCid: string
  /** The cids of private files, whose names and contents contain `private`. */
  const privateCids: string[] = []

  const share = async ({ node }: RunningNode, name: string, to: Audience): Promise<string> => {
    const { id, path } = await node.share(await nodes.write(name, `text of ${name}`), { to })
    await node.scan(id, { signal })
    return (await node.link(path)).cid
  }
  const codeFor = async (from: RunningNode, name: string): Promise<string> =>
    (await send(from, [await nodes.write(name, `text of ${name}`)], true)).code

  before(async () => {
    nodes = resources.use(await LocalNodes.inMemory())
    ana = await nodes.start('ana')
    ben = await nodes.start('ben', [ana])
    owner = await serve(ana.node, resources)
    user = await owner.account('cem', 'user')
    viewer = await owner.account('dan', 'viewer')
    publicCid = await share(ana, 'public.txt', 'all')
    privateCids.push(
      (await getSent(ben, await codeFor(ana, 'private-send.txt'))).cid,
      (await getSent(ana, await codeFor(ben, 'private-download.txt'))).cid
    )
    await owner.call('GET', 'search?text=private+search&timeoutMs=50')
    await ana.node.addWant('private want')
  })

  after(() => resources.disposeAsync())

  it("see none of the owner's `send` transfers, private downloads or searches in any list or event", async () => {
    const streams = await Promise.all([user, viewer].map(guest => guest.listen('GET', 'events?since=0')))
    await share(ana, 'marker.txt', 'all')
    await until(() => streams.every(({ text }) => text.includes('marker.txt')))
    const seen = streams.map(({ text }) => text)
    for (const guest of [user, viewer])
      for (const path of [
        'status',
        'shares',
        'served',
        'entries',
        'downloads',
        'uploads',
        'wants',
        'replicas',
        '/index'
      ])
        seen.push((await guest.call('GET', path)).text)
    for (const text of seen) assert.doesNotMatch(text, new RegExp(['private[- ]', ...privateCids].join('|')))
    assert.match((await viewer.call('GET', 'shares')).text, /public\.txt/)
  })

  it('can read public content, but no private content by cid, ticket, alias, link or download', async () => {
    assert.equal((await user.call('GET', `content/${publicCid}`)).text, 'text of public.txt')
    for (const cid of privateCids) {
      const ticket = (await user.call('POST', 'tickets', { target: cid })).json.path
      const encrypted = encodeURIComponent(
        formatEncryptedLink({ cid, addresses: [], key: new Uint8Array(32) })
      )
      for (const path of [
        `content/${cid}`,
        `content/${cid}?preview=true`,
        `content/${encrypted}`,
        ticket,
        `/get?file=${cid}`,
        `/download_file?file=${cid}`,
        `link?target=${cid}`
      ])
        assert.equal((await user.call('GET', path)).status, 404, path)
      assert.equal((await user.call('POST', 'downloads', { target: cid })).status, 404)
      assert.match((await owner.call('GET', `content/${cid}`)).text, /^text of private/)
    }
  })

  it('get no name or byte of a restricted share from any route or event @long', async () => {
    const heard = await Promise.all([user, viewer].map(caller => caller.listen('GET', 'events')))
    const path = dirname(await nodes.write('Medical/diagnosis.txt', 'confidential'))
    const { id } = await ana.node.share(path, { to: [ben.peerId] })
    await ana.node.scan(id, { signal })
    const cids = await Promise.all(
      [path, join(path, 'diagnosis.txt')].map(async each => (await ana.node.link(each)).cid)
    )
    await getSent(ben, (await ana.node.link(path)).link)

    const { paths } = (await owner.call('GET', 'openapi.json')).json
    const routes = Object.entries<Record<string, { parameters?: Array<{ name: string }> }>>(paths).flatMap(
      ([route, methods]) =>
        Object.entries(methods).flatMap(([method, { parameters = [] }]) =>
          /logout|\/events$/.test(route)
            ? []
            : { method: method.toUpperCase(), route, names: parameters.map(({ name }) => name) }
        )
    )
    // No value contains a secret name, so none can be echoed.
    const values = [...cids, id, ana.peerId, `${ana.peerId}/`, 'diag', 'ext:txt']
    const answersFor = async (caller: Caller) => {
      const answers: Array<{ request: string; answer: { text: string } }> = []
      for (const { method, route, names } of routes)
        for (const value of names.length === 0 && method === 'GET' ? [''] : values) {
          const fields = names.filter(name => /^(cid|target|place|text|peer|id|path|key)$/.test(name))
          const query = new URLSearchParams([
            ...fields.map(name => [name, value]),
            ...(names.includes('timeoutMs') ? [['timeoutMs', '50']] : [])
          ] as [string, string][])
          const url = `${route.replace(/^(\/api\/v1)?\//, '').replaceAll(/\{\w+\}/g, encodeURIComponent(value))}?${query}`
          const body = /GET|HEAD/.test(method)
            ? undefined
            : { target: value, place: value, text: value, timeoutMs: 50 }
          // Some requests wait for content that no source offers.
          const answering = caller.listen(method, url, body).then(
            answer => answers.push({ request: `${method} ${url}`, answer }),
            () => {}
          )
          await Promise.race([answering, sleep(100)])
        }
      await sleep(1_000)
      return answers.flatMap(({ request, answer }) =>
        /Medical|diagnosis|confidential/.test(answer.text) ? request : []
      )
    }

    assert.ok(routes.length > 100)
    assert.deepEqual(await Promise.all([user, viewer].map(answersFor)), [[], []])
    for (const alias of ['index', 'show_files', 'metrics'])
      assert.doesNotMatch((await user.call('GET', `/${alias}`)).text, /Medical|diagnosis/)
    assert.equal((await owner.call('GET', `content/${cids[1]}`)).text, 'confidential')

    await ana.node.unshare(path)
    await until(() => heard.every(({ text }) => text.includes('share:removed')))
    for (const { text } of heard) assert.doesNotMatch(text, /Medical|diagnosis/)
  })

  it('can neither find nor read a file that a peer shares only with this node', async () => {
    const cid = await share(ben, 'confidential.txt', [ana.peerId])
    for (const path of [`browse/${ben.peerId}`, 'search?text=confidential&timeoutMs=500'])
      assert.doesNotMatch((await user.call('GET', path)).text, /confidential\.txt/)
    const link = encodeURIComponent(`p2p:${cid}?p=${ben.node.status().addresses[0]}`)
    for (const query of ['?preview=true', ''])
      assert.equal((await user.call('GET', `content/${link}${query}`)).status, 404)
  })

  it('cannot use a content ticket (access token in a URL) to read a file that their role forbids', async () => {
    const ticket = contentTicket(createHash('sha256').update(viewer.token).digest('base64url'), publicCid)
    assert.equal((await viewer.call('GET', `content/${publicCid}?ticket=${ticket}`)).status, 403)
  })

  it("cannot open the owner's search results by row number, or delete the owner's saved searches or private downloads", async () => {
    const guest = await owner.account('eva', 'user')
    await owner.call('GET', 'search?text=public&timeoutMs=50')
    assert.equal((await guest.call('GET', 'content/1')).status, 400)
    assert.equal((await guest.call('DELETE', `wants/${ana.node.wants()[0]?.id}`)).status, 404)
    assert.equal((await guest.call('DELETE', `downloads/${ana.node.downloads()[0]?.id}`)).status, 404)
    await guest.call('GET', 'search?text=public&timeoutMs=50')
    assert.equal((await guest.call('GET', 'content/1')).text, 'text of public.txt')
  })

  it('can change only the downloads that they started, and receive an event when one of those downloads is removed', async () => {
    const [owners, own] = [await share(ben, 'owners.txt', 'all'), await share(ben, 'own.txt', 'all')]
    const { id } = await getSent(ana, (await ben.node.link(owners)).link)
    const joined = await user.call('POST', 'downloads', { target: (await ben.node.link(owners)).link })
    assert.equal(joined.json.id, id)
    assert.equal((await user.call('DELETE', `downloads/${id}`)).status, 403)
    for (const verb of ['pause', 'resume'])
      assert.equal((await user.call('POST', `downloads/${id}/${verb}`)).status, 403)
    assert.equal(
      (await user.call('POST', 'downloads', { target: joined.json.cid, update: true })).status,
      400
    )
    const started = await user.call('POST', 'downloads', { target: (await ben.node.link(own)).link })
    assert.deepEqual([joined.json.readOnly, started.json.readOnly], [true, undefined])
    const events = await user.listen('GET', 'events')
    assert.equal((await user.call('DELETE', `downloads/${started.json.id}`)).status, 200)
    await until(() => events.text.includes('"removed":true'))
  })

  it('reorder and clear only their own downloads', async () => {
    const guest = await owner.account('finn', 'user')
    const queue = async (caller: Caller, text: string) =>
      (
        await caller.call('POST', 'downloads', {
          target: cidText('raw', createHash('sha256').update(text).digest())
        })
      ).json.id
    const [owners, first, second] = [
      await queue(owner, 'a'),
      await queue(guest, 'b'),
      await queue(guest, 'c')
    ]
    await guest.call('POST', `downloads/${second}/resume?first=true`)
    assert.deepEqual(
      ana.node
        .downloads()
        .slice(-3)
        .map(({ id }) => id),
      [owners, second, first]
    )
    for (const id of [owners, first, second]) await ana.node.cancel(id)

    const before = ana.node.downloads().map(({ id }) => id)
    await guest.call('POST', 'downloads', {
      target: (await ben.node.link(await share(ben, 'finns.txt', 'all'))).link
    })
    await until(() => ana.node.downloads().at(-1)?.state === 'done')
    assert.equal((await guest.call('POST', 'downloads/clear')).json.downloads.length, 1)
    assert.doesNotMatch(
      JSON.stringify((await guest.call('GET', 'downloads?all=true')).json.downloads),
      /"cleared"/
    )
    assert.deepEqual(
      ana.node.downloads().map(({ id }) => id),
      before
    )
  })

  it('cannot see the saved searches of another account, or the downloads that it started with a transfer code', async () => {
    const { json } = await user.call('POST', 'downloads', { target: await codeFor(ben, 'for-cem.txt') })
    await user.call('POST', 'wants', { text: 'for-cem' })
    await until(async () => (await user.call('GET', `content/${json.cid}`)).text === 'text of for-cem.txt')
    for (const list of ['downloads', 'wants']) {
      assert.match((await user.call('GET', list)).text, /for-cem/)
      assert.doesNotMatch((await viewer.call('GET', list)).text, /for-cem/)
    }
  })

  it('cannot put a .p2pignore into a share, by upload or by download', async () => {
    const { json: minutes } = await owner.call('PUT', 'files?path=minutes.txt', 'minutes')
    for (const name of ['.p2pignore', 'a/.p2pignore.txt', ' .P2PIGNORE. ', '.p2pignore/a']) {
      assert.equal((await user.call('PUT', `files?path=${encodeURIComponent(name)}`, '*')).status, 400)
      assert.equal((await user.call('POST', '/put', { name, content: '*' })).status, 400)
    }
    const { code } = await send(ben, [dirname(await nodes.write('shared/.p2pignore', '*.txt\n'))])
    const { json } = await user.call('POST', 'downloads', { target: code })
    assert.equal(json.path, join(minutes.path, '../../from accounts/shared'))
  })

  it('receive a folder that their saved search downloads under "from accounts", so it cannot merge into a share of the same name', async () => {
    await owner.call('PUT', 'files?path=agenda.txt', 'agenda')
    const { id, path } = await ben.node.share(dirname(await nodes.write('other/shared/extra.txt', 'extra')))
    await ben.node.scan(id, { signal })
    const { cid } = await ben.node.link(path)
    await user.call('POST', 'wants', { text: `cid:${cid}`, get: true })
    const download = () => ana.node.downloads().find(each => each.cid === cid)
    await until(() => download()?.state === 'done')
    assert.match(download()?.path ?? '', /from accounts/)
  })

  it('lose their open event streams on account removal, password change and logout', async () => {
    const endings: Record<string, (guest: Caller) => ReturnType<Caller['call']>> = {
      removed: () => owner.call('DELETE', 'users/removed'),
      changed: guest => guest.call('PUT', 'users/changed/password', { password: 'another one' }),
      left: guest => guest.call('POST', 'logout')
    }
    for (const [name, end] of Object.entries(endings)) {
      const guest = await owner.account(name, 'admin')
      const stream = await guest.listen('GET', 'events')
      assert.equal((await end(guest)).status, 200)
      await until(() => stream.isOver)
      assert.equal((await guest.call('GET', 'status')).status, 401)
    }
  })

  it('lose their sessions permanently if the account list is lost', async () => {
    const start = async (): Promise<Caller> =>
      serve(ana.node, resources, await Sessions.open(new SessionsFile(nodes.folder)))
    const { token } = await (await start()).account('fay', 'admin')
    const restarted = await start()
    await restarted.account('fay', 'viewer')
    assert.equal((await new Caller(restarted.url, token).call('GET', 'status')).status, 401)
  })
})
