import assert from 'node:assert/strict'
import { eventually } from '../../src/testnet/index.ts'
import { requires } from '../support/platform.ts'
import { FAST, HOLDER, type LocalNode, LocalNodes, WITHIN } from './local-nodes.ts'

describe('a file that a group member has replicated to a peer and then unshared', () => {
  let net: LocalNodes
  let ana: LocalNode
  let ben: LocalNode
  let cid: string
  const untilLost = (): Promise<boolean> =>
    eventually(async () => (await ana.replica(cid))?.state === 'lost', WITHIN)

  beforeEach(async () => {
    net = await LocalNodes.onLoopback()
    ana = await net.join('ana', { ...FAST, dial: true })
    ben = await net.join('ben', { ...HOLDER, dial: true }, [])
    await ana.api.group.create('family')
    await ben.api.group.join((await ana.api.group.invite('ben')).link)
    const path = await net.write('will.txt')
    cid = (await eventually(() => ana.backUp(path), WITHIN)).cid
    await ana.unshare(path)
  })
  afterEach(() => net[Symbol.asyncDispose]())

  it('blocks neither removing a member nor leaving the group when its only replica is damaged', async function () {
    requires(this, 'POSIX tools')
    await ben.kill()
    net.rot(ben.held()[0])
    await net.join('ben', { ...HOLDER, dial: true }, [])
    await eventually(async () => (await ana.replica(cid))?.holders[0]?.isDamaged === true, WITHIN)
    assert.deepEqual((await ana.api.group.remove('ben')).lastCopies, [])
    await ana.api.group.leave()
  })

  it('does not block leaving the group when its only replica holder was removed', async () => {
    await ana.api.group.remove('ben', { force: true })
    await untilLost()
    await eventually(async () =>
      assert.partialDeepStrictEqual(ana.api.status().warningDetails, [{ reason: 'copies-lost' }])
    )
    await ana.api.group.leave()
  })

  it('blocks leaving the group and removing its offline replica holder, with an error that names the holder', async () => {
    await ben.kill()
    await untilLost()
    const refusal = { field: 'force', message: new RegExp(`~${ben.peerId.slice(-4)} cannot be reached now`) }
    await assert.rejects(ana.api.group.remove('ben'), refusal)
    await assert.rejects(ana.api.group.leave(), refusal)
  })
})
