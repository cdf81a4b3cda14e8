/**
 * Measures browsing a peer's photos and playing its music in Chromium, over a 2 Mbit/s uplink. Needs root to
 * shape the link.
 *
 *   npm run bench -- album
 */
import { randomBytes } from 'node:crypto'
import { writeFile } from 'node:fs/promises'
import { join } from 'node:path'
import Vips from 'wasm-vips'
import { eventually, type LanHost, type ProcessNode } from '../src/testnet/index.ts'
import { findChromium, launchChromium } from '../test/support/chromium.ts'
import { sound, writeFiles } from '../test/support/page-samples.ts'
import { interfaceBytes, printTable, scratch, shapedLan, startNodes, timed } from './lines/lab.ts'
import { describeMachine } from './machine.ts'

const KBIT = 2_000
const PHOTOS = 200
const SCREEN_TILES = 28
const WITHIN = { within: 120_000 }
/** A page script that records the time of each `playing` and `ended` event. */
const RECORD_PLAYBACK = `window.heard = []
  for (const type of ['playing', 'ended']) addEventListener(type, () => heard.push([type, performance.now()]), true)`

export async function main(): Promise<void> {
  const chromium = await findChromium()
  if (chromium === undefined) throw new Error('no chromium in PATH')
  await using folder = await scratch()
  await using lan = await shapedLan(2)
  await using stack = new AsyncDisposableStack()
  const [anaHost, benHost] = lan.hosts as [LanHost, LanHost]
  await lan.limit(0, KBIT)
  const [ana, ben] = (await startNodes(lan, folder.path, stack)) as [ProcessNode, ProcessNode]
  const [media, photo] = [join(ana.folder, 'Media'), await aPhoto()]
  for (let i = 0; i < PHOTOS; i++)
    await writeFiles(media, { [`Photos/IMG_${i}.jpg`]: Buffer.concat([photo, randomBytes(8)]) })
  await writeFiles(media, { 'Album/1.wav': aTrack(30), 'Album/2.wav': aTrack(180) })
  await ana.cli('share', '--wait', media)

  const launcher = join(folder.path, 'chromium')
  await writeFile(launcher, `#!/bin/sh\nexec ip netns exec ${benHost.namespace} ${chromium} "$@"\n`, {
    mode: 0o755
  })
  await using browser = await launchChromium(launcher)
  const page = await browser.newPage({ locale: 'en', viewport: { width: 1366, height: 800 } })
  const { url } = (await ben.cli('open', '--print')).objects[0] as { url?: string }
  await page.goto(String(url))
  await page.locator('.node').waitFor()
  const open = (path: string) =>
    page.evaluate(`location.hash = '#/browse?at=${ana.peerId}&path=Media/${path}'`)
  // Polls here, because the browser driver's own waits poll only twice a second.
  const waitForCount = (selector: string, count: number) =>
    eventually(async () => (await page.locator(selector).count()) >= count, WITHIN)

  console.log(`${describeMachine()}\n`)
  const print = printTable(['measurement', 'result'])
  const sentBefore = await interfaceBytes(anaHost, 'tx')
  const first = await timed(() => open('Photos').then(() => waitForCount('.tile img', 1)))
  const rest = await timed(() => waitForCount('.tile img', SCREEN_TILES))
  const sent = (await interfaceBytes(anaHost, 'tx')) - sentBefore
  print(`first tile of ${PHOTOS} photos of ${(photo.length / 1e6).toFixed(1)} MB`, `${first.toFixed(1)} s`)
  print(`${SCREEN_TILES} tiles`, `${(first + rest).toFixed(1)} s, ${Math.round(sent / 1_000)} KB`)
  const opened = await timed(async () => {
    await page.locator('.tile').nth(9).click()
    await waitForCount('.viewer img', 1)
  })
  print('a photo in the viewer', `${opened.toFixed(1)} s`)

  await page.getByRole('button', { name: 'Close' }).click()
  await page.getByRole('dialog').waitFor({ state: 'detached' })
  await open('Album')
  await page.evaluate(RECORD_PLAYBACK)
  await page.getByRole('button', { name: 'Play all' }).click()
  const gapMs = await eventually(async () => {
    const events = await page.evaluate<Array<[string, number]>>('heard')
    const end = events.findIndex(([type]) => type === 'ended')
    const [endedAt, playingAt] = [events[end]?.[1], events[end + 1]?.[1]]
    if (endedAt === undefined || playingAt === undefined) throw new Error('the second track has not started')
    return playingAt - endedAt
  }, WITHIN)
  print('silence between two tracks', `${(gapMs / 1_000).toFixed(2)} s`)
}

/** Returns a 12-megapixel JPEG with detail at every scale. */
async function aPhoto(): Promise<Buffer> {
  const vips = await Vips({ dynamicLibraries: [] })
  const noise = (scale: number, sigma: number, seed: number): Vips.Image =>
    vips.Image.gaussnoise(4_000 / scale, 3_000 / scale, { mean: 32, sigma, seed }).resize(scale)
  const band = (seed: number): Vips.Image =>
    noise(500, 40, seed)
      .add(noise(50, 15, 1))
      .add(noise(10, 10, 2))
      .add(noise(1, 11, 3))
  const image = vips.Image.bandjoin([4, 5, 6].map(band)).cast('uchar').copy({ interpretation: 'srgb' })
  const jpeg = Buffer.from(image.jpegsaveBuffer({ Q: 85 }))
  vips.shutdown()
  return jpeg
}

/** Returns a WAV file of noise at 320 kbit/s. */
function aTrack(seconds: number): Buffer {
  const header = sound(0, 5 * 1_000 * seconds).subarray(0, 44)
  for (const at of [24, 28]) header.writeUInt32LE(40_000, at)
  return Buffer.concat([header, randomBytes(40_000 * seconds)])
}
