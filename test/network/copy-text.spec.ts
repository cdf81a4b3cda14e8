import assert from 'node:assert/strict'
import { existsSync, readdirSync, readFileSync } from 'node:fs'
import { rename, rm, writeFile } from 'node:fs/promises'
import { join } from 'node:path'
import type { SearchQuery } from '../../src/node/api/api.ts'
import { systemClock } from '../../src/node/timing/system-clock.ts'
import { sleep } from '../../src/node/timing/timers.ts'
import { eventually, Testnet } from '../../src/testnet/index.ts'
import { writeFiles } from '../support/page-samples.ts'
import { perTest } from '../support/per-test.ts'
import { type LocalNode, LocalNodes, WITHIN } from './local-nodes.ts'

const COURSE = {
  'exam.txt': 'The exam is in the xylophonist hall.',
  'Week 1/notes.md': 'A memory leak grows until the exam.'
}

let net: LocalNodes
let ana: LocalNode
let ben: LocalNode

async function publish(node: LocalNode, root: string, files: Record<string, string>, to?: string[]) {
  for (const [path, content] of Object.entries(files)) await net.write(`${root}/${path}`, content)
  await node.share(net.path(root), { text: true, ...(to && { to }) })
}

const namesOf = async (query: string | SearchQuery, node = ben) =>
  (await node.search(query)).hits.map(({ name }) => name).sort()
const saved = (path = '') => net.path(`ben/downloads/Course/${path}`)

function indexFiles(): string[] {
  const folder = join(ben.data, 'text')
  return existsSync(folder) ? readdirSync(folder).map(name => join(folder, name)) : []
}

const isStored = (word: string) => indexFiles().some(path => readFileSync(path).includes(word))

