/**
 * Responses that reach the page late must not replace newer state.
 */
import assert from 'node:assert/strict'
import { join } from 'node:path'
import type { Browser, Page } from 'playwright-core'
import { line, type ProcessNode, Testnet } from '../../src/testnet/index.ts'
import { findChromium, launchChromium, openPage, post } from '../support/chromium.ts'
import { writeFiles } from '../support/page-samples.ts'

const chromium = await findChromium()

/** Lets the node handle the next matching request, and holds the response until `deliver` is called. */
async function delayNext(
  page: Page,
  url: string
): Promise<{ answered: Promise<void>; deliver(): Promise<void> }> {
  const answered = Promise.withResolvers<void>()
  const released = Promise.withResolvers<void>()
  const delivered = Promise.withResolvers<void>()
  let isTaken = false
  await page.route(url, async route => {
    if (isTaken) return await route.fallback()
    isTaken = true
    const response = await route.fetch()
    answered.resolve()
    await released.promise
    await route.fulfill({ response })
    delivered.resolve()
  })
  const deliver = async (): Promise<void> => {
    released.resolve()
    await delivered.promise
    // Another request and two animation frames give the page time to apply the response.
    await page.evaluate(
      `fetch('.').then(() => new Promise(done => requestAnimationFrame(() => requestAnimationFrame(done))))`
    )
  }
  return { answered: answered.promise, deliver }
}

describe(`the web UI with delayed responses${chromium === undefined ? ' [skipped: no chromium in PATH]' : ''}`, () => {
  const resources = new AsyncDisposableStack()
  const faults: string[] = []
  let browser: Browser
  let own: ProcessNode
  let page: Page

  before(async function () {
    if (chromium === undefined) this.skip()
    const net = resources.use(await Testnet.start({ nodes: 1, topology: line, isolation: 'process' }))
    own = net.nodes[0] as ProcessNode
    browser = resources.use(await launchChromium(chromium))
  })
  beforeEach(async () => {
    page = await openPage(browser, own, faults)
    page.setDefaultTimeout(30_000)
  })
  afterEach(async () => {
    await page.context().close()
    assert.deepEqual(faults.splice(0), [])
  })
  after(() => resources.disposeAsync())

  it('removes two saved searches even if the responses arrive out of order', async () => {
    for (const text of ['alpha', 'beta']) await post(own, '/wants', { text })
    await page.reload()
    const first = await delayNext(page, '**/wants/*')
    await page.getByRole('button', { name: 'Stop: alpha' }).click()
    await first.answered
    await page.getByRole('button', { name: 'Stop: beta' }).click()
    await page.getByRole('button', { name: 'Stop: beta' }).waitFor({ state: 'detached' })
    await first.deliver()
    assert.equal(await page.getByRole('button', { name: /^Stop: / }).count(), 0)
  })

  it('keeps text that is typed while a setting is being saved', async () => {
    await page.goto(`${own.api}/#/settings`)
    const field = page.getByPlaceholder(/limit/i).first()
    const saving = await delayNext(page, '**/settings/*')
    await field.fill('1MB')
    await field.press('Enter')
    await saving.answered
    await field.fill('2MB')
    await saving.deliver()
    await page
      .getByRole('button', { name: /^Restore the default/ })
      .first()
      .waitFor()
    assert.equal(await field.inputValue(), '2MB')
  })

  it('reloads a folder that changed while its listing was in flight', async () => {
    await page.clock.install()
    const listing = await delayNext(page, '**/listing?*')
    await page.goto(`${own.api}/#/browse?at=shares`)
    await listing.answered
    await own.share(await writeFiles(join(own.folder, 'Late'), { 'a.txt': 'a' }))
    const other = await page.context().newPage()
    await other.goto(`${own.api}/#/shares`)
    await other.getByRole('button', { name: 'Copy link: Late' }).waitFor()
    for (let i = 0; i < 5; i++) await page.clock.runFor(1_000)
    await listing.deliver()
    await page.getByRole('link', { name: 'Late' }).waitFor()
  })

  it('ignores a status response that arrives after a newer status', async () => {
    const older = await delayNext(page, '**/status')
    await post(own, '/restart')
    await older.answered
    await post(own, '/group', { name: 'Hikers', force: true })
    await page.locator('.net', { hasText: 'Hikers' }).waitFor()
    const shown = await page.evaluateHandle(`(() => {
      const texts = []
      new MutationObserver(() => texts.push(document.querySelector('.net').textContent))
        .observe(document.body, { subtree: true, childList: true, characterData: true })
      return texts
    })()`)
    await older.deliver()
    assert.deepEqual(
      ((await shown.jsonValue()) as string[]).filter(text => !text.includes('Hikers')),
      []
    )
  })
})
