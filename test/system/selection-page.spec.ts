/**
 * Getting selected files on the page.
 */
import assert from 'node:assert/strict'
import { randomBytes } from 'node:crypto'
import { readdir } from 'node:fs/promises'
import { join } from 'node:path'
import type { Browser, Page } from 'playwright-core'
import { eventually, type ProcessNode, Testnet } from '../../src/testnet/index.ts'
import { findChromium, launchChromium, openPage } from '../support/chromium.ts'
import { button, SOON } from '../support/group-pages.ts'
import { writeFiles } from '../support/page-samples.ts'

const chromium = await findChromium()
const NOTES = Array.from({ length: 60 }, (_, i) => `note ${i}.txt`)

describe(`a file selection in the web interface${chromium === undefined ? ' [skipped: no chromium in PATH]' : ''}`, function () {
  this.timeout(120_000)
  const resources = new AsyncDisposableStack()
  const faults: string[] = []
  let browser: Browser
  let ana: ProcessNode
  let ben: ProcessNode

  before(async function () {
    if (chromium === undefined) this.skip()
    const net = resources.use(await Testnet.start({ nodes: 0, isolation: 'process' }))
    ben = (await net.add([], { name: 'ben' })) as ProcessNode
    ana = (await net.add([0], { name: 'ana' })) as ProcessNode
    const files = Object.fromEntries([
      ...[1, 2, 3].map(n => [`Films/${n}.bin`, randomBytes(3e6)]),
      ...NOTES.map(name => [name, name])
    ])
    await ana.cli('share', '--wait', await writeFiles(join(ana.folder, 'Files'), files))
    browser = resources.use(await launchChromium(chromium))
  })
  afterEach(() => assert.deepEqual(faults.splice(0), []))
  after(() => resources.disposeAsync())

  const row = (page: Page, name: string) =>
    page.locator('.lines li').filter({ has: page.getByLabel(`Select ${name}`, { exact: true }) })
  const saved = (path = '') => readdir(join(ben.folder, 'downloads', path))

  it('becomes one download, and only the selected files are marked as downloading or downloaded @long', async () => {
    await ana.cli('config', 'set', 'upload-rate', '20KB')
    await using page = await openPage(browser, ben, faults)
    await page.goto(`${ben.api}/#/browse?at=${ana.peerId}&path=Files`)
    await button(page, 'Contents of Films').click()
    for (const name of ['1.bin', '3.bin']) await page.getByLabel(`Select ${name}`).check()
    await button(page, 'Download selected').click()
    const othersAreUnmarked = async () => {
      for (const name of ['2.bin', 'Films'])
        await row(page, name)
          .getByRole('button', { name: /^Download/ })
          .waitFor()
    }
    for (const name of ['1.bin', '3.bin']) await row(page, name).locator('a[href*=transfers]').waitFor()
    await othersAreUnmarked()

    await ana.cli('config', 'unset', 'upload-rate')
    for (const name of ['1.bin', '3.bin']) await row(page, name).getByText('You have it').waitFor()
    await othersAreUnmarked()
    await page.getByRole('link', { name: /^Transfers/ }).click()
    await page.getByText('2 files of this folder').waitFor()
    assert.equal((await ben.downloads()).length, 1)
    assert.deepEqual(await saved('Films'), ['1.bin', '3.bin'])
  })

  it('is downloaded completely even if the browser tab is closed immediately', async () => {
    const page = await openPage(browser, ben, faults)
    await page.goto(`${ben.api}/#/browse?at=${ana.peerId}&path=Files`)
    await page.getByLabel('Select note 0.txt').check()
    await page.keyboard.press('Control+a')
    await page.getByLabel('Select Films').uncheck()
    await page.getByText(/^60 selected/).waitFor()
    await button(page, 'Download selected').click()
    await eventually(async () => (await ben.downloads()).some(({ name }) => name === 'Files'), SOON)
    await page.close()
    await eventually(
      async () =>
        assert.deepEqual(
          (await saved('Files')).filter(name => name.startsWith('note')).sort(),
          NOTES.toSorted()
        ),
      SOON
    )
  })
})
