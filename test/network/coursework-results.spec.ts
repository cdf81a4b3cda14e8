import assert from 'node:assert/strict'
import { rm } from 'node:fs/promises'
import { run } from '../../src/cli/main.ts'
import { eventually } from '../../src/testnet/index.ts'
import { aProcessContext } from '../support/cli-context.ts'
import { type LocalNode, LocalNodes, WITHIN } from './local-nodes.ts'

const STARTER = ['Makefile', 'LICENSE', 'check.py']
const COURSE = [
  ...['Lab 1', 'Lab 2', 'Lab 10'].flatMap(lab => STARTER.map(name => `${lab}/${name}`)),
  ...['Lab 2/sort.py', 'Lab 10/tree.py', 'game/beep.wav', 'game/teacher.py'],
  ...['Midterm/exam.txt', 'Midterm/topics.pdf', 'Midterm/rules.pdf'],
  ...['Reading/poem.pdf', 'Reading/essay.pdf', 'Reading/draft.md'],
  ...['Spanish/1.mp3', 'Spanish/2.mp3', 'Spanish/worksheet.pdf', 'Biology/zoology.txt'],
  ...Array.from({ length: 510 }, (_, i) => `Biology/${i}.txt`)
]

for (const mode of ['cached', 'too large to cache', 'offline'])
  describe(`Search results in a class whose teacher is ${mode}`, function () {
    this.timeout(120_000)
    let net: LocalNodes
    let teacher: LocalNode
    let ana: LocalNode
    let cleo: LocalNode

    async function share(node: LocalNode, root: string, paths: string[]) {
      for (const path of paths) await net.write(`${root}/${path}`, path.replace(/.*\//, ''))
      await node.cli('share', '--wait', net.path(root))
    }

    async function admit(name: string, peers: LocalNode[]) {
      const node = await net.join(name, mode === 'cached' ? {} : { cachedEntries: 1 }, [])
      await node.group.join((await teacher.group.invite(name)).link)
      for (const peer of peers)
        await eventually(() => node.connect(peer.api.status().addresses[0] as string), WITHIN)
      return node
    }

    const expectRows = (node: LocalNode, text: string, expected: string[], isOrdered = true) =>
      eventually(async () => {
        const { rows = [] } = (await node.search({ text, rows: true, offline: true })).done
        const lines = rows.map(({ name, holders, isCopy, have }) =>
          [name, holders.map(({ nickname }) => nickname), isCopy && 'copy', have].filter(Boolean).join(' ')
        )
        assert.deepEqual(isOrdered ? lines : lines.sort(), expected)
      }, WITHIN)

    before(async () => {
      net = await LocalNodes.onLoopback()
      teacher = await net.join('teacher')
      await teacher.group.create('class')
      ana = await admit('ana', [teacher])
      cleo = await admit('cleo', [teacher, ana])
      await share(teacher, 'Course', COURSE)
      await share(ana, 'Ana', ['game/beep.wav', 'game/ana.py'])
      await share(cleo, 'Cleo', ['game/beep.wav', 'game/cleo.py'])
      for (const name of ['Midterm', 'Reading', 'Spanish', 'Biology'])
        await ana.get({ target: `${teacher.peerId}/Course/${name}` })
      await expectRows(ana, 'biology', ['Biology teacher,ana all'])

      // The corrections keep each file's size.
      for (const path of ['Midterm/exam.txt', 'Spanish/worksheet.pdf', 'Biology/zoology.txt'])
        await net.write(`Course/${path}`, path.replace(/.*\//, '').toUpperCase())
      await rm(net.path('Course/Reading/draft.md'))
      await teacher.cli('scan')
      await expectRows(cleo, 'zoology', ['zoology.txt teacher', 'zoology.txt ana copy'])

      if (mode !== 'offline') return
      await teacher.api.leave({ keep: true })
      await teacher.kill()
    })
    after(() => net[Symbol.asyncDispose]())

    it('show every lab in natural order, although they have the same starter files', () =>
      expectRows(cleo, 'lab', ['Lab 1 teacher', 'Lab 2 teacher', 'Lab 10 teacher']))

    it('show every game, although they have a sound in common', () =>
      expectRows(cleo, 'game', ['game ana some', 'game cleo all', 'game teacher some'], false))

    const holders = mode === 'offline' ? 'ana,teacher copy' : 'teacher,ana'

    it('say that a student has a changed folder only if no newer version is reachable', async () => {
      for (const name of ['Spanish', 'Biology'])
        await expectRows(ana, name, [`${name} ${holders} ${mode === 'offline' ? 'all' : 'some'}`])
    })

    it("show a corrected folder and a student's copy as one row, which delivers the newest reachable version", async () => {
      for (const name of ['Reading', 'Midterm']) await expectRows(cleo, name, [`${name} ${holders}`])

      const proc = aProcessContext()
      Object.assign(proc.stdout, { isTTY: true, columns: 80 })
      await run(['--data', cleo.data, 'search', 'midterm'], proc)
      assert.match(
        proc.printed.out,
        mode === 'offline'
          ? /1 +Midterm\/.*teacher \+1.*as of .*, from ana/s
          : /1 +Midterm\/.*Course +teacher/
      )
      await run(['--data', cleo.data, 'search', 'midterms'], proc)
      assert.match(proc.printed.out, /similar words \(midterm\*\):\n.*\n 1 +Midterm\/.* teacher/)

      assert.equal((await cleo.cli('get', '1')).code, 0)
      if (mode === 'offline') {
        assert.equal((await net.read('cleo/downloads/Midterm'))['exam.txt'], 'exam.txt')
        teacher = await net.join('teacher', {}, [])
        await teacher.connect(cleo.api.status().addresses[0] as string)
        await eventually(
          async () => assert.equal((await cleo.cli('update', net.path('cleo/downloads/Midterm'))).code, 0),
          WITHIN
        )
      }
      assert.equal((await net.read('cleo/downloads/Midterm'))['exam.txt'], 'EXAM.TXT')
    })
  })
