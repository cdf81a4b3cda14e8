import assert from 'node:assert/strict'
import { readdirSync, rmSync } from 'node:fs'
import { dirname, join } from 'node:path'
import { generateKeyPair } from '@libp2p/crypto/keys'
import { lpStream } from '@libp2p/utils'
import { EnvelopeSigner, FOLDER_VERSION_ENVELOPE } from '../../src/adapters/libp2p/announce/envelope.ts'
import { parsePastedLink } from '../../src/content/index.ts'
import {
  decodeFollowMessage,
  decodeVersion,
  encodeFollowMessage,
  encodeVersion,
  type FolderByName,
  type VersionRequest,
  type VersionResponse
} from '../../src/wire/follow-message.ts'
import { PROTOCOL_IDS } from '../../src/wire/protocol-ids.ts'
import { perTest } from '../support/per-test.ts'
import { LocalNodes } from './local-nodes.ts'
import { textsIn } from './model/saving-law.ts'
import { send } from './send-nodes.ts'
import { ANA, BEN, CLEO, DAN, SharedCourse } from './shared-course.ts'

const stranger = new EnvelopeSigner(await generateKeyPair('Ed25519'), FOLDER_VERSION_ENVELOPE)

describe('Statements about the origin of a copy', () => {
  const test = perTest()
  let course: SharedCourse
  let lies = 0

  const start = async (options: { to?: number[] } = {}) => {
    course = test.use(await SharedCourse.start({ nodes: 4, ...options }))
  }

  /** Sends one request of the follow protocol from a node's host, without involving the node. */
  async function ask(from: number, to: number, folder: VersionRequest['folder']): Promise<VersionResponse> {
    const stream = await course
      .node(from)
      .libp2p.dialProtocol(course.node(to).libp2p.peerId, PROTOCOL_IDS.follow)
    const frames = lpStream(stream)
    const question = { author: course.ids[to]!, folder, after: 0, wait: false, once: true }
    await frames.write(encodeFollowMessage({ type: 'ask', ...question }))

    const response = decodeFollowMessage((await frames.read()).subarray())
    await stream.close()
    return response as VersionResponse
  }

  /** Returns the envelope that a peer signs now for one of its folders. */
  async function signed(owner: number = ANA, path = course.root): Promise<Uint8Array> {
    const { folder } = parsePastedLink((await course.node(owner).link(path)).link)
    const response = await ask(CLEO, owner, folder!)
    return response.type === 'newer' ? response.envelope : assert.fail('the owner signs nothing')
  }

  /** Makes Cleo's host answer every request of the follow protocol with this statement. */
  async function lie(envelope: Uint8Array, inside = ''): Promise<void> {
    await course.node(CLEO).libp2p.handle(
      PROTOCOL_IDS.follow,
      async stream => {
        const frames = lpStream(stream)
        await frames.read()
        lies++
        await frames.write(encodeFollowMessage({ type: 'newer', envelope, inside }))
        await stream.close()
      },
      { force: true }
    )
  }

  /** Lets Cleo download the course, and delete a file, so that no signature covers her copy. */
  async function saveAlteredCopy(): Promise<string> {
    const copy = await course.save(CLEO, course.at(ANA))
    rmSync(join(copy, 'worksheet.txt'))
    await course.rescan(CLEO)
    return copy
  }

  /** Lets Cleo download a folder of Dan that is named like the course, and has his own exam. */
  async function saveCounterfeit(): Promise<string> {
    const folder = join(course.newOutput(), 'Course')
    for (const path of ['syllabus.txt', 'Week/exam.txt']) course.write(path, folder)
    await course.node(DAN).share(folder)
    await course.settle()
    await course.save(CLEO, course.at(DAN))
    return folder
  }

  async function restrictTo(student: number): Promise<void> {
    await course.node(ANA).unshare(course.root)
    await course.node(ANA).share(course.root, { to: [course.ids[student]!] })
  }

  /** Sends a request that may fail, and lets its consequences spread. */
  async function attempt(request: Promise<unknown>): Promise<void> {
    await request.catch(error => assert.ok(error.code, error))
    await course.settle()
  }

  describe('by a lying holder', () => {
    beforeEach(() => {
      lies = 0
    })
    afterEach(() => assert.ok(lies > 0, 'nobody has asked the holder'))

    it('take no copy back with an old version', async () => {
      await start()
      await course.save(CLEO, course.at(ANA))
      const old = await signed()
      await course.publish('Week/exam.txt')
      const copy = await course.save(BEN, course.at(ANA))
      await course.stop(ANA)

      for (const inside of ['', 'Week']) {
        await lie(old, inside)
        await attempt(course.update(BEN, copy, { yes: true }))
        await attempt(course.update(BEN, course.at(CLEO, inside), { output: join(copy, inside), yes: true }))
        assert.equal(textsIn(copy).get('Week/exam.txt'), textsIn(course.root).get('Week/exam.txt'), inside)
      }
    })

    it('redirect no copy that has an owner', async () => {
      await start()
      const copy = await course.save(BEN, course.at(ANA))
      const foreign = await signed(DAN, await saveCounterfeit())
      const { payload } = (await stranger.open(await signed()))!
      const resigned = await stranger.sign(encodeVersion({ ...decodeVersion(payload), seq: 2 ** 50 }))
      await course.stop(ANA)

      for (const envelope of [foreign, resigned]) {
        await lie(envelope)
        await attempt(course.get(BEN, course.at(CLEO)))
        await assert.rejects(course.update(BEN, copy, { yes: true }), { code: 'unreachable' })
        assert.deepEqual(textsIn(copy), textsIn(course.root))
      }

      await course.restart(ANA)
      await course.assertIsHers(BEN, copy)
    })

    for (const inside of ['', 'Week', '../Week'])
      it(`have no unsigned content forwarded as the owner's, for the path "${inside}"${inside && ' @long'}`, async () => {
        await start()
        await saveCounterfeit()
        await lie(await signed(), inside)
        await course.stop(ANA)

        const { path, asOf } = await course.get(BEN, course.at(CLEO))
        await attempt(course.update(BEN, path))
        assert.equal(asOf, undefined)

        const since = performance.now()
        await course.stop(CLEO)
        await assert.rejects(course.get(DAN, course.at(ANA, inside && 'Week'), { timeoutMs: 20_000 }))
        assert.deepEqual(new Set(course.sent(BEN, DAN, since).map(({ type }) => type)), new Set(['no-newer']))
      })

    it("have no unsigned content forwarded as the owner's after a failed update from her @long", async () => {
      await start()
      await saveCounterfeit()
      await lie(await signed())
      const copy = await course.save(BEN, course.at(CLEO))

      using _loss = course.net.intercept({ from: ANA, to: BEN, type: 'block' }, () => 'drop')
      await assert.rejects(course.update(BEN, copy, { timeoutMs: 5_000 }))
      for (const peer of [ANA, CLEO]) await course.stop(peer)

      await assert.rejects(course.get(DAN, course.at(ANA), { timeoutMs: 20_000 }))
      assert.deepEqual(
        await course
          .node(DAN)
          .downloads()
          .then(all => all.map(({ bytesDone }) => bytesDone)),
        [0]
      )
    })

    it('widen no audience when the copy is adopted', async () => {
      await start()
      await saveCounterfeit()
      await lie(await signed())
      const copy = await course.save(BEN, course.at(CLEO))
      await course.node(BEN).unshare(copy)

      await course.assertIsHers(BEN, copy)
      await course.restart(BEN)
      assert.deepEqual(await course.offeredBy(BEN, DAN), [])
    })

    it('do not count if the version is restricted', async () => {
      await start({ to: [BEN, CLEO] })
      const counterfeit = await saveCounterfeit()
      await lie(await signed())

      const copy = await course.save(BEN, course.at(CLEO))
      const { savedFrom } = await course.update(BEN, copy)
      assert.deepEqual([savedFrom?.peerId, textsIn(copy)], [course.ids[CLEO], textsIn(counterfeit)])
    })

    it('publish no restricted folder by naming its earlier, public version @long', async () => {
      await start()
      await saveAlteredCopy()
      await lie(await signed())
      const copy = await course.save(BEN, course.at(CLEO))

      await restrictTo(BEN)
      await course.publish('grades.txt')
      await attempt(course.update(BEN, copy))

      assert.deepEqual(readdirSync(dirname(copy)), ['Course'])
      assert.doesNotMatch(String(await course.offeredBy(BEN, DAN)), /grades/)
    })
  })

  describe('are not requested', () => {
    /** Returns Ben's questions about a copy's cid, while he downloads it and tries to update it. */
    async function questionsAbout(target: string, request = {}): Promise<unknown[]> {
      const { path, cid } = await course.get(BEN, target, request)
      await course.settle()
      for (const each of [path, 'Course']) await attempt(course.update(BEN, each))

      return [ANA, CLEO, DAN]
        .flatMap(peer => course.sent(BEN, peer))
        .filter(each => each.type === 'ask' && 'cid' in each.folder && each.folder.cid === cid)
    }

    it('about a private copy', async () => {
      await start()
      await course.node(CLEO).share(await saveAlteredCopy(), { to: [course.ids[BEN]!] })
      await course.settle()

      assert.deepEqual(await questionsAbout(course.at(CLEO)), [])
    })

    it('about a copy that was fetched by cid', async () => {
      await start()
      await course.save(CLEO, course.at(ANA))
      const { cid } = await course.node(ANA).link(course.root)
      await course.stop(ANA)

      const { path } = await course.get(BEN, cid)
      await course.settle()
      await assert.rejects(course.update(BEN, path), /no recorded owner/)
      assert.deepEqual(course.sent(BEN, CLEO), [])
    })
  })

  it('are not requested about a folder that was received by code', async () => {
    const net = test.use(await LocalNodes.inVirtualTime())
    const ben = await net.join('ben')
    const ana = await net.start('ana', [], { bootstrap: [ben.address], dial: true })
    let questions = 0
    await ana.libp2p.handle(
      PROTOCOL_IDS.follow,
      stream => stream.abort(new Error(`question ${++questions}`)),
      { force: true }
    )

    const { code } = await send(ana, [dirname(await net.write('Course/exam.txt', 'the exam'))])
    const { path } = await ben.get({ target: code })
    await assert.rejects(ben.get({ target: path, update: true }), /no recorded owner/)
    assert.equal(questions, 0)
  })

  describe('are not made', () => {
    let listed: FolderByName
    let copy: string

    const statement = async () => (await ask(BEN, CLEO, listed)).type

    beforeEach(async () => {
      await start()
      copy = await saveAlteredCopy()
      const { cid } = await course.get(BEN, course.at(CLEO, 'Week'))
      const question = course.sent(BEN, CLEO).find(each => each.type === 'ask' && 'cid' in each.folder)
      listed = { ...(question as VersionRequest).folder, cid, name: 'Week' }
      assert.equal(await statement(), 'newer')
    })

    const causes: Record<string, () => Promise<unknown>> = {
      'the copy has an unshared part': () => course.node(CLEO).unshare(join(copy, 'syllabus.txt')),
      'the owner is blocked': () => course.node(CLEO).block(course.ids[ANA]!),
      'the owner has withdrawn the folder': () => course.node(ANA).unshare(course.root),
      'the owner has restricted the folder': () => restrictTo(CLEO)
    }
    for (const [cause, bringAbout] of Object.entries(causes))
      it(`if ${cause}`, async () => {
        await bringAbout()
        await course.settle()

        assert.equal(await statement(), 'no-newer')
      })
  })
})