describe("A search inside the user's copies", () => {
  const test = perTest()
  const settle = (ms = 15_000) => sleep(systemClock, ms)
  const documentsRead = () => (ben.api.stats().text as { read?: number }).read ?? 0

  async function download(files: Record<string, string> = COURSE, to?: string[]): Promise<void> {
    await publish(ana, 'Course', files, to)
    await settle()
    await ben.get({ target: `${ana.peerId}/Course` })
    await settle()
  }

  async function closeLaptop(): Promise<void> {
    await ana.kill()
    await settle()
  }

  beforeEach(async () => {
    net = test.use(await LocalNodes.inVirtualTime())
    ana = await net.join('ana')
    ben = await net.join('ben')
  })

  for (const audience of ['public', 'restricted'])
    for (const how of ['download', 'follow'])
      it(`finds a ${audience} ${how} while its owner is offline, for an administrator only`, async () => {
        const cleo = await net.join('cleo')
        await publish(ana, 'Course', COURSE, audience === 'restricted' ? [ben.peerId] : undefined)
        await settle()
        await (how === 'follow' ? ben.follow : ben.get)({ target: `${ana.peerId}/Course` })
        await settle()
        await closeLaptop()

        const owner = { peerId: ana.peerId, nickname: 'ana' }
        const { hits, done } = await ben.search('text:memory leak')
        assert.deepEqual(
          hits.map(({ path, passage, copyOf, restricted }) => [path, passage?.text, copyOf, restricted]),
          [
            [
              'Course/Week 1/notes.md',
              COURSE['Week 1/notes.md'],
              owner,
              audience === 'restricted' || undefined
            ]
          ]
        )
        assert.deepEqual(
          [done.coverage.filesCovered, done.documents],
          [
            2,
            {
              query: 'text:memory leak',
              providersWithoutText: 0,
              unread: 0,
              offlineOwners: [owner],
              copies: 2
            }
          ]
        )
        assert.deepEqual(await namesOf('text:exam ext:txt'), ['exam.txt'])
        assert.deepEqual(await namesOf('week text:exam'), ['notes.md'])

        const { inside } = (await ben.search({ text: 'memory leak', rows: true })).done
        const { rows } = (await ben.search({ inside, rows: true })).done
        assert.deepEqual(
          rows?.map(({ name, copyOf }) => [name, copyOf]),
          [['notes.md', owner]]
        )

        const options = { publicOnly: true, signal: new AbortController().signal }
        const asAccount = await Array.fromAsync(ben.api.search({ text: 'text:exam' }, options))
        assert.deepEqual(
          asAccount.map(
            event => event.type === 'done' && [event.coverage.files, event.documents?.offlineOwners]
          ),
          [[0, undefined]]
        )
        for (const more of [{}, { from: ben.peerId }, { strategy: 'flood' as const }])
          assert.deepEqual(await namesOf({ text: 'text:exam', ...more }, cleo), [])
        assert.equal(
          (await cleo.search({ text: 'exam', from: ben.peerId, rows: true })).done.inside,
          undefined
        )
      })

  it('shows only the current text of an owner who answers, also through other peers', async () => {
    await download()
    await net.write('Course/exam.txt', 'The exam has moved.')
    await ana.scan()
    await settle()

    const passages = async () =>
      (await ben.search('text:exam ext:txt')).hits.map(({ passage, copyOf }) => [passage?.text, copyOf])
    assert.deepEqual(await passages(), [['The exam has moved.', undefined]])

    const cleo = await net.join('cleo', {}, [ana])
    await ben.kill()
    ben = await net.join('ben', {}, [cleo])
    await settle()
    assert.deepEqual(await passages(), [['The exam has moved.', undefined]])
  })

  const changes: Record<string, () => Promise<void>> = {
    edited: () => writeFile(saved('exam.txt'), COURSE['exam.txt'].replace('hall', 'room')),
    deleted: () => rm(saved('exam.txt'))
  }
  for (const [change, apply] of Object.entries(changes))
    it(`never shows a file that was ${change} unobserved, and erases its text`, async () => {
      await download(COURSE, [ben.peerId])
      await closeLaptop()
      assert.ok(isStored('ylophonist'))

      await apply()
      assert.deepEqual(await namesOf('text:exam'), ['notes.md'])
      await settle()
      assert.equal((await ben.search('text:exam')).done.coverage.filesCovered, 1)
      assert.deepEqual([isStored('ylophonist'), isStored('memory')], [false, true])
    })

  for (const how of ['get', 'follow'] as const)
    it(`erases an edited file without a search, if a ${how} watches it`, async () => {
      await publish(ana, 'Course', COURSE)
      await settle()
      await ben[how]({ target: `${ana.peerId}/Course` })
      await settle()
      assert.ok(isStored('ylophonist'))

      await writeFile(saved('exam.txt'), 'mine')
      await settle(90_000)
      assert.deepEqual([isStored('ylophonist'), isStored('mine'), isStored('memory')], [false, false, true])
    })

  it('reads the row of a private copy from the disk, and does not wait to download it again', async () => {
    await download(COURSE, [ben.peerId])
    await closeLaptop()
    await ben.search({ text: 'text:xylophonist', rows: true })

    const content = await ben.api.openContent({ target: '1' }, { signal: new AbortController().signal })
    assert.equal(content.size, COURSE['exam.txt'].length)
    content.close()
    await assert.rejects(ben.get({ target: '1' }), {
      code: 'unreachable',
      message: new RegExp(`have it at ${saved('exam.txt')}`)
    })
  })

  it('omits a file that is deleted between two result pages', async () => {
    await download(COURSE, [ben.peerId])
    await closeLaptop()

    const { done } = await ben.search({ text: 'text:exam', limit: 1 })
    await rm(saved(), { recursive: true })
    assert.deepEqual(await namesOf({ after: done.next }), [])
  })

  it('erases the text of a file that an update replaces', async () => {
    await download()
    await net.write('Course/exam.txt', 'The exam has moved.')
    await ana.scan()
    await settle()
    await ben.get({ target: saved(), update: true })
    await settle()
    await closeLaptop()

    assert.deepEqual([await namesOf('text:moved'), await namesOf('text:xylophonist')], [['exam.txt'], []])
    assert.deepEqual([isStored('ylophonist'), documentsRead()], [false, 3])
  })

  const endings: Record<string, () => Promise<unknown>> = {
    'the copy is deleted': () => rm(saved(), { recursive: true }),
    'the copy is moved away': () => rename(saved(), net.path('elsewhere')),
    'the owner is blocked': () => ben.block(ana.peerId),
    'the owner turns text off': () => ana.share(net.path('Course'), { text: false }),
    'the owner stops sharing': () => ana.unshare(net.path('Course')),
    'the node changes its network': () => ben.api.group.create('Other')
  }
  for (const [ending, apply] of Object.entries(endings))
    it(`deletes the index when ${ending}`, async () => {
      await download()
      assert.notDeepEqual(indexFiles(), [])

      await apply()
      await settle(90_000)
      assert.deepEqual(indexFiles(), [])
      await closeLaptop()
      assert.deepEqual(await namesOf('text:exam'), [])
    })

  it('creates no index for a folder without text', async () => {
    await net.write('Course/exam.txt', 'exam')
    await ana.share(net.path('Course'))
    await settle()
    await ben.get({ target: `${ana.peerId}/Course` })
    await closeLaptop()

    assert.deepEqual([await namesOf('text:exam'), existsSync(join(ben.data, 'text'))], [[], false])
  })

  it('reads nothing while hashing is paused, and says that documents are unread', async () => {
    ben.api.pauseHashing()
    await download()
    await closeLaptop()

    const { hits, done } = await ben.search('text:exam')
    assert.deepEqual([hits, done.gaps.some(({ reason }) => reason === 'unlisted')], [[], true])

    ben.api.resumeHashing()
    await settle()
    assert.deepEqual(await namesOf('text:exam'), ['exam.txt', 'notes.md'])
  })

  it('reads no document again after a restart, and replaces a damaged index', async () => {
    await download()
    await closeLaptop()

    for (const expected of [0, 2]) {
      await ben.kill()
      if (expected > 0) await writeFile(join(ben.data, 'text', 'copies.db'), 'damaged'.repeat(1_000))
      ben = await net.join('ben')
      await settle()
      assert.deepEqual([await namesOf('text:exam'), documentsRead()], [['exam.txt', 'notes.md'], expected])
    }
  })

  it('names an offline member who shares text, even without a copy', async () => {
    await ana.api.group.create('Class')
    await ben.api.group.join((await ana.api.group.invite('ben')).link)
    await publish(ana, 'Course', COURSE)
    await settle(60_000)
    await closeLaptop()

    const { inside } = (await ben.search({ text: 'memory leak', rows: true })).done
    const { documents } = (await ben.search({ inside, rows: true })).done
    assert.deepEqual(
      [documents?.offlineOwners?.map(({ peerId }) => peerId), documents?.copies],
      [[ana.peerId], 0]
    )
  })
})

