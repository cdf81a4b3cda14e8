/**
 * Tests the web UI with a very large share: the rows rendered and the data fetched do not grow with the
 * folder.
 */
import assert from 'node:assert/strict'
import { join } from 'node:path'
import type { Browser, Page, Request } from 'playwright-core'
import { eventually, line, type ProcessNode, Testnet } from '../../src/testnet/index.ts'
import { findChromium, launchChromium, openPage } from '../support/chromium.ts'
import { picture, writeFiles } from '../support/page-samples.ts'

const FILES = 50_000
const PHOTOS = 2_000
const MAX_ROWS = 200
const chromium = await findChromium()

describe(`the web UI with a peer's large share${chromium === undefined ? ' [skipped: no chromium in PATH]' : ''}`, () => {
  const resources = new AsyncDisposableStack()
  const faults: string[] = []
  let browser: Browser
  let own: ProcessNode
  let peer: ProcessNode

  before(async function () {
    if (chromium === undefined) this.skip()
    const net = resources.use(await Testnet.start({ nodes: 2, topology: line, isolation: 'process' }))
    ;[own, peer] = net.nodes as [ProcessNode, ProcessNode]
    browser = resources.use(await launchChromium(chromium))
    const files = Array.from({ length: FILES }, (_, i) => [`notes/note ${i + 1}.txt`, `${i}`])
    const photos = Array.from({ length: PHOTOS }, (_, i) => [
      `photos/IMG_${i + 1}.png`,
      picture(i, 2_000, 1_500)
    ])
    await peer.share(await writeFiles(join(peer.folder, 'all'), Object.fromEntries([...files, ...photos])))
    await eventually(async () => ((await own.peers())[0]?.files ?? 0) > FILES + PHOTOS, { within: 600_000 })
  })
  afterEach(() => assert.deepEqual(faults.splice(0), []))
  after(() => resources.disposeAsync())

  /** Opens the web UI, and records the peak number of rows in the document as `mostRows`. */
  async function open(): Promise<Page> {
    const page = await openPage(browser, own, faults)
    page.setDefaultTimeout(120_000)
    await page.evaluate(`window.mostRows = 0
      new MutationObserver(() => { mostRows = Math.max(mostRows, document.querySelectorAll('li').length) })
        .observe(document, { childList: true, subtree: true })`)
    return page
  }
  const scrollTo = (page: Page, part: number): Promise<unknown> =>
    page.evaluate(`scrollTo(0, document.documentElement.scrollHeight * ${part})`)

  it('transfers less than 130 KB on first load', async () => {
    await using page = await open()
    await page.locator('.company li').waitFor()
    const loaded = await page.evaluate<{ name: string; encodedBodySize: number }[]>(
      "['navigation', 'resource'].flatMap(type => performance.getEntriesByType(type)).map(entry => entry.toJSON())"
    )
    const bytes = loaded.reduce((sum, { encodedBodySize }) => sum + encodedBodySize, 0)
    console.log(`      first load: ${bytes} bytes`)
    assert.ok(bytes > 10_000 && bytes < 130_000)
    assert.doesNotMatch(loaded.map(({ name }) => name).join(), /parts\/(browse|manage|receive|map)/)
  })

  it('renders and fetches only the visible rows of 50,000 files, and restores the scroll position', async () => {
    await using page = await open()
    const offsets: number[] = []
    page.on('request', request => {
      const { pathname, searchParams } = new URL(request.url())
      if (pathname.endsWith('/listing')) offsets.push(Number(searchParams.get('offset')))
    })
    await page.goto(`${own.api}/#/browse?at=${peer.peerId}&path=all/notes`)
    await page.getByText('note 10.txt').waitFor()
    await scrollTo(page, 0.5)
    await page.getByText('note 25003.txt').waitFor()
    await scrollTo(page, 1)
    await page.getByText(`note ${FILES}.txt`).waitFor()
    const rows = await page.evaluate<number>('mostRows')
    console.log(`      at most ${rows} rows; pages at ${offsets.join(', ')}`)
    assert.ok(rows <= MAX_ROWS && offsets.length <= 6)

    await page.getByLabel(`Select note ${FILES - 60}.txt`).waitFor({ state: 'detached' })
    await page.getByLabel(`Select note ${FILES}.txt`).focus()
    for (let i = 1; i <= 60; i++) {
      await page.getByLabel(`Select note ${FILES - i}.txt`).waitFor()
      for (const _ of ['menu', 'get', 'name', 'checkbox']) await page.keyboard.press('Shift+Tab')
    }
    assert.equal(await page.evaluate('document.activeElement.ariaLabel'), `Select note ${FILES - 60}.txt`)
    await page.getByRole('link', { name: 'Transfers' }).dispatchEvent('click')
    await page.getByText('No downloads').waitFor()
    await page.goBack()
    await page.getByText(`note ${FILES - 60}.txt`).waitFor()
    await page.reload()
    await page.getByText(`note ${FILES - 60}.txt`).waitFor()
    await page.getByLabel('Sort by').selectOption('Z to A')
    await page.locator('li[aria-posinset="1"]').getByText(`note ${FILES}.txt`).waitFor()
    await scrollTo(page, 1)
    await page.getByText('note 1.txt').waitFor()
  })

  it('fetches only the visible thumbnails of 2,000 photos, two at a time, and caches them', async () => {
    await using page = await open()
    // Count inside the page, because the browser's request events arrive in no strict order.
    await page.evaluate(`{
      const fetchIt = fetch
      let running = 0
      window.mostRunning = 0
      window.fetch = (url, options) => {
        if (!url.includes('/thumbnail')) return fetchIt(url, options)
        mostRunning = Math.max(mostRunning, ++running)
        return fetchIt(url, options).finally(() => running--)
      }
    }`)
    const fetched: Request[] = []
    page.on('request', request => request.url().includes('/thumbnail') && fetched.push(request))
    const isFilled = (name: string): Promise<unknown> =>
      eventually(
        async () =>
          (await page.getByRole('button', { name }).count()) === 1 &&
          (await page.evaluate(`[...document.querySelectorAll('.tiles li')].every(tile => {
            const { top, bottom } = tile.getBoundingClientRect()
            return top >= innerHeight || bottom <= 0 || tile.querySelector('img')
          })`)),
        { within: 120_000 }
      )
    await page.goto(`${own.api}/#/browse?at=${peer.peerId}&path=all/photos&view=pictures`)
    await isFilled('IMG_1.png')
    await eventually(() => page.evaluate("document.querySelector('.tiles img').naturalWidth === 320"), {
      within: 30_000
    })

    // Requests that never get a response must be aborted when their tiles leave the viewport.
    await page.route(/v1\/thumbnail/, () => undefined, { times: 2 })
    const before = fetched.length
    await scrollTo(page, 0.5)
    await eventually(async () => fetched.length === before + 2, { within: 30_000 })
    await scrollTo(page, 1)
    await isFilled(`IMG_${PHOTOS}.png`)
    const count = fetched.length
    await scrollTo(page, 0)
    await isFilled('IMG_1.png')
    const [rows = 0, running] = await page.evaluate<number[]>('[mostRows, mostRunning]')
    console.log(`      at most ${rows} tiles; ${count} photos fetched, ${running} at a time`)
    assert.equal(fetched.length, count, 'the first photos come from the cache')
    assert.ok(rows <= MAX_ROWS && count < 100)
    assert.equal(running, 2)
    assert.deepEqual(await own.shares(), [])
  })
})
