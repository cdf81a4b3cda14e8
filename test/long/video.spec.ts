import assert from 'node:assert/strict'
import { writeFile } from 'node:fs/promises'
import { join } from 'node:path'
import { type ApiAccess, readApiFile } from '../../src/adapters/http/index.ts'
import type { Download } from '../../src/node/api/api.ts'
import { eventually, line, type ProcessNode, Testnet } from '../../src/testnet/index.ts'
import { findChromium, launchChromium } from '../support/chromium.ts'
import { LENGTH_MS, makeFilm } from '../support/film.ts'
import { perTest } from '../support/per-test.ts'

const MIB = 1024 * 1024
/**
 * The getter's download rate: twice the video's bitrate, but far too slow to finish the download during the
 * test.
 */
const BYTES_PER_SECOND = MIB
/** A seek position near the end of the video, in seconds. */
const JUMP_TO_S = 55

interface PlaybackState {
  at: number
  length: number
  pictures: number
  error: string | null
}

async function shared(node: ProcessNode, path: string): Promise<string> {
  const { id } = await node.share(path)
  const hashed = async (): Promise<string | false> =>
    (await node.shares()).find(share => share.id === id)?.cid ?? false
  return (await eventually(hashed, { what: `${path} hashed` })) as string
}

/** Requests a ticket with the API token, and returns a URL path that a `<video>` element can play. */
async function pathOf(cid: string, { url, token }: ApiAccess): Promise<string> {
  const headers = { authorization: `Bearer ${token}` }
  const response = await fetch(`${url}/api/v1/content/${cid}/ticket`, { headers })
  return ((await response.json()) as { path: string }).path
}

describe('a video in Chromium', () => {
  const test = perTest()
  let chromium: string | undefined

  before(async function () {
    chromium = await findChromium()
    if (chromium !== undefined) return
    for (const each of this.test?.parent?.tests ?? [])
      each.title += ' [skipped: no chromium, chromium-browser or google-chrome in PATH]'
    this.skip()
  })

  it('plays and seeks while the file is still downloading', async () => {
    const net = test.use(
      await Testnet.start({
        nodes: 2,
        topology: line,
        isolation: 'process',
        node: { rates: { download: BYTES_PER_SECOND } }
      })
    )
    const [sharer, getter] = net.nodes as [ProcessNode, ProcessNode]
    const browser = test.use(await launchChromium(chromium as string))
    const page = await browser.newPage()
    const api = (await readApiFile(join(getter.folder, 'data'))) as ApiAccess
    await page.goto(`${api.url}/healthz`)

    const film = await makeFilm(page)
    await writeFile(join(sharer.folder, 'film.webm'), film)
    const cid = await shared(sharer, join(sharer.folder, 'film.webm'))
    await net.caughtUp(1)
    const path = await pathOf(cid, api)
    const download = async (): Promise<Download> => (await getter.downloads())[0] as Download
    const seen = (): Promise<PlaybackState> => page.evaluate<PlaybackState>('seen()')
    const playsBeyond = (seconds: number): Promise<PlaybackState> =>
      eventually(
        async () => {
          const now = await seen()
          assert.ok(now.at > seconds, JSON.stringify(now))
          return now
        },
        { what: `it plays beyond ${seconds} s` }
      )

    await page.evaluate(`play(${JSON.stringify(path)})`)
    const early = await playsBeyond(2)
    const before = await download()
    assert.ok(before.state === 'downloading' && before.bytesDone < film.length / 2, JSON.stringify(before))
    assert.equal(early.length, LENGTH_MS / 1000)

    await page.evaluate(`jumpTo(${JUMP_TO_S})`)
    const late = await playsBeyond(JUMP_TO_S + 1)
    const after = await download()
    assert.ok(after.state === 'downloading' && after.bytesDone < film.length * 0.75, JSON.stringify(after))
    assert.ok(late.pictures > early.pictures && early.pictures > 0, JSON.stringify({ early, late }))
    assert.equal(late.error, null)

    await page.goto(`${api.url}${path}`)
    const canPlay = (): Promise<boolean> => page.evaluate("document.querySelector('video').readyState > 0")
    await eventually(canPlay, { what: 'it plays in a page of its own' })
  })
})
