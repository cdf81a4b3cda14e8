/**
 * Browsing, albums, phones and settings in Chromium, on three real nodes in a line.
 */

import assert from 'node:assert/strict'
import { readdir, readFile, rm } from 'node:fs/promises'
import { join } from 'node:path'
import type { Browser, Page } from 'playwright-core'
import { eventually, line, type ProcessNode, Testnet } from '../../src/testnet/index.ts'
import {
  findChromium,
  launchChromium,
  openPage,
  PHONE,
  post,
  pressInHeader,
  saveToDevice,
  searchFor
} from '../support/chromium.ts'
import { picture, sound, writeFiles } from '../support/page-samples.ts'
import { listRow, pressInMenu } from '../support/transfers-page.ts'

const within = { within: 30_000 }
const TRACKS = ['1 tide.wav', '2 tide.wav', '10 tide.wav']
const HOSTILE = '<img src=x onerror=alert(1)> #?&%2f'
const chromium = await findChromium()

describe(`the web UI for browsing${chromium === undefined ? ' [skipped: no chromium in PATH]' : ''}`, function () {
  this.timeout(120_000)
  const resources = new AsyncDisposableStack()
  const faults: string[] = []
  let browser: Browser
  let own: ProcessNode
  let photographer: ProcessNode
  let musician: ProcessNode
  let page: Page

  before(async function () {
    if (chromium === undefined) this.skip()
    const [net, launched] = await Promise.all([
      Testnet.start({ nodes: 3, topology: line, isolation: 'process' }).then(net => resources.use(net)),
      launchChromium(chromium).then(browser => resources.use(browser))
    ])
    browser = launched
    ;[photographer, own, musician] = net.nodes as [ProcessNode, ProcessNode, ProcessNode]
    const photos: Record<string, string | Buffer> = {
      [`${HOSTILE}/${HOSTILE}.png`]: picture(0),
      'Lisbon/notes.txt': 'x'.repeat(5_000)
    }
    for (const n of [1, 2, 10]) photos[`Lisbon/IMG_${n}.png`] = picture(n)
    const music = Object.fromEntries(TRACKS.map((name, i) => [`Band/Night Ferry/${name}`, sound(i)]))
    await photographer.share(await writeFiles(join(photographer.folder, 'Pictures'), photos))
    await musician.share(
      await writeFiles(join(musician.folder, 'Music'), {
        ...music,
        'Band/other.txt': 'other',
        'Demos/1 broken.wav': 'noise',
        'Demos/2 good.wav': sound(3)
      })
    )
    page = await openPage(browser, own, faults)
  })
  beforeEach(() => page.getByRole('link', { name: 'Home', exact: true }).click())
  afterEach(() => assert.deepEqual(faults.splice(0), []))
  after(() => resources.disposeAsync())

  const expectTexts = (selector: string, names: readonly string[]): Promise<unknown> =>
    eventually(async () => (await page.locator(selector).allTextContents()).join() === names.join(), {
      ...within,
      what: names.join()
    })
  const browse = async (peer: string, ...folders: string[]): Promise<void> => {
    await page.locator('.company').getByRole('link', { name: peer }).click()
    for (const name of folders) await page.locator('.browse').getByRole('link', { name }).click()
  }
  const saved = (path: string): Promise<string[]> =>
    readdir(join(own.folder, 'downloads', path)).catch(() => [])

  it("navigates a peer's folders, shows its pictures, and downloads a selection", async () => {
    await browse('node0', 'Pictures', HOSTILE)
    await page.locator('.tiles img').waitFor()
    await page.locator('.tabs').getByText('List').click()
    await expectTexts('.items .name', [`${HOSTILE}.png`])
    assert.equal(await page.locator('main img:not(.cover > img)').count(), 0)
    await page.locator('.crumbs').getByRole('link', { name: 'Pictures' }).click()
    await page.getByRole('link', { name: 'Lisbon' }).click()
    await page.locator('.tiles img').nth(2).waitFor()
    await page.locator('.tabs').getByText('List').click()
    await expectTexts('.items .name', ['IMG_1.png', 'IMG_2.png', 'IMG_10.png', 'notes.txt'])
    await page.getByLabel('Sort by').selectOption('Largest first')
    await page.reload()
    await expectTexts('.items li:first-child .name', ['notes.txt'])
    await page.getByLabel('Sort by').selectOption('A to Z')

    await page.locator('.tabs').getByText('Pictures').click()
    await page.locator('.tiles img').nth(2).waitFor()
    await page.getByRole('button', { name: 'IMG_2.png' }).click()
    await page.getByRole('img', { name: 'IMG_2.png' }).waitFor()
    await page.keyboard.press('ArrowRight')
    await page.getByRole('img', { name: 'IMG_10.png' }).waitFor()
    await page.keyboard.press('Escape')
    assert.deepEqual(await saved(''), [])

    for (const name of ['IMG_1.png', 'IMG_10.png']) await page.getByLabel(`Select ${name}`).check()
    const saving = page.waitForEvent('download')
    await saveToDevice(page)
    await page.getByText('Its owner must stay online').waitFor()
    const zip = await readFile(await (await saving).path())
    assert.deepEqual(
      [1, 2, 10].map(n => zip.includes(picture(n))),
      [true, false, true]
    )
    await page.getByRole('button', { name: 'Download selected' }).dblclick({ delay: 100 })
    await eventually(async () => (await saved('Lisbon')).join() === 'IMG_1.png,IMG_10.png', within)

    for (const name of ['IMG_2.png', 'notes.txt']) {
      await post(own, '/downloads', {
        target: `${photographer.peerId}/Pictures/Lisbon/${name}`,
        parents: true
      })
      await eventually(async () => (await saved('Lisbon')).includes(name), within)
    }

    await page.getByRole('link', { name: /^Transfers/ }).click()
    await expectTexts('.download h3', ['Lisbon'])
    for (const name of ['IMG_2.png', 'notes.txt'])
      await own.get({ target: `${photographer.peerId}/Pictures/Lisbon/${name}` })
    const opening = page.context().waitForEvent('page')
    await pressInMenu(listRow(page, 'IMG_2.png'), 'Open')
    const opened = await opening
    await opened.locator('img').waitFor()
    await opened.close()
    await rm(join(own.folder, 'downloads/notes.txt'))
    await pressInMenu(listRow(page, 'notes.txt'), 'Open')
    await page.getByText('notes.txt was moved, changed or deleted').waitFor()
  })

  it("closes the picture viewer on the browser's Back button or Escape, and leaves no extra entry in the browser history", async () => {
    await browse('node0', 'Pictures', 'Lisbon')
    for (const view of ['List', 'Pictures']) await page.locator('.tabs').getByText(view).click()
    const grid = page.url()
    for (const close of [() => page.goBack(), () => page.keyboard.press('Escape')]) {
      await page.getByRole('button', { name: 'IMG_2.png' }).click()
      await page.getByRole('dialog').waitFor()
      await close()
      assert.equal(page.url(), grid)
      await page.getByRole('dialog').waitFor({ state: 'detached' })
    }
    await page.goBack()
    await expectTexts('.items .name', ['IMG_1.png', 'IMG_2.png', 'IMG_10.png', 'notes.txt'])
  })

  it('gives the browser the correct file name for "Save as ZIP" even if the download fails', async () => {
    await browse('node0', 'Pictures', 'Lisbon')
    await page.getByRole('heading', { name: 'Lisbon' }).waitFor()
    const json = { path: `/api/v1/content/zip:${'0'.repeat(32)}` }
    await page.route('**/archives', route => route.fulfill({ json }), { times: 1 })
    const saving = page.waitForEvent('download')
    await saveToDevice(page)
    assert.notEqual(await (await saving).failure(), null)
    assert.equal((await saving).suggestedFilename(), 'Lisbon.zip')
  })

  it('follows the language that is chosen in another tab', async () => {
    await using first = await openPage(browser, own, faults)
    await using second = await first.context().newPage()
    await second.goto(own.api)
    await second.getByRole('link', { name: /^Transfers/ }).waitFor()
    await first.locator('.node').click()
    await first.getByLabel('Language').selectOption('es')
    await eventually(async () => (await second.locator('html').getAttribute('lang')) === 'es', within)
  })

  it('groups hits by folder, downloads an album with one click, and plays it in order', async () => {
    await eventually(async () => (await own.search('tide')).hits.length === TRACKS.length, within)
    await searchFor(page, 'tid')
    await page.getByText('No exact match for “tid”.').waitFor()
    await expectTexts('.hit .name', ['Night Ferry', ...TRACKS])
    await page.reload()
    await page.getByText('Folders', { exact: true }).click()
    await expectTexts('.hit a', ['Night Ferry', 'Band', 'node2'])
    await page.getByRole('button', { name: 'Download folder Night Ferry' }).click()
    await page.getByRole('link', { name: /^Transfers/ }).click()
    await page.getByRole('link', { name: 'Night Ferry' }).click()
    await expectTexts('.items .name', TRACKS)
    assert.deepEqual(await saved('Band/Night Ferry'), TRACKS.toSorted())

    await page.evaluate(`window.played = []
      addEventListener('playing', () => played.push(document.querySelector('.player b').textContent), true)`)
    await page.getByRole('button', { name: 'Play all' }).click()
    await eventually(() => page.evaluate('new Set(played).size === 3'), within)
    assert.deepEqual(await page.evaluate('[...new Set(played)]'), TRACKS)

    await page.getByRole('link', { name: 'Home', exact: true }).click()
    await browse('node2', 'Music', 'Demos')
    await expectTexts('.items .name', ['1 broken.wav', '2 good.wav'])
    await page.getByRole('button', { name: 'Play all' }).click()
    await page.getByText('Skipped 1 broken.wav').waitFor()
    await eventually(() => page.evaluate('played.includes("2 good.wav")'), within)
  })

  it('shows an error with a Retry button, instead of "No results", when a search request fails', async () => {
    await page.route('**/search?*', route => route.abort(), { times: 1 })
    await searchFor(page, 'tide')
    await page.getByText('The search failed. The connection to p2pnode was lost.').waitFor()
    assert.equal(await page.getByText('No results for').count(), 0)
    await page.getByRole('button', { name: 'Retry' }).click()
    await expectTexts('.hit .name', ['Night Ferry', ...TRACKS])
    await page.goBack()
    await page.locator('.company').waitFor()
  })

  it("does not move the folder picker's buttons on a phone when the listing arrives", async () => {
    await using phone = await openPage(browser, own, faults, PHONE)
    const listing = Promise.withResolvers<void>()
    await phone.route(/\/folders(\?|$)/, route => listing.promise.then(() => route.continue()))
    await pressInHeader(phone, 'Share')
    const upload = phone.getByRole('button', { name: 'Upload files' })
    const before = await upload.boundingBox()

    listing.resolve()
    await phone.getByRole('dialog').locator('button.main').waitFor()
    assert.deepEqual(await upload.boundingBox(), before)
  })

  it('accepts uploads from a phone, through the file input and through the receive page', async () => {
    await using phone = await openPage(browser, own, faults, PHONE)
    const choose = async (button: string, name: string): Promise<void> => {
      const choosing = phone.waitForEvent('filechooser')
      await phone.getByRole('button', { name: button }).tap()
      await (await choosing).setFiles({ name, mimeType: 'text/plain', buffer: Buffer.from(name) })
    }
    await pressInHeader(phone, 'Share')
    await choose('Upload files', 'postcard.txt')
    await phone.getByRole('radio', { name: 'Everyone' }).check()
    await phone.getByRole('dialog').getByRole('button', { name: 'Share', exact: true }).tap()
    await phone.getByText('1 file copied and shared.').waitFor()
    assert.ok((await own.shares()).some(({ name }) => name === 'postcard.txt'))

    await phone.setViewportSize({ width: 390, height: 500 })
    await phone.getByRole('link', { name: 'Home', exact: true }).tap()
    await pressInHeader(phone, 'Send')
    await phone.getByRole('button', { name: 'Send text' }).tap()
    await phone.getByRole('dialog').getByRole('textbox').fill('hello')
    await phone.getByRole('button', { name: 'Get a code' }).tap()
    await eventually(async () => {
      const box = await phone.locator('[data-code]').boundingBox()
      return box !== null && box.y >= 0 && box.y + box.height <= 500
    }, within)

    await pressInHeader(page, 'Send')
    await page.getByRole('button', { name: 'Receive from a phone' }).click()
    await page.getByText('The upload is not encrypted').waitFor()
    await phone.goto(await page.locator('.receive .code').innerText())
    await choose('Choose files', 'receipt.txt')
    await page.getByRole('dialog').getByRole('listitem').getByText('receipt.txt').waitFor()
    assert.equal(await readFile(join(own.folder, 'downloads/receipt.txt'), 'utf8'), 'receipt.txt')
    await page.getByRole('button', { name: 'Stop receiving' }).click()
  })

  it('changes settings, and keeps them after a restart', async () => {
    await page.getByRole('link', { name: 'Settings' }).click()
    await page.getByText('Locked by --name at startup.').waitFor()
    assert.ok(await page.getByLabel('Your name').isDisabled())
    const limit = page.getByRole('textbox', { name: 'Download limit' })
    await limit.fill('fast')
    await limit.press('Enter')
    await page.getByText('Enter a limit such as 10MB.').waitFor()
    await page.getByText('Advanced', { exact: true }).click()
    const space = page.getByLabel('Space for replicas', { exact: true })
    await space.fill('2,5GB')
    await space.press('Enter')
    await page.getByRole('button', { name: 'Restart now' }).click()
    await page.getByText('The node has restarted.').waitFor()
    await page.reload()
    assert.match(await space.inputValue(), /^(2\.5 ?GB|2500 ?MB)$/)
    assert.equal(await page.getByRole('button', { name: 'Restart now' }).count(), 0)
  })
})
