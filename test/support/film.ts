/**
 * A WebM video for player tests, built from frames that a browser has encoded.
 */
import { readFile } from 'node:fs/promises'
import type { Page } from 'playwright-core'
import { frameOf, webm } from './webm.ts'

const PICTURE = { width: 320, height: 240 }
const PICTURES = 12
const FRAME_MS = 100
export const LENGTH_MS = 60_000

/** Returns a video of about 30 MiB in which no two blocks are identical. */
export async function makeFilm(page: Page): Promise<Buffer> {
  await page.evaluate(`${await readFile(new URL('player-page.js', import.meta.url), 'utf8')};0`)
  const urls = await page.evaluate<string[]>(
    `noisePictures(${JSON.stringify({ ...PICTURE, count: PICTURES })})`
  )
  const frames = urls.map(url => frameOf(Buffer.from(url.slice(url.indexOf(',') + 1), 'base64')))
  return webm({ ...PICTURE, frames, frameMs: FRAME_MS, lengthMs: LENGTH_MS })
}
