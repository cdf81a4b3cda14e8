/**
 * An inbox on an always-on computer, whose hand-ins the teacher's laptop follows.
 */
import assert from 'node:assert/strict'
import { mkdir, readFile, rm, writeFile } from 'node:fs/promises'
import { eventually } from '../../src/testnet/index.ts'
import { type Daemon, startDaemon } from '../support/running-daemon.ts'
import { type LocalNode, LocalNodes, WITHIN } from './local-nodes.ts'

const INBOX = 'box/downloads/Homework'
const HIS = 'ben/downloads/Homework/ben'

describe('An inbox that is forwarded', () => {
  let net: LocalNodes
  let box: Daemon
  let laptop: LocalNode
  let ben: LocalNode
  let cleo: LocalNode

  const startBox = () => startDaemon(net.path('box'), { name: 'box', downloads: net.path('box/downloads') })
  const share = (...flags: string[]) => box.command('share', net.path(INBOX), ...flags)
  const expectOnLaptop = (expected: Record<string, string>) =>
    eventually(async () => {
      const files = Object.entries(await net.read('laptop/downloads/Homework/ben'))
      assert.deepEqual(Object.fromEntries(files.filter(([path]) => !path.startsWith('.'))), expected)
    }, WITHIN)
  const expectOnBox = (path: string) => eventually(() => readFile(net.path(`${INBOX}/ben/${path}`)), WITHIN)

  before(async () => {
    net = await LocalNodes.onLoopback()
    await mkdir(net.path('box'))
    box = await startBox()
    await box.node.group.create('class')
    const join = async (name: string) =>
      net.join(name, { dial: true, join: (await box.node.group.invite(name)).link }, [])
    ;[laptop, ben, cleo] = [await join('laptop'), await join('ben'), await join('cleo')]

    await box.node.groupFolders.create('Homework', { inbox: true })
    await eventually(() => ben.api.groupFolders.join('Homework'), WITHIN)
    await net.write(`${HIS}/essay.txt`, 'zebras in week 1')
    await expectOnBox('essay.txt')
  })
  after(async () => {
    await box.stop()
    await net[Symbol.asyncDispose]()
  })

  it('is refused for anyone but named devices', async () => {
    for (const to of [[], ['--to', 'all'], ['--to', 'lan']]) {
      const { code, err } = await share('--include-received', ...to)
      assert.deepEqual([code, box.node.shares()], [2, []])
      assert.match(err, /only to named devices/)
    }
  })

  it('names the command for a withheld hand-in, which the preview includes only with the flag', async () => {
    assert.match((await share('--dry-run')).out, /essay.txt.*--to DEVICE --include-received/)
    assert.doesNotMatch((await share('--dry-run', '--include-received')).out, /essay.txt.*DEVICE/)

    await share('--to', laptop.peerId, '--wait')
    assert.match(box.node.shares()[0]?.errors[0]?.message ?? '', /--to DEVICE --include-received/)
  })

  it('stays withheld in a share to which an earlier release gave the flag', async () => {
    await box.stop()
    const path = net.path('box/data/shares.json')
    await writeFile(
      path,
      (await readFile(path, 'utf8')).replace(/"kind": ?"share"/, '$&,"includeReceived":true')
    )
    box = await startBox()
    for (const node of [laptop, ben, cleo]) await node.connect(box.address)

    const [saved] = await box.node.scan(undefined, { signal: AbortSignal.timeout(WITHIN.within) })
    assert.deepEqual([saved?.includeReceived, saved?.files, saved?.errors.length], [true, 0, 1])
  })

  it('delivers hand-ins while it has the flag, and keeps withdrawn ones, even after the member has left', async () => {
    assert.equal((await share('--to', laptop.peerId, '--include-received', '--text', '--wait')).code, 0)
    await eventually(() => laptop.follow({ target: `${box.peerId}/Homework` }), WITHIN)
    await expectOnLaptop({ 'essay.txt': 'zebras in week 1' })

    await rm(net.path(`${HIS}/essay.txt`))
    await net.write(`${HIS}/notes.txt`, 'notes')
    await expectOnLaptop({ 'essay.txt': 'zebras in week 1', 'notes.txt': 'notes' })
    await net.write(`${HIS}/essay.txt`, 'zebras in week 2')
    await net.write(`${HIS}/.p2pignore`, '!id_rsa')
    await net.write(`${HIS}/id_rsa`, 'an exercise')
    const expected = {
      id_rsa: 'an exercise',
      'essay (2).txt': 'zebras in week 1',
      'essay.txt': 'zebras in week 2',
      'notes.txt': 'notes'
    }
    await expectOnLaptop(expected)

    await share('--no-include-received')
    await net.write(`${HIS}/late.txt`, 'late')
    await eventually(() => assert.equal(box.node.shares()[0]?.errors[0]?.path, 'ben/late.txt'), WITHIN)
    await share('--include-received')

    await ben.api.groupFolders.leave('Homework')
    await ben.kill()
    await box.node.groupFolders.leave('Homework')
    await net.write(`${INBOX}/ben/notes.txt`, 'marked notes')
    await expectOnLaptop({ ...expected, 'late.txt': 'late', 'notes.txt': 'marked notes' })
  })

  it('cannot be opened to more than named devices', async () => {
    assert.match((await share('--to', 'all', '--yes')).err, /only to named devices/)
    await assert.rejects(box.node.setAudience(net.path(INBOX), 'lan'), /only to named devices/)
    assert.deepEqual(box.node.shares()[0]?.to, [laptop.peerId])
  })

  it('shows nothing to another member, or to an account, by name, text or cid', async () => {
    const { cid } = await box.node.link(net.path(`${INBOX}/ben/essay.txt`))
    const root = (await box.node.link(net.path(INBOX))).cid
    await eventually(async () => (await laptop.search('text:zebras')).hits.length === 2, WITHIN)

    for (const text of ['essay', 'text:zebras', cid, root])
      assert.deepEqual((await cleo.search({ text, timeoutMs: 1_000 })).hits, [])
    assert.doesNotMatch((await cleo.cli('browse', box.peerId)).out, /Homework|essay/)
    assert.notEqual((await cleo.cli('cat', `${box.peerId}/Homework/ben/essay.txt`)).code, 0)

    const credentials = { password: 'correct horse battery' }
    await box.client.request('POST /users', { body: { name: 'kim', role: 'user', ...credentials } })
    const { token } = await box.client.request('POST /login', { body: { user: 'kim', ...credentials } })
    const { id } = (await box.node.groupFolders.list())[0] ?? { id: 'Homework' }
    const paths = [
      ...[
        'shares',
        'entries',
        'group/folders',
        'follows',
        'downloads',
        'news',
        'uploads',
        'uploads/history',
        `browse/${box.peerId}`,
        'status',
        'lookup?name=essay.txt'
      ],
      ...['essay', 'text:zebras', cid, root].map(text => `search?timeoutMs=1000&text=${text}`),
      ...[box.peerId, 'shares', `group:${id}`].flatMap(place => [
        `listing?place=${place}`,
        `listing?place=${place}&path=Homework/ben`
      ]),
      ...[cid, root, net.path(`${INBOX}/ben/essay.txt`)].map(target => `link?target=${target}`),
      ...[cid, `${box.peerId}/Homework/ben/essay.txt`].map(target => `content/${encodeURIComponent(target)}`)
    ]
    const isRevealed = async (path: string, bearer?: string) => {
      const response = await box.request('GET', `/${path}`, undefined, bearer)
      const text = await response.text()
      return response.ok && /essay\.txt|zebras in|Homework/.test(text)
    }
    for (const path of paths) assert.equal(await isRevealed(path, token), false, path)
    assert.ok(await isRevealed(`content/${cid}`))

    for (const target of [cid, root, `${box.peerId}/Homework`])
      assert.equal((await box.request('POST', '/downloads', { target }, token)).ok, false, target)
    const archive = { place: box.peerId, path: 'Homework' }
    const mayArchive = async (bearer?: string) => (await box.request('POST', '/archives', archive, bearer)).ok
    assert.deepEqual([await mayArchive(token), await mayArchive()], [false, true])
  })
})
