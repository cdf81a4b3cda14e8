/**
 * The text of office documents over HTTP: what is extracted, and who may read it.
 */
import assert from 'node:assert/strict'
import { copyFile, mkdir, readdir } from 'node:fs/promises'
import { dirname, join } from 'node:path'
import { MAX_DOCUMENT_BYTES, MAX_PREVIEW_LENGTH } from '../../src/adapters/files/text/extraction.ts'
import { TextThread } from '../../src/adapters/files/text/text-thread.ts'
import type { RunningNode } from '../../src/daemon.ts'
import type { Audience, Content } from '../../src/node/api/api.ts'
import { eventually } from '../../src/testnet/index.ts'
import {
  doc,
  docx,
  encryptedOfficeFile,
  epub,
  odp,
  ods,
  odt,
  pptx,
  rtf,
  xlsx,
  zipBomb
} from '../support/documents.ts'
import { startDaemon } from '../support/running-daemon.ts'
import { type Caller, serve } from './api-nodes.ts'
import { LocalNodes, WITHIN } from './local-nodes.ts'
import { getSent, send } from './send-nodes.ts'

const { signal } = new AbortController()

describe('the text preview of an office document', () => {
  const resources = new AsyncDisposableStack()
  let nodes: LocalNodes
  let ana: RunningNode
  let ben: RunningNode
  let callers: [admin: Caller, user: Caller, viewer: Caller]

  const preview = (target: string, caller = callers[0]) =>
    caller.call('GET', `content/${encodeURIComponent(target)}?text=true&timeoutMs=1000`)
  const write = (name: string): Promise<string> => nodes.write(name, docx([`text of ${name}`]))

  async function share({ node }: RunningNode, file: Promise<string>, to: Audience = 'all') {
    const { id, path } = await node.share(await file, { to })
    await node.scan(id, { signal })
    return await node.link(path)
  }

  /** Asserts which roles get the text, and that each role gets the same status for the file's bytes. */
  async function assertReaders(target: string, expected: boolean[]): Promise<void> {
    for (const [i, caller] of callers.entries()) {
      const { status, text } = await preview(target, caller)
      const bytes = await caller.call(
        'GET',
        `content/${encodeURIComponent(target)}?preview=true&timeoutMs=1000`
      )
      assert.deepEqual([text.includes('text of'), status], [expected[i], bytes.status], `role ${i}: ${text}`)
    }
  }

  before(async () => {
    nodes = resources.use(await LocalNodes.inMemory())
    ana = await nodes.start('ana')
    ben = await nodes.start('ben', [ana])
    const admin = await serve(ana.node, resources)
    callers = [admin, await admin.account('cem', 'user'), await admin.account('dan', 'viewer')]
  })
  after(() => resources.disposeAsync())

  for (const [format, fileOf] of Object.entries({ docx, doc, rtf, odt, pptx, odp, xlsx, ods, epub }))
    it(`has the visible text of a peer's ${format} file, and saves nothing`, async () => {
      const file = nodes.write(`a.${format}`, fileOf(['first <b>part', 'second part'], 'hidden'))
      const { json, text } = await preview((await share(ben, file)).link)

      assert.match(text, /first <b>part.*second part/)
      assert.doesNotMatch(text, /hidden|problem/)
      if (format === 'pptx' || format === 'odp')
        assert.deepEqual(json.sections[1], { page: 2, text: 'second part' })
      assert.deepEqual(
        [ana.node.downloads(), await readdir(ana.node.status().downloads).catch(() => [])],
        [[], []]
      )
    })

  for (const [problem, bytes] of [
    ['encrypted', encryptedOfficeFile()],
    ['damaged', docx(['lost']).subarray(0, 60)],
    ['no-text', docx([])],
    ['too-large', zipBomb(100, 2 ** 30)]
  ] as const)
    it(`reports a document as ${problem}`, async () => {
      const { cid } = await share(ana, nodes.write(`${problem}.docx`, bytes))
      assert.deepEqual((await preview(cid)).json, { sections: [], problem })
    })

  it('cuts a long text, and reports that', async () => {
    const file = nodes.write('long.docx', docx(['word '.repeat(MAX_PREVIEW_LENGTH / 4)]))
    const { sections, problem } = (await preview((await share(ana, file)).cid)).json
    assert.deepEqual([sections[0].text.length, problem], [MAX_PREVIEW_LENGTH, 'cut'])
  })

  it("is for administrators and users if the file is public, but not in this node's restricted share", async () => {
    await assertReaders((await share(ben, write('public.docx'))).link, [true, true, false])
    await assertReaders((await share(ana, write('family.docx'), [ben.peerId])).cid, [true, false, false])
  })

  it("is only for administrators if the file is in a peer's restricted share", async () => {
    const { link } = await share(ben, write('restricted.docx'), [ana.peerId])
    await assertReaders(link.replace(/[+?&]restricted=1/, ''), [true, false, false])
  })

  it('is only for administrators if the file is private, and for nobody where a share withholds it', async () => {
    const { cid, path } = await getSent(ana, (await send(ben, [await write('private.docx')], true)).code)
    await assertReaders(cid, [true, false, false])

    await write('Course/open.docx')
    await copyFile(path, join(nodes.path('Course'), 'private.docx'))
    await share(ana, Promise.resolve(nodes.path('Course')))
    await assertReaders(`${ana.peerId}/Course/open.docx`, [true, true, false])
    await assertReaders(`${ana.peerId}/Course/private.docx`, [false, false, false])
    await assertReaders(cid, [true, false, false])
  })

  it("is for nobody once a peer's file is blocked", async () => {
    const { cid, link } = await share(ben, write('blocked.docx'))
    await assertReaders(link, [true, true, false])
    await ana.node.access.block(cid)
    await assertReaders(link, [false, false, false])
  })

  it("stays available, like the bytes, if a file in this node's own share is blocked", async () => {
    const { cid } = await share(ana, write('blocked here.docx'))
    await ana.node.access.block(cid)
    await assertReaders(cid, [true, true, false])
  })

  it('is read from a download', async () => {
    const { id } = await getSent(ana, (await share(ben, write('Saved/a.docx').then(dirname))).link)
    await assertReaders(`download:${id}/a.docx`, [true, true, false])
  })

  it('leaves a code unused', async () => {
    const { code } = await send(ben, [await write('sent.docx')], true)
    assert.equal((await preview(code)).status, 400)
    assert.equal((await getSent(ana, code)).state, 'done')
  })
})

