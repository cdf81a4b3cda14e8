/**
 * What somebody is told who connects to a wrong address.
 */
import assert from 'node:assert/strict'
import { once } from 'node:events'
import { mkdtemp, rm } from 'node:fs/promises'
import { createServer } from 'node:http'
import type { AddressInfo } from 'node:net'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { createNode, type RunningNode } from '../../src/daemon.ts'
import { NodeError } from '../../src/node/api/errors.ts'
import { PEER } from '../support/api-samples.ts'

describe('connect to a wrong address', () => {
  let folder: string
  let ann: RunningNode
  let bob: RunningNode

  before(async () => {
    folder = await mkdtemp(join(tmpdir(), 'p2pnode-dial-'))
    ann = await start('ann')
    bob = await start('bob')
  })

  after(async () => {
    await ann.stop()
    await bob.stop()
    await rm(folder, { recursive: true, force: true, maxRetries: 5 })
  })

  const start = (name: string): Promise<RunningNode> =>
    createNode({
      data: join(folder, name),
      downloads: join(folder, `${name}-got`),
      listen: ['/ip4/127.0.0.1/tcp/0'],
      lan: false,
      dial: false
    })
  const placeOf = ({ node }: RunningNode): string =>
    (node.status().addresses[0] as string).replace(/\/p2p\/.*/, '')
  const failure = async (address: string): Promise<string> => {
    const error = await ann.node.connect(address, { signal: AbortSignal.timeout(20_000) }).then(
      () => undefined,
      reason => reason
    )
    assert.ok(error instanceof NodeError, String(error))
    assert.equal(error.fault.code, 'unreachable')
    return error.message
  }

  it('says what is there instead of the node', async () => {
    const web = createServer((_, response) => response.end()).listen(0, '127.0.0.1')
    await once(web, 'listening')
    const place = `/ip4/127.0.0.1/tcp/${(web.address() as AddressInfo).port}`
    const other = await failure(place)
    web.closeAllConnections()
    web.close()
    await once(web, 'close')
    assert.equal(other, `cannot connect to ${place}: it does not run p2pnode, or it refused the connection`)
    assert.equal(await failure(place), `cannot connect to ${place}: nothing is listening there`)
  })

  it('knows its own address, and a node that is not the one that was named', async () => {
    assert.match(await failure(placeOf(ann)), /: this is the address of the node itself$/)
    const named = `${placeOf(bob)}/p2p/${PEER}`
    assert.equal(await failure(named), `cannot connect to ${named}: a node with another PeerId answers there`)
    assert.match(await failure(`/p2p/${PEER}`), /: its address is not known$/)
  })
})
