import assert from 'node:assert/strict'
import { existsSync } from 'node:fs'
import { dirname, join } from 'node:path'
import { Readable } from 'node:stream'
import { run } from '../../src/cli/main.ts'
import { eventually } from '../../src/testnet/index.ts'
import { aProcessContext } from '../support/cli-context.ts'
import { type Daemon, startDaemon } from '../support/running-daemon.ts'
import { LocalNodes } from './local-nodes.ts'

const SOON = { within: 30_000 }

describe('share --to for an existing share', () => {
  let nodes: LocalNodes
  let ana: Daemon
  let notes: string
  let [ben, eva] = ['', '']
  const current = async () => (await ana.client.request('GET /shares')).shares[0]!

  beforeEach(async () => {
    nodes = await LocalNodes.inMemory()
    ana = await startDaemon(join(nodes.folder, 'ana'))
    ben = (await nodes.start('ben')).peerId
    eva = (await nodes.start('eva')).peerId
    notes = dirname(await nodes.write('Notes/page.txt', 'page'))
    await nodes.write('Notes/old/page.txt', 'old page')
    assert.equal((await ana.command('share', notes, '--to', ben, '--wait')).code, 0)
  })
  afterEach(async () => {
    await ana.stop()
    await nodes[Symbol.asyncDispose]()
  })

  it('reports which peers gain and lose access, and changes nothing without --yes', async () => {
    const cases = [
      [eva, `gaining access: ~${eva.slice(-4)}; losing access: ~${ben.slice(-4)}.`],
      [`${ben},${eva}`, `gaining access: ~${eva.slice(-4)}; losing access: nobody.`],
      ['all', 'gaining access: everyone else; losing access: nobody.']
    ]
    for (const [to, summary] of cases) {
      const { code, err } = await ana.command('share', notes, '--to', to!, '--tags')
      assert.equal(code, 2)
      assert.ok(err.includes(summary!), err)
    }
    assert.deepEqual([(await current()).to, (await current()).tags], [[ben], undefined])
  })

  it('prompts for confirmation in a terminal', async () => {
    const answering = async (answer: string) => {
      const environment = aProcessContext({
        stdin: Object.assign(Readable.from([`${answer}\n`]), { isTTY: true })
      })
      const code = await run(['--data', ana.data, 'share', notes, '--to', 'all'], environment)
      assert.match(environment.printed.err, /everyone else.*\nchange the audience\? \[y\/N\]/)
      return [code, (await current()).to]
    }
    assert.deepEqual(await answering(''), [2, [ben]])
    assert.deepEqual(await answering('y'), [0, 'all'])
  })

  it("changes the audience and applies --tags without changing the share's id or interrupting a peer that follows the folder", async () => {
    const { id } = await current()
    const follower = await nodes.start('cy', [], {
      listen: ['127.0.0.1:0'],
      bootstrap: [ana.address],
      dial: true
    })
    assert.equal((await ana.command('share', notes, '--to', follower.peerId, '--yes', '--wait')).code, 0)
    const { link } = JSON.parse((await ana.command('link', notes, '--json')).out)
    const { path } = await follower.node.follows.add({ target: link })
    await eventually(() => existsSync(join(path, 'page.txt')), SOON)

    const { code, out } = await ana.command(
      'share',
      notes,
      '--to',
      follower.peerId,
      '--to',
      eva,
      '--tags',
      '--yes',
      '--json'
    )
    const [share] = JSON.parse(out).shares
    assert.deepEqual([code, share.id, share.to, share.tags], [0, id, [follower.peerId, eva], true])
    await nodes.write('Notes/next.txt', 'next')
    await eventually(() => existsSync(join(path, 'next.txt')), SOON)
  })

  it('exits with 2 if the path is a subfolder or no audience is given, and POST /shares cannot change the audience either', async () => {
    for (const words of [[join(notes, 'old'), '--to', 'all'], [notes]]) {
      const { code, err } = await ana.command('share', ...words, '--yes')
      assert.equal(code, 2)
      assert.match(err, /already shared/)
      assert.doesNotMatch(err, /unshare/)
    }
    assert.equal((await ana.request('POST', '/shares', { path: notes, to: 'all', yes: true })).status, 400)
    assert.equal((await ana.command('share', notes, '--to', ben)).code, 0)
    assert.deepEqual((await current()).to, [ben])
  })
})