describe('the text preview of a hand-in', () => {
  it("is only for the collector's administrators", async () => {
    await using net = await LocalNodes.onLoopback()
    await using resources = new AsyncDisposableStack()
    await mkdir(net.path('box'))
    const box = resources.use(await startDaemon(net.path('box'), { name: 'box' }))
    await box.node.group.create('class')
    const ben = await net.join('ben', { dial: true, join: (await box.node.group.invite('ben')).link }, [])
    const { id } = await box.node.groupFolders.create('Homework', { inbox: true })
    await eventually(() => ben.api.groupFolders.join('Homework'), WITHIN)
    await net.write('ben/downloads/Homework/ben/essay.docx', docx(['zebras']))

    const admin = await serve(box.node, resources)
    const path = `content/${encodeURIComponent(`group-folder:${id}/ben/essay.docx`)}?text=true`
    await eventually(async () => assert.match((await admin.call('GET', path)).text, /zebras/), WITHIN)
    assert.equal((await (await admin.account('cem', 'user')).call('GET', path)).status, 404)
  })
})

describe('the thread for text previews', () => {
  const bytes = docx(['some text'])
  const expected = { sections: [{ text: 'some text' }], problem: undefined }
  const never = new Promise<void>(() => {})
  let thread: TextThread

  /** @param onRead - awaited before each read. The first one fetches the file, and the second has the thread */
  function aContent(onRead: (count: number) => unknown = () => {}, size = bytes.length): Content {
    let count = 0
    async function* read(): AsyncGenerator<Uint8Array> {
      await onRead(++count)
      yield bytes
    }
    return { cid: '', name: 'a.docx', mime: '', size, read, close: () => {} }
  }

  beforeEach(() => {
    thread = new TextThread({ onProblem: () => {} })
  })
  afterEach(() => thread.stop())

  it('refuses a large file without reading it', async () => {
    const content = aContent(() => assert.fail('read'), MAX_DOCUMENT_BYTES + 1)
    assert.deepEqual(await thread.preview(content, signal), { sections: [], problem: 'too-large' })
  })

  it('is not held up by a file that has not arrived', async () => {
    void thread.preview(
      aContent(() => never),
      signal
    )
    assert.deepEqual(await thread.preview(aContent(), signal), expected)
  })

  it('runs one preview at a time, and ends it with its request', async () => {
    const request = new AbortController()
    const [hasTurn, isFetched] = [Promise.withResolvers<void>(), Promise.withResolvers<void>()]
    const stuck = aContent(count => count === 2 && Promise.all([hasTurn.resolve(), never]))
    const first = assert.rejects(thread.preview(stuck, request.signal), { name: 'AbortError' })
    await hasTurn.promise

    const waiting = aContent(count => (count === 1 ? isFetched.resolve() : assert.ok(request.signal.aborted)))
    const second = thread.preview(waiting, signal)
    await isFetched.promise
    await new Promise(setImmediate)
    request.abort()

    assert.deepEqual(await Promise.all([first, second]), [undefined, expected])
  })
})
