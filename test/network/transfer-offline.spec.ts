import assert from 'node:assert/strict'
import { readFile } from 'node:fs/promises'
import { parsePastedLink } from '../../src/content/index.ts'
import type { Download } from '../../src/node/api/api.ts'
import {
  MAX_SEARCHING_DOWNLOADS,
  SEARCH_SLICE_MS
} from '../../src/node/files/download/scheduling/searches.ts'
import { completeClock } from '../../src/node/timing/system-clock.ts'
import { eventually } from '../../src/testnet/index.ts'
import { BlockGate, content, type Getter, served, startGetter, startSeed } from './transfer-hosts.ts'
import { received } from './transfer-outcomes.ts'

const MIB = 1024 * 1024

function get({ downloads }: Getter, target: string, timeoutMs = 300): Promise<unknown> {
  return Array.fromAsync(
    downloads.get({ target: parsePastedLink(target), timeoutMs }, { signal: AbortSignal.timeout(30_000) })
  )
}

describe('a download whose source is offline', () => {
  const file = content(12 * MIB)

  it('resumes automatically when the source returns, even after `get` has timed out', async () => {
    await using getter = await startGetter([])
    {
      await using seed = await startSeed([new BlockGate(1).guard(served(file))])
      getter.sources.push(seed)
      const timedOut = assert.rejects(get(getter, file.manifest.root), /no source of/)
      await received(getter)
      getter.sources.length = 0
      await seed.host.stop()
      await timedOut
    }
    const isFinding = () => getter.downloads.list()[0]?.state === 'finding'
    await eventually(isFinding, { what: 'it looks for sources' })
    await using returnedSeed = await startSeed([served(file)])
    getter.sources.push(returnedSeed)
    const done = () => getter.downloads.list().find(({ state }) => state === 'done') ?? false
    const { path } = (await eventually(done, { what: 'it is done' })) as Download
    assert.ok((await readFile(path)).equals(file.bytes))
  })

  it('does not block other downloads', async () => {
    let skippedMs = 0
    const clock = completeClock({ now: () => Date.now() + skippedMs })
    await using seed = await startSeed([served(file)])
    const searched = new Set<string>()
    const finder = {
      knownProviders: async () => [],
      async *find(cid: string) {
        searched.add(cid)
        if (cid === file.manifest.root) yield seed.peer
      }
    }
    await using getter = await startGetter([], { clock, finder })
    await getter.host.peerStore.merge(seed.host.peerId, { multiaddrs: seed.host.getMultiaddrs() })
    const lost = Array.from({ length: MAX_SEARCHING_DOWNLOADS }, (_, i) => content(5, 100 + i).manifest.root)
    const waiting = lost.map(cid => get(getter, cid, 60_000).catch(() => undefined))
    const states = () => getter.downloads.list().map(({ state }) => state)
    // A search that starts after the clock has jumped would keep its slot for a whole slice of real time.
    await eventually(() => searched.size === lost.length)
    const got = get(getter, file.manifest.root, 60_000)
    skippedMs = SEARCH_SLICE_MS
    await got
    assert.equal(states().at(-1), 'done')
    for (const { id } of getter.downloads.list()) await getter.downloads.cancel(id)
    await Promise.all(waiting)
  })
})
