/**
 * What the first screen of a peer's photos costs: `npm run bench -- album`. Two nodes on loopback, and Chromium.
 *
 * Prints the file data that the owner's node sent, as a share of the size of the photos that are on the screen.
 */
import { join } from 'node:path'
import { setTimeout as wait } from 'node:timers/promises'
import { eventually, line, type ProcessNode, Testnet } from '../src/testnet/index.ts'
import { cameraJpeg, landscape } from '../test/support/camera-jpeg.ts'
import { findChromium, launchChromium, openPage } from '../test/support/chromium.ts'
import { writeFiles } from '../test/support/page-samples.ts'

const PHOTOS = 48
const PHOTO_BYTES = 4_000_000
const LIMIT = 1 / 3
/** For requests that follow the last visible tile, ms. */
const REST_MS = 2_000
const SCREENS = [
  { width: 1366, height: 768 },
  { width: 390, height: 844 }
]
/** Runs in the page: for each tile on the screen, whether it has its picture. */
const VISIBLE = `[...document.querySelectorAll('.tiles li')]
  .filter(tile => tile.getBoundingClientRect().top < innerHeight)
  .map(tile => tile.querySelector('img') !== null)`

export async function main(): Promise<void> {
  const chromium = await findChromium()
  if (chromium === undefined) throw new Error('no chromium in PATH')
  await using net = await Testnet.start({ nodes: 2, topology: line, isolation: 'process' })
  await using browser = await launchChromium(chromium)
  const [owner, viewer] = net.nodes as [ProcessNode, ProcessNode]
  const folder = join(owner.folder, 'photos')
  for (let i = 0; i < PHOTOS; i++)
    await writeFiles(folder, { [`IMG_${i}.jpg`]: cameraJpeg(landscape(i), { bytes: PHOTO_BYTES }) })
  await owner.share(folder)
  const sent = async (): Promise<number> => (await owner.uploads()).reduce((sum, { bytes }) => sum + bytes, 0)
  for (const viewport of SCREENS) {
    await using page = await openPage(browser, viewer, [], { viewport })
    const before = await sent()
    await page.goto(`${viewer.api}/#/browse?at=${owner.peerId}&path=photos`)
    const tiles = (): Promise<boolean[]> => page.evaluate(VISIBLE)
    await page.locator('.tiles img').first().waitFor()
    await eventually(async () => (await tiles()).every(Boolean), { within: 120_000 })
    await wait(REST_MS)
    const [{ length }, bytes] = [await tiles(), (await sent()) - before]
    const share = bytes / (length * PHOTO_BYTES)
    console.log(
      `${viewport.width} × ${viewport.height}: ${length} photos, ${(bytes / 1e6).toFixed(1)} MB sent, ${(100 * share).toFixed(1)} % of their bytes`
    )
    if (share >= LIMIT) process.exitCode = 1
  }
}
