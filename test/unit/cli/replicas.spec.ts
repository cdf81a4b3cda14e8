import assert from 'node:assert/strict'
import { type CliNode, startCliNode } from '../../support/cli-node.ts'
import { aReplica } from '../../support/fake-replicas.ts'

describe('the replication commands (put, replicas, leave)', () => {
  let cli: CliNode

  beforeEach(async () => {
    cli = await startCliNode()
  })

  afterEach(async () => await cli[Symbol.asyncDispose]())

  it('`put` prints a share link, and exits with 9 if there are fewer replicas than requested', async () => {
    const complete = await cli.command('put a.txt --replicas 2')
    assert.deepEqual([complete.code, complete.out], [0, `p2p:${aReplica().cid}\n`])
    assert.match(complete.err, /a\.txt has 2 copies elsewhere: bob/)
    const short = await cli.command('put a.txt --replicas 5')
    assert.equal(short.code, 9)
    assert.match(short.err, /2 more copies are needed.*--pledge/)
    assert.equal((await cli.command('put a.txt --replicas 17')).code, 2)
  })

  it('`put --json` prints progress events, then a `done` event', async () => {
    const { code, out } = await cli.command('--json put a.txt')
    const types = out
      .trim()
      .split('\n')
      .map(line => (JSON.parse(line) as { type: string }).type)
    assert.deepEqual([code, types], [0, ['progress', 'done']])
  })

  it('`replicas` lists all replicated files, or the peers that store a given file', async () => {
    assert.match((await cli.command('replicas')).err, /p2pnode put PATH/)
    cli.node.replicas.stored = [
      aReplica({ state: 'short', wanted: 3 }),
      aReplica({ cid: 'other', isOwn: false })
    ]
    const all = await cli.command('replicas')
    assert.match(all.out, /1 of 3 +short +12 B +you +a\.txt/)
    assert.match(all.out, /1 of 1 +safe +12 B +ana~/)
    const one = await cli.command(`replicas ${aReplica().cid}`)
    assert.match(one.out, /a\.txt, yours: 1 of 3 copies, short\n.*\nbob~\w+ +here +.*not yet/)
  })

  it('`replicas --drop` removes the given replicas, and exits with 2 if none match', async () => {
    cli.node.replicas.stored = [aReplica({ isOwn: false })]
    const dropped = await cli.command('replicas --drop all')
    assert.deepEqual([dropped.code, dropped.out], [0, 'dropped 1 file, 12 B\n'])
    assert.equal((await cli.command('replicas --drop none')).code, 2)
  })

  it('`leave` refuses to stop a node whose files have no replica elsewhere, and suggests --now', async () => {
    cli.node.replicas.stored = [aReplica({ state: 'short', copies: 0 })]
    const kept = await cli.command('leave')
    assert.equal(kept.code, 9)
    assert.match(kept.err, /no other node has confirmed a copy of a\.txt.*--pledge.*\n.*leave --now/)
    assert.ok(!cli.node.calls.some(([method]) => method === 'leave'))
  })
})