describe('A search that is the first to miss an owner', () => {
  const gossip = (name: string, length: number) =>
    Object.fromEntries(Array.from({ length }, (_, i) => [`${name}${i}.txt`, `gossip ${name} ${i}`]))

  for (const [fault, limit] of [
    ['killed', 2],
    ['killed', 10],
    ['frozen', 50]
  ] as const)
    it(`finds the copies of a ${fault} owner, in pages of ${limit}${limit > 2 ? ' @long' : ''}`, async () => {
      await using net = await Testnet.start({
        nodes: 3,
        time: 'virtual',
        topology: () => [
          [0, 1],
          [1, 2],
          [0, 2]
        ]
      })
      const [ana, ben, cleo] = [net.node(0), net.node(1), net.node(2)]
      await ana.share(await writeFiles(join(ana.folder, 'Course'), gossip('a', 25)), { text: true })
      await cleo.share(await writeFiles(join(cleo.folder, 'Notes'), gossip('c', 2)), { text: true })
      await net.sleep(15_000)
      await ben.get({ target: `${ana.peerId}/Course` })
      await net.sleep(15_000)

      // Without a goodbye, the owner's catalog stays listed.
      using _frozen = fault === 'frozen' ? net.pause(0) : void (await ana.kill())

      const pages = [await ben.search({ text: 'text:gossip', limit })]
      for (let after = pages[0]?.done.next; after !== undefined; after = pages.at(-1)?.done.next)
        pages.push(await ben.search({ after }))

      const hits = pages.flatMap(page => page.hits)
      const { coverage, gaps, documents } = pages.at(-1)?.done ?? assert.fail()
      assert.ok(pages.every(page => page.hits.length <= limit && page.hits.length === page.done.hits))
      assert.deepEqual(
        [hits.length, new Set(hits.map(({ name }) => name)).size, hits.filter(({ copyOf }) => copyOf).length],
        [27, 27, 25]
      )
      assert.deepEqual(
        [coverage.filesCovered, documents?.copies, gaps.map(({ reason }) => reason)],
        [27, 25, ['unreachable']]
      )
    })
})

describe("The user's copies in a terminal", () => {
  const test = perTest()

  it('are marked, and their owner is named as offline', async () => {
    net = test.use(await LocalNodes.inMemory())
    ana = await net.join('ana')
    ben = await net.join('ben')
    await publish(ana, 'Course', COURSE)
    await eventually(async () => (await namesOf('exam')).length > 0, WITHIN)
    await ben.get({ target: `${ana.peerId}/Course` })
    await eventually(() => isStored('memory'), WITHIN)
    await ana.kill()
    await eventually(async () => (await ben.search('text:exam')).done.documents?.copies === 2, WITHIN)

    const shown = await ben.terminal({ isTTY: true, columns: 120 }, 'search', 'memory leak')
    assert.match(shown.out, /notes\.md.*your copy from ana/s)
    assert.match(shown.err.replace(/\s+/g, ' '), /offline: ana\S*, so your copies were searched instead/)
    assert.doesNotMatch(shown.err, /share --text/)
    assert.match((await ben.cli('search', 'text:memory leak')).out, /notes\.md .* your copy from ana/)
  })
})
