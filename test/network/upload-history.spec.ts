import assert from 'node:assert/strict'
import { randomBytes } from 'node:crypto'
import { readFile } from 'node:fs/promises'
import { join } from 'node:path'
import { setTimeout as sleep } from 'node:timers/promises'
import type { RunningNode } from '../../src/daemon.ts'
import { LocalNodes } from './local-nodes.ts'
import { getSent, send } from './send-nodes.ts'

describe('The upload history', () => {
  let nodes: LocalNodes
  let [ana, ben, cleo] = [] as unknown as [RunningNode, RunningNode, RunningNode]
  const rows = (api: Pick<RunningNode['node'], 'uploadHistory'> = ana.node) =>
    api
      .uploadHistory()
      .history.map(
        ({ nickname, kind, folder, files, state }) => `${nickname} ${kind} ${folder} ${files} ${state}`
      )
  const stored = () => readFile(join(nodes.folder, 'ana', 'data', 'uploads.json'), 'utf8')

  beforeEach(async () => {
    nodes = await LocalNodes.inVirtualTime()
    ana = await nodes.start('ana', [], { uploadRate: 500_000 })
    ben = await nodes.start('ben', [ana], { reshare: false })
    cleo = await nodes.start('cleo', [ana], { reshare: false })
    for (const lab of ['Lab 1', 'Lab 2']) {
      await nodes.write(`Course/Labs/${lab}/task.txt`, lab)
      await nodes.write(`Course/Labs/${lab}/lib.py`, 'equal')
    }
    await nodes.write('Course/lecture.mkv', randomBytes(5e6))
    await ana.node.share(nodes.path('Course'))
    await sleep(5_000)
  })
  afterEach(() => nodes[Symbol.asyncDispose]())

  it('names only the folders that it knows, and keeps an abandoned upload through a restart', async () => {
    await getSent(ben, 'ana/Course/Labs')
    await getSent(cleo, 'ana/Course/Labs/Lab 2/task.txt')
    await getSent(cleo, 'ana/Course/Labs/Lab 2/lib.py')
    await Promise.allSettled([getSent(cleo, 'ana/Course/lecture.mkv'), sleep(3_000).then(cleo.stop)])
    await ana.stop()
    ana = await nodes.start('ana')

    assert.deepEqual(rows(), [
      'ben public Course/Labs 3 sent',
      'cleo public Course/Labs/Lab 2 1 sent',
      'cleo public null 1 sent',
      'cleo public Course 1 partial'
    ])
    assert.deepEqual(ana.node.uploadHistory().totals[1], { peer: ben.peerId, nickname: 'ben', bytes: 15 })
  })

  it('stores no send, and shows an account only the names that are public', async () => {
    await ana.node.share(await nodes.write('marks.csv', 'ben,7'), { to: [ben.peerId] })
    await sleep(5_000)
    await getSent(ben, 'ana/marks.csv')
    await getSent(ben, (await send(ana, [await nodes.write('letter.txt', 'hello')])).code)
    await getSent(cleo, 'ana/Course/Labs/Lab 2')
    await sleep(10_000)

    const guest = ana.node.asGuest('dan')
    assert.deepEqual(rows(guest), ['cleo public Course/Labs/Lab 2 2 sent'])
    assert.deepEqual(rows(), ['ben restricted null 1 sent', 'ben send null 1 sent', ...rows(guest)])
    assert.doesNotMatch(JSON.stringify([guest.uploads(), guest.uploadHistory()]), /marks|letter/)
    assert.match(await stored(), /marks/)
    assert.doesNotMatch(await stored(), /letter/)

    await ana.node.unshare(nodes.path('Course'))
    assert.deepEqual(rows(guest), [])
  })

  it('keeps equally named shares apart, and counts an edited file once', async () => {
    const other = join(await nodes.write('2025/Course/exam.md', 'old'), '..')
    await ana.node.share(other)
    for (const version of ['first', 'second']) {
      await nodes.write('2025/Course/exam.md', version)
      await sleep(10_000)
      await getSent(ben, 'exam.md')
    }
    await getSent(ben, 'lecture.mkv')

    assert.match(rows().join(), /^ben public Course(~\w+) 1 sent,ben public Course(?!\1)~\w+ 1 sent$/)
  })

  it('is deleted on request, and with a change of group', async () => {
    await getSent(ben, 'ana/Course/Labs')
    await sleep(10_000)
    await ana.node.clearUploadHistory()
    assert.deepEqual([rows(), ana.node.uploads()], [[], []])
    assert.doesNotMatch(await stored(), /ben|Labs/)

    await getSent(cleo, 'ana/Course/Labs')
    await ana.node.group.create('class')
    assert.deepEqual(rows(), [])
    await assert.rejects(stored(), { code: 'ENOENT' })
  })
})
