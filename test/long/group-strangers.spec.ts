import assert from 'node:assert/strict'
import { execFile } from 'node:child_process'
import { join } from 'node:path'
import { promisify } from 'node:util'
import { Internet, type LanHost } from '../../src/testnet/index.ts'
import { ifRouters, skipWithoutRouters } from '../network/home-nodes.ts'
import { GROUP_PROTOCOLS } from '../support/group-tickets.ts'

const PROGRAM = join(import.meta.dirname, '../support/group-strangers.ts')
const MAX_ATTEMPTS = 4
const REFUSED = { isReached: true, streams: 0 }
const SERVED = { isReached: true, streams: GROUP_PROTOCOLS.length }

async function outcomeOf(scenario: 'relay' | 'webrtc-member' | 'webrtc-removed'): Promise<unknown> {
  await using internet = await Internet.create({ homes: [], servers: 1 })
  const { namespace, address } = internet.servers[0] as LanHost
  const node = [process.execPath, '--conditions=p2pnode-source', PROGRAM, scenario, address]
  const { stdout } = await promisify(execFile)('ip', ['netns', 'exec', namespace, ...node], {
    timeout: 90_000,
    killSignal: 'SIGKILL'
  })
  return JSON.parse(stdout)
}

/** libdatachannel sometimes fails a handshake on a link without latency. Such a run proves nothing. */
async function afterHandshake(scenario: 'webrtc-member' | 'webrtc-removed'): Promise<unknown> {
  for (let attempt = 1; ; attempt++) {
    const outcome = (await outcomeOf(scenario)) as typeof SERVED
    if (outcome.isReached || attempt === MAX_ATTEMPTS) return outcome
  }
}

describe(`a non-member that connects to a group member${ifRouters}`, () => {
  skipWithoutRouters()

  it('cannot open a stream over a relay', async () => {
    assert.deepEqual(await outcomeOf('relay'), {
      noTicket: REFUSED,
      foreignTicket: REFUSED,
      ownTicket: SERVED
    })
  })

  it('cannot open a stream after a complete WebRTC handshake', async () => {
    assert.deepEqual(
      [await afterHandshake('webrtc-member'), await afterHandshake('webrtc-removed')],
      [SERVED, REFUSED]
    )
  })
})
