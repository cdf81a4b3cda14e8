/**
 * Measures the web page with large lists: `npm run bench -- page`. Runs Chromium against the real API with a
 * fake node.
 *
 * Prints the longest task of the page's main thread, in ms of thread CPU time, which other programs do not
 * affect, and the number of rows in the DOM afterwards.
 */
import type { Browser, Page } from 'playwright-core'
import { buildApi } from '../src/adapters/http/index.ts'
import { aDownload, aHit, aPeer } from '../test/support/api-samples.ts'
import { findChromium, launchChromium } from '../test/support/chromium.ts'
import { FakeNode } from '../test/support/fake-node.ts'

const HITS = 10_000
const QUEUED = 5_000
const PEERS = 1_000
const PAGE_LOADS = 5
const TOKEN = 'bench'
/** The time for the page to become idle after an action, in ms. */
const SETTLE_MS = 1_500
const ROWS = 'li, tbody tr'
const QUEUE_CLICKS = {
  'open Transfers': 'nav a[href="#/transfers"]',
  'next page': '.pages button:last-child',
  'show a group': '.group-head [aria-expanded]',
  'start next': '.row [aria-label^="Start next"]',
  cancel: '.row [aria-label^="Cancel"]'
}

interface TraceEvent {
  name: string
  ph: string
  pid: number
  tid: number
  dur?: number
  tdur?: number
  args?: { name?: string }
}

export async function main(): Promise<void> {
  const chromium = await findChromium()
  if (chromium === undefined) throw new Error('no chromium in PATH')
  const node = new FakeNode()
  const cidOf = (i: number): string => `bafkrei${i.toString(32).padStart(52, 'a')}`
  const kinds = ['jpg', 'mp3', 'pdf', 'txt']
  const nameOf = (i: number): string => `summer ${i}.${kinds[i % kinds.length]}`
  node.contacts = Array.from({ length: PEERS }, (_, i) =>
    aPeer({
      peerId: `12D3KooW${String(i).padStart(44, 'x')}`,
      nickname: `peer ${i}`,
      files: i,
      neighbour: i < 8
    })
  )
  const [{ peerId = '' } = {}] = node.contacts
  const providers = [{ peerId, nickname: 'peer 0', how: 'known', confirmed: true }] as const
  const hits = Array.from({ length: HITS }, (_, i) =>
    aHit({
      row: i + 1,
      cid: cidOf(i),
      name: nameOf(i),
      path: `all/${i % 3_000}/${nameOf(i)}`,
      providers: [...providers]
    })
  )
  const api = buildApi({ node, token: TOKEN })
  await api.listen({ host: '127.0.0.1', port: 0 })
  const { port } = api.server.address() as { port: number }
  const browser = await launchChromium(chromium)
  const measure = async (
    what: string,
    prepare: (page: Page) => Promise<void>,
    act: (page: Page) => Promise<void>
  ) => {
    const page = await openPage(browser, `http://127.0.0.1:${port}`)
    await prepare(page)
    const { taskMs, rows } = await traceAction(browser, page, () => act(page))
    console.log(`${what}: longest task ${taskMs.toFixed(0)} ms, ${rows} rows`)
    await page.context().close()
  }
  const find = async (page: Page): Promise<void> => {
    await page.locator('input[type=search]').fill('summer')
    await page.keyboard.press('Enter')
    await page.locator('.hit').first().waitFor()
    await page.locator('.life .wave').waitFor({ state: 'detached' })
  }
  try {
    const times = []
    for (let i = 0; i < PAGE_LOADS; i++) times.push(await usableMs(browser, `http://127.0.0.1:${port}`))
    console.log(`usable after ${times.map(ms => ms.toFixed(0)).join(', ')} ms`)
    await measure(
      'open, with 1,000 peers',
      async () => undefined,
      async page => {
        await page.reload()
        await page.locator('input[type=search]').waitFor()
        await page.locator('.islands li').first().waitFor()
      }
    )
    await measure(
      'table of 1,000 peers',
      async () => undefined,
      async page => {
        await page.locator('nav a').last().dispatchEvent('click')
        await page.locator('.network .tabs input').nth(1).dispatchEvent('click')
        await page.locator('tbody tr').first().waitFor()
      }
    )
    node.hits = hits
    await measure('10,000 hits', async () => undefined, find)
    await measure('filters over 10,000 hits', find, async page => {
      await page.locator('.filters .tabs input').nth(5).dispatchEvent('click')
      await page.locator('.filters .check input').dispatchEvent('click')
      await page.locator('.headings .col-name button').dispatchEvent('click')
    })
    node.running = Array.from({ length: QUEUED }, (_, i) =>
      aDownload({
        id: `d${i}`,
        cid: cidOf(i),
        name: nameOf(i),
        path: `/downloads/${i % 500}/${nameOf(i)}`,
        state: 'queued',
        position: i
      })
    )
    const page = await openPage(browser, `http://127.0.0.1:${port}`)
    for (const [what, selector] of Object.entries(QUEUE_CLICKS)) {
      await page.waitForTimeout(SETTLE_MS)
      console.log(
        `5,000 queued, ${what}: drawn after ${(await clickLatencyMs(page, selector)).toFixed(0)} ms`
      )
    }
  } finally {
    await browser.close()
    await api.close()
  }
}

