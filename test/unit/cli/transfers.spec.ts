import assert from 'node:assert/strict'
import { resolve, sep } from 'node:path'
import type { Upload } from '../../../src/node/api/api.ts'
import { NodeError } from '../../../src/node/api/errors.ts'
import { senderStoppedError } from '../../../src/node/features/send/errors.ts'
import { aDownload } from '../../support/api-samples.ts'
import { plainHints } from '../../support/cli-context.ts'
import { startCliNode } from '../../support/cli-node.ts'

const CONTINUES_HINT = `the download continues in the background; see: p2pnode downloads
cancel it with: p2pnode cancel d1
`

describe('transfer commands', () => {
  it('`get ROW` separates folders and refuses hidden rows in a terminal, but not in a pipe or with --json', async () => {
    await using cli = await startCliNode()
    const sent: unknown[] = []
    cli.node.get = async function* ({ separate, ifShown }) {
      sent.push([separate, ifShown])
      yield { type: 'done', ...aDownload({ state: 'done' }) }
    }
    await cli.command('get 1', {}, { isTTY: true })
    await cli.command('get 1')
    await cli.command('get 1 --json', {}, { isTTY: true })
    assert.deepEqual(sent, [
      [true, true],
      [undefined, undefined],
      [undefined, undefined]
    ])
  })

  it('an interrupted `get` prints that the download continues and how to cancel it', async () => {
    await using cli = await startCliNode()
    cli.node.endless = true
    const interrupt = new AbortController()
    let err = ''
    const write = (text: string | Uint8Array) => {
      err += plainHints(String(text))
      interrupt.abort()
    }
    const { code } = await cli.command('get 1', { signal: interrupt.signal, stderr: { write } })
    assert.equal(code, 130)
    assert.ok(err.endsWith(`${CONTINUES_HINT}p2pnode: interrupted\n`), err)
  })

  it('`get` prints how to monitor and cancel the download if the command fails while the node is still trying to download', async () => {
    await using cli = await startCliNode()
    for (const [state, left] of [
      ['finding', CONTINUES_HINT],
      ['failed', '']
    ] as const) {
      const download = aDownload({ size: 4_096, state })
      cli.node.running = [download]
      cli.node.get = async function* () {
        yield { type: 'progress', ...download }
        throw new NodeError({ code: 'no-source', message: 'nobody has it' })
      }
      const { code, err } = await cli.command('get 1')
      assert.equal(code, 4)
      assert.equal(err.slice(err.indexOf('\n') + 1), `${left}p2pnode: nobody has it\n`)
    }
  })

  it('`get` does not say that a download continues if its sender has stopped', async () => {
    await using cli = await startCliNode()
    // The node reports the end of the send before it has failed the download.
    const download = aDownload({ size: 4_096, state: 'downloading' })
    cli.node.running = [download]
    cli.node.get = async function* () {
      yield { type: 'progress', ...download }
      throw senderStoppedError()
    }
    const { code, err } = await cli.command('get 1')
    assert.equal(code, 4)
    assert.doesNotMatch(err, /continues/)
  })

  it('`get` reports a deleted part file once', async () => {
    await using cli = await startCliNode()
    const error = 'the unfinished file /films/clip.mp4.part was deleted'
    cli.node.get = async function* () {
      const download = aDownload({ size: 4_096, state: 'downloading', error, reason: 'part-deleted' })
      for (const event of [download, download]) yield { type: 'progress', ...event }
      yield { type: 'done', ...aDownload({ state: 'done' }) }
    }
    const { err } = await cli.command('get 1')
    assert.equal(err.split(`${error}; downloading it again`).length, 2, err)
  })

  it('`get` prints the reason for a pause only once', async () => {
    await using cli = await startCliNode()
    const error = 'cannot write /films/clip.mp4: the disk is full'
    cli.node.get = async function* () {
      const download = aDownload({ size: 4_096 })
      const paused = { ...download, state: 'paused', error } as const
      for (const event of [download, paused, paused]) yield { type: 'progress', ...event }
      yield { type: 'done', ...download, state: 'done' }
    }
    const { code, err } = await cli.command('get 1')
    assert.equal(code, 0)
    assert.deepEqual(err.match(/^paused: .*$/gm), [
      `paused: ${error}; the download resumes once this is fixed`
    ])
  })

  it("`pause` and `cancel` accept a download's name as well as its id", async () => {
    await using cli = await startCliNode()
    cli.node.running = [aDownload({ id: 'd1', name: 'film.mkv' }), aDownload({ id: 'd2', name: 'film.mkv' })]
    const several = await cli.command('cancel film.mkv')
    assert.equal(several.code, 2)
    assert.match(several.err, /2 downloads are called film\.mkv.*\n +d1 .*\n +d2 /)
    assert.equal((await cli.command('cancel d2')).out, 'film.mkv: cancelled\n')
    cli.node.running = [aDownload({ id: 'd1', name: 'film.mkv' })]
    assert.match((await cli.command('pause film.mkv')).out, /^film\.mkv: paused/)
    cli.node.cancel = async id => aDownload({ id, name: 'film.mkv', state: 'done' })
    assert.match((await cli.command('cancel film.mkv')).out, /removed from the list; the file stays/)
  })

  it('`cancel` rejects an empty name', async () => {
    await using cli = await startCliNode()
    const { code, err } = await cli.command(['cancel', ''])
    assert.equal(code, 2)
    assert.match(err, /id: must not be empty/)
  })

  it('`cancel` prints where the completed files of a folder remain', async () => {
    await using cli = await startCliNode()
    cli.node.running = [aDownload({ id: 'd1', name: 'Trip', path: '/dl/Trip', isFolder: true, bytesDone: 9 })]
    assert.equal((await cli.command('cancel d1')).out, 'Trip: cancelled; complete files remain in /dl/Trip\n')
  })

  it("`downloads` includes disconnected peers in a download's source count only after the download has finished", async () => {
    await using cli = await startCliNode()
    const sources = ['active', 'left: gone'].map(state => ({ peerId: state, bytes: 1, rate: 0, state }))
    cli.node.running = [
      aDownload({ id: 'd1', name: 'running', state: 'downloading', sources }),
      aDownload({ id: 'd2', name: 'finished', state: 'done', sources })
    ]
    assert.match((await cli.command('downloads')).out, / 1 +running .*\n.* 2 +finished /)
  })

  it('`pause NAME` and `resume NAME` choose, among downloads with the same name, the download whose state allows the action', async () => {
    await using cli = await startCliNode()
    const cases = [
      ['pause', ['done', 'downloading', 'failed', 'paused'], 'd1'],
      ['resume', ['done', 'downloading', 'paused'], 'd2'],
      ['resume', ['failed', 'done'], 'd0'],
      ['pause', ['done', 'paused', 'done'], 'd1'],
      ['pause', ['done', 'queued', 'finding'], /2 downloads are called Work/],
      ['resume', ['done', 'done'], /all downloads called Work have already finished/]
    ] as const
    for (const [verb, states, expected] of cases) {
      cli.node.running = states.map((state, index) => aDownload({ id: `d${index}`, name: 'Work', state }))
      const { code, err, objects } = await cli.command(`${verb} Work --json`)
      assert.equal(code, typeof expected === 'string' ? 0 : 2, err)
      if (typeof expected === 'string') assert.equal(objects()[0].id, expected)
      else assert.match(err, expected)
    }
  })

  it('`get` warns that --only does not apply to a single file', async () => {
    await using cli = await startCliNode()
    for (const [line, isFolder, isWarned] of [
      ['get 1 --only *.png', false, true],
      ['get 1 --only *.png', true, false],
      ['get 1', false, false]
    ] as const) {
      cli.node.get = async function* () {
        yield { type: 'done', ...aDownload({ state: 'done', ...(isFolder && { isFolder }) }) }
      }
      const { code, err } = await cli.command(line)
      assert.deepEqual([code, /^warning: --only applies only to folders/m.test(err)], [0, isWarned], line)
    }
  })

  it('`get` starts the downloads for several search result numbers in one request, then watches each download by id', async () => {
    await using cli = await startCliNode()
    assert.equal((await cli.command('get 1,3 --timeout 5s')).code, 0)
    assert.deepEqual(cli.node.calls, [
      ['getBatch', [{ target: '1' }, { target: '3' }]],
      ['watchDownload', { id: 'd1', timeoutMs: 5_000 }],
      ['watchDownload', { id: 'd3', timeoutMs: 5_000 }]
    ])
  })

  it('`get` reports which files it renamed or replaced, unless all files already existed and it downloaded nothing', async () => {
    await using cli = await startCliNode()
    const renamed = [{ name: 'a.txt', path: '/dl/Trip/a (2).txt', reason: 'exists' as const }]
    const done = aDownload({ name: 'Trip', state: 'done', isFolder: true, renamed, trash: '/dl/trash' })
    const notes = async (alreadySaved: boolean) => {
      cli.node.get = async function* () {
        yield { type: 'done', ...done, alreadySaved }
      }
      return (await cli.command('get 1')).err
    }
    assert.match(await notes(false), /replaced are in \/dl\/trash\n.*saved the new one as/)
    assert.equal(await notes(true), 'Trip: the files were already there, so nothing was downloaded\n')
  })

  it('`get` prints the lowest queue position when a download waits in the upload queues of several peers', async () => {
    await using cli = await startCliNode()
    const busy = { peerId: 'bob', bytes: 0, rate: 0, state: 'busy' }
    const sources = [4, 2].map(position => ({ ...busy, position }))
    cli.node.get = async function* () {
      const download = aDownload({ state: 'downloading', sources })
      yield { type: 'progress', ...download }
      yield { type: 'done', ...download, state: 'done' }
    }
    assert.match((await cli.command('get 1')).err, /2 sources, position 2 in the queue$/m)
  })

  it('`get` expands ~ in the output path', async () => {
    await using cli = await startCliNode()
    await cli.command('get 1 -o ~/Music/')
    assert.deepEqual(cli.node.calls, [['get', { target: '1', output: resolve('/home/ana/Music') + sep }]])
  })

  it('`get` rejects -o - and suggests cat', async () => {
    await using cli = await startCliNode()
    const { code, err } = await cli.command('get 1 -o -')
    assert.deepEqual(
      [code, err],
      [2, 'p2pnode: --output does not accept "-"; to print the file, use: p2pnode cat\n']
    )
    assert.deepEqual(cli.node.calls, [])
  })

  it('`uploads` shows peers by nickname', async () => {
    await using cli = await startCliNode()
    assert.match((await cli.command('uploads')).out, /^ana~zBHj /m)
  })

  it('`uploads` lists the most recent completed uploads above the active ones', async () => {
    await using cli = await startCliNode()
    const [upload] = cli.node.uploads() as [Upload]
    const arrived = Array.from({ length: 102 }, (_, i) => ({
      ...upload,
      name: `${i}.jpg`,
      state: 'arrived' as const,
      sentAt: Date.now() - 180_000
    }))
    cli.node.uploads = () => [...arrived, upload]
    const { out, err } = await cli.command('uploads')
    const rows = out.trimEnd().split('\n').slice(1)
    assert.match(rows[0] ?? '', /arrived 3m \d\ds ago {2}2\.jpg$/)
    assert.match(rows.at(-1) ?? '', /sending +a\.txt$/)
    assert.equal(rows.length, 101)
    assert.match(err, /^and 2 more; to list all uploads: p2pnode uploads --json$/m)
  })
})
