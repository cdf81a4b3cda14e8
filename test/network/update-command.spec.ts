import assert from 'node:assert/strict'
import { cp, mkdir, rename, rm, symlink } from 'node:fs/promises'
import { dirname, join } from 'node:path'
import { parsePastedLink } from '../../src/content/index.ts'
import { eventually } from '../../src/testnet/index.ts'
import { perTest } from '../support/per-test.ts'
import { type LocalNode, LocalNodes } from './local-nodes.ts'

const OLD = {
  'exam.txt': '12 May',
  'slides.pdf': 'old slides',
  'Week 1/draft.txt': 'draft',
  'Week 1/notes.txt': 'notes'
}
const NEW = {
  'exam.txt': 'moved to 5 May',
  'slides.pdf': 'corrected slides',
  'Week 1/notes.txt': 'longer notes',
  'new.pdf': 'new'
}
const COPY = 'ben/downloads/Course'

describe('Updating a saved folder', () => {
  const test = perTest()
  let net: LocalNodes
  let ana: LocalNode
  let ben: LocalNode

  const saved = async (folder = COPY) =>
    Object.fromEntries(Object.entries(await net.read(folder)).filter(([path]) => !/(^|\/)\./.test(path)))
  const link = async () => (await ana.link(net.path('ana/Course'))).link

  async function publish(node: LocalNode, root: string, files: Record<string, string>): Promise<void> {
    for (const [path, text] of Object.entries(files)) await net.write(`${root}/${path}`, text)
    await node.share(net.path(root))
    await node.scan()
  }

  async function correct(): Promise<void> {
    for (const [path, text] of Object.entries(NEW)) await net.write(`ana/Course/${path}`, text)
    await rm(net.path('ana/Course/Week 1/draft.txt'))
    await ana.scan()
  }

  async function assertRefused(words: string[], message: RegExp): Promise<void> {
    const { code, err } = await ben.cli(...words)
    assert.match(err, message)
    assert.equal(code, 2)
  }

  beforeEach(async () => {
    net = test.use(await LocalNodes.inMemory())
    ana = await net.join('ana')
    ben = await net.join('ben')
    await publish(ana, 'ana/Course', OLD)
  })

  it('takes a subfolder, a file or a path through a symbolic link, and changes nothing else', async () => {
    await ben.get({ target: await link() })
    await correct()
    await symlink(net.path('ben/downloads'), net.path('shortcut'))

    const { code, err } = await ben.cli(
      'update',
      net.path(`${COPY}/Week 1`),
      net.path('shortcut/Course/exam.txt')
    )
    assert.match(err, /updating from ana~\w+\/Course\/Week 1\n/)
    const { 'new.pdf': _, ...others } = NEW
    assert.deepEqual([code, await saved()], [0, { ...others, 'slides.pdf': OLD['slides.pdf'] }])

    await eventually(async () =>
      assert.deepEqual(
        (await ana.browse(ben.peerId)).flatMap(({ path, mime }) => (mime === 'inode/directory' ? [] : path)),
        ['Course/Week 1/notes.txt', 'Course/exam.txt', 'Course/slides.pdf']
      )
    )

    await ben.cli('update', net.path(COPY))
    assert.deepEqual(await saved(), NEW)
  })

  it('takes the name of a saved folder, unless it is an existing path, and never downloads a new copy', async () => {
    await assertRefused(['update', 'Course'], /does not exist/)
    await ben.get({ target: await link() })
    await correct()

    await assertRefused(['update', net.path('elsewhere/Course')], /does not exist/)
    await net.write('other/Course/notes.txt')
    const request = { target: net.path('other/Course'), update: true, savedName: 'Course' }
    await assert.rejects(ben.get(request), /is not a saved folder; .* with this one:\n.*Course/)
    assert.deepEqual(await saved(), OLD)

    assert.deepEqual([(await ben.cli('update', 'Course')).code, await saved()], [0, NEW])
  })

  it('moves a saved file of a partial download when its owner does', async () => {
    await ben.get({ target: `${ana.peerId}/Course`, only: ['*.pdf'] })
    await rename(net.path('ana/Course/slides.pdf'), net.path('ana/Course/Week 1/deck.pdf'))
    await ana.scan()

    await ben.cli('update', net.path(COPY))
    assert.deepEqual(await saved(), { 'Week 1/deck.pdf': OLD['slides.pdf'] })
  })

  for (const name of ['Course', 'Mine'])
    it(`finds a copy that was renamed in the downloads folder by the name ${name}`, async () => {
      await rename((await ben.get({ target: await link() })).path, net.path('ben/downloads/Mine'))
      await correct()

      await ben.get({ target: name, update: true })
      assert.deepEqual(await saved('ben/downloads/Mine'), NEW)
    })

  for (const [selection, expected] of [
    [{ only: ['*.pdf', 'draft.txt'] }, { 'slides.pdf': NEW['slides.pdf'], 'new.pdf': 'new' }],
    [{ names: ['exam.txt'] }, { 'exam.txt': NEW['exam.txt'] }]
  ])
    it(`changes only the selected files of a download with ${Object.keys(selection!)}`, async () => {
      await ben.get({ target: `${ana.peerId}/Course`, ...selection })
      await correct()

      for (let i = 0; i < 2; i++) {
        assert.match((await ben.cli('update', net.path(COPY))).err, /updating only the selected files/)
        assert.deepEqual(await saved(), expected)
      }
      const { err } = await ben.cli('get', '--update', 'Course')
      assert.match(err, /the selected files are already up to date/)
      assert.deepEqual(await saved(), expected)

      await ben.get({ target: `${ana.peerId}/Course`, update: true })
      assert.deepEqual(await saved(), NEW)
    })

  it('follows a share that its owner has renamed, from inside a copy that has moved', async () => {
    await ben.get({ target: `${ana.peerId}/Course` })
    await correct()
    await rename(net.path('ana/Course'), net.path('ana/Autumn'))
    await ana.api.moveShare(net.path('ana/Course'), net.path('ana/Autumn'))
    await rename(net.path(COPY), net.path('Mine'))

    assert.equal((await ben.cli('update', net.path('Mine/Week 1'))).code, 0)
    assert.equal((await ben.cli('update', net.path('Mine'))).code, 0)
    assert.deepEqual(await saved('Mine'), NEW)
  })

  it('lists the choices for an ambiguous name or a parent, and continues after a path that fails', async () => {
    const cleo = await net.join('cleo')
    await publish(cleo, 'cleo/Course', { 'exam.txt': "Cleo's" })
    for (const { peerId } of [ana, cleo]) await ben.get({ target: `${peerId}/Course` })
    await correct()

    const choices = /Course {2}\(from ana~\w+\/Course\)\n.*Course \(cleo\) {2}\(from cleo~\w+\/Course\)/
    await assertRefused(['get', '--update', 'Course'], choices)
    await assertRefused(['update', 'Course'], choices)
    await assertRefused(['update', net.path('ben')], choices)
    assert.deepEqual(await saved(), OLD)

    const { code, err } = await ben.cli('update', net.path('missing'), net.path(COPY))
    assert.match(err, /missing does not exist.*1 of 2 folders were not updated/s)
    assert.deepEqual([code, await saved()], [9, NEW])
  })

  it('refuses a follow, a copy by cid and a folder that is no longer shared, each with a command', async () => {
    const { cid } = await ana.link(net.path('ana/Course'))
    await eventually(() => ben.api.entriesOf(cid).length > 0)
    await ben.get({ target: cid, output: net.path('By cid') })
    await ben.get({ target: await link(), output: net.path('By link') })
    const { path } = await ben.follow({ target: await link() })
    await ana.unshare(net.path('ana/Course'))

    await assertRefused(['update', path], /is followed.*p2pnode follows/)
    await assertRefused(['update', net.path('By cid')], /no recorded owner.*get --update --same-folder PEER/)
    assert.match((await ben.cli('update', net.path('By link'))).err, /no longer shares.*--same-folder/)
    assert.deepEqual(await saved('By link'), OLD)
  })

  it('says that a link is old, and delivers its version only without --update', async () => {
    const old = await link()
    await (await net.join('cleo')).get({ target: old })
    await correct()

    assert.match((await ben.cli('get', old)).err, /has changed since this link was made; .*update ".*Course"/)
    assert.deepEqual(await saved(), OLD)
    assert.match((await ben.cli('get', '--update', old)).err, /updating to the owner's current version/)
    assert.deepEqual(await saved(), NEW)
  })

  it('needs --yes in a script if an offline owner has not confirmed a version, and no peer presents one', async () => {
    await ben.get({ target: await link() })
    await correct()
    const current = await link()
    await (await net.join('cleo')).get({ target: parsePastedLink(current).cid })
    await ana.kill()

    await assert.rejects(ben.get({ target: current, update: true }), {
      reason: 'unconfirmed-version'
    })
    await assertRefused(['get', '--update', current], /has not confirmed this version.*add --yes/)
    assert.deepEqual(await saved(), OLD)

    const { code } = await ben.cli('get', '--update', '--yes', current)
    assert.deepEqual([code, await saved()], [0, { ...OLD, ...NEW }])
  })

  it('refuses the parent of a copy with --same-folder, and calls no old file edited', async () => {
    const { path } = await ben.get({ target: `${ana.peerId}/Course` })
    const stick = net.path('stick/Mine')
    await mkdir(dirname(stick))
    await cp(path, stick, { recursive: true })
    await correct()
    await ben.get({ target: path, update: true })

    const request = { target: `${ana.peerId}/Course`, update: true, sameFolder: true }
    await assert.rejects(ben.get({ ...request, output: dirname(stick) }), /contains one; use: -o ".*Mine"/)
    const { updated } = await ben.get({ ...request, output: stick })
    assert.equal(updated?.edited, undefined)
    assert.equal((await saved('stick/Mine'))['exam (2).txt'], NEW['exam.txt'])
    assert.ok(updated?.conflicts.some(conflict => conflict.path === join(stick, 'exam.txt')))
  })

  it('keeps equal folders of two owners apart in one -o directory once they differ', async () => {
    const cleo = await net.join('cleo')
    await publish(cleo, 'cleo/Course', OLD)
    const output = `${net.path('Marking')}/`
    for (const { peerId } of [cleo, ana]) await ben.get({ target: `${peerId}/Course`, output, update: true })
    await correct()

    await ben.get({ target: `${ana.peerId}/Course`, output, update: true })
    assert.deepEqual([await saved('Marking/Course'), await saved('Marking/Course (ana)')], [OLD, NEW])
  })

  it('reports a waiting file however the folder is named', async () => {
    await rm(net.path('ana/Course/exam.txt'))
    await symlink(net.path('missing disk'), net.path('ana/Course/exam.txt'))
    await ana.scan()
    const { link: current, cid } = await ana.link(net.path('ana/Course'))
    await eventually(() => ben.api.entriesOf(cid).length > 0)
    const entries = await Array.fromAsync(
      ben.api.browse(ana.peerId, { signal: AbortSignal.timeout(30_000), terminal: '' })
    )
    const row = String(entries.findIndex(({ path }) => path === 'Course') + 1)

    for (const [i, target] of ['Course', row, current].entries())
      assert.equal((await ben.get({ target, output: net.path(`copy ${i}`) })).waitingFiles, 1, target)
  })
})