/** Returns the time from a click until the changed queue has been rendered. */
function clickLatencyMs(page: Page, selector: string): Promise<number> {
  return page.evaluate(`new Promise(resolve => {
    const text = () => document.querySelector('.queue')?.textContent
    const [before, start] = [text(), performance.now()]
    const check = () => text() === before ? requestAnimationFrame(check) : setTimeout(() => resolve(performance.now() - start))
    document.querySelector(${JSON.stringify(selector)}).click()
    requestAnimationFrame(check)
  })`)
}

/**
 * Returns the time from navigation until the search field and the first peer are rendered, with an empty
 * browser cache.
 */
async function usableMs(browser: Browser, url: string): Promise<number> {
  const page = await openPage(browser, url)
  await page.locator('.islands li').first().waitFor()
  const ms = Number(await page.locator('html').getAttribute('data-usable'))
  await page.context().close()
  return ms
}

/** A page script that records when the search field and the first peer are rendered. */
const RECORD_USABLE = `new MutationObserver((_, observer) => {
  if (document.querySelector('input[type=search]') === null || document.querySelector('.islands li') === null) return
  observer.disconnect()
  requestAnimationFrame(() => {
    document.documentElement.dataset.usable = performance.now()
  })
}).observe(document, { childList: true, subtree: true })`

async function openPage(browser: Browser, url: string): Promise<Page> {
  const context = await browser.newContext({ locale: 'en-GB', viewport: { width: 1440, height: 900 } })
  const page = await context.newPage()
  await page.addInitScript(token => localStorage.setItem('p2pnode-token', token), TOKEN)
  await page.addInitScript(RECORD_USABLE)
  await page.goto(url)
  await page.locator('.node').waitFor()
  return page
}

/** Returns the CPU time of the longest main-thread task during `act`, and the number of rows afterwards. */
async function traceAction(
  browser: Browser,
  page: Page,
  act: () => Promise<void>
): Promise<{ taskMs: number; rows: number }> {
  await browser.startTracing(page, { categories: ['devtools.timeline', 'toplevel'] })
  await act()
  await page.waitForTimeout(SETTLE_MS)
  const rows = await page.locator(ROWS).count()
  const { traceEvents } = JSON.parse((await browser.stopTracing()).toString()) as {
    traceEvents: TraceEvent[]
  }
  const mains = traceEvents.filter(
    ({ name, args }) => name === 'thread_name' && args?.name === 'CrRendererMain'
  )
  const isMain = ({ pid, tid }: TraceEvent): boolean =>
    mains.some(main => main.pid === pid && main.tid === tid)
  const tasks = traceEvents.filter(event => /RunTask$/.test(event.name) && isMain(event))
  return { taskMs: Math.max(...tasks.map(({ tdur, dur = 0 }) => tdur ?? dur)) / 1_000, rows }
}
