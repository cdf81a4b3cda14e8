import assert from 'node:assert/strict'
import { readFile } from 'node:fs/promises'
import { parsePastedLink } from '../../src/content/index.ts'
import type { BlockSession } from '../../src/node/files/download/download-ports.ts'
import { content, served, startGetter, startSeed } from './transfer-hosts.ts'

const MIB = 1024 * 1024
const HANGING = 'a peer that hangs up slowly'

const newEvent = () => Promise.withResolvers<void>()

describe('a download that is being paused', () => {
  it('restarts when a second caller requests the same file, and completes for both callers', async () => {
    const file = content(2 * MIB)
    await using seed = await startSeed([served(file)])
    const [opened, ending, hungUp] = [newEvent(), newEvent(), newEvent()]
    const slow: Pick<BlockSession, 'manifest' | 'close'> = {
      manifest: async (_root, _onNode, { signal }) => {
        opened.resolve()
        return await new Promise((_, reject) => {
          signal.addEventListener('abort', () => {
            ending.resolve()
            reject(signal.reason)
          })
        })
      },
      close: () => hungUp.promise
    }
    let run = 0
    const finder = {
      knownProviders: async () => [],
      async *find() {
        yield run === 0 ? HANGING : seed.peer
      }
    }
    await using getter = await startGetter([], {
      finder,
      client: {
        open: async (peer, options) =>
          peer === HANGING ? (slow as BlockSession) : await getter.client.open(peer, options)
      }
    })
    await getter.host.peerStore.merge(seed.host.peerId, { multiaddrs: seed.host.getMultiaddrs() })
    const target = file.manifest.root
    const request = () =>
      Array.fromAsync(
        getter.downloads.get({ target: parsePastedLink(target) }, { signal: AbortSignal.timeout(30_000) })
      )
    const first = request()
    await opened.promise
    const pausing = getter.downloads.pause(getter.downloads.list()[0]?.id ?? '')
    await ending.promise
    run++
    const second = request()
    hungUp.resolve()
    await pausing
    for (const events of [first, second]) {
      const done = (await events).at(-1)
      assert.equal(done?.type, 'done')
      assert.ok((await readFile(done?.path ?? '')).equals(file.bytes))
    }
  })
})
