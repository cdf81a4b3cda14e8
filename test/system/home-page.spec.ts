/**
 * What Home shows, and what the page says about restricted shares.
 */
import assert from 'node:assert/strict'
import { readFile, rename, rm } from 'node:fs/promises'
import type { Page } from 'playwright-core'
import { followConflictError } from '../../src/node/files/download/owners.ts'
import { en } from '../../src/page/words/en.ts'
import { es } from '../../src/page/words/es.ts'
import { eventually, type ProcessNode } from '../../src/testnet/index.ts'
import { findChromium, post, searchFor } from '../support/chromium.ts'
import { button, GroupPages, inspect, SOON } from '../support/group-pages.ts'
import { writeFiles } from '../support/page-samples.ts'
import { listRow } from '../support/transfers-page.ts'

const chromium = await findChromium()

describe(`Home${chromium === undefined ? ' [skipped: no chromium in PATH]' : ''}`, function () {
  this.timeout(120_000)
  const resources = new AsyncDisposableStack()
  let pages: GroupPages
  let page: Page
  let ana: ProcessNode
  let ben: ProcessNode

  const share = async (name: string, to?: string[]): Promise<void> => {
    await post(ana, '/shares', { path: await writeFiles(pages.path(0, name), { 'a.txt': name }), to })
  }

  before(async function () {
    if (chromium === undefined) return this.skip()
    pages = await GroupPages.start(chromium, resources, [{ name: 'ana' }, { name: 'ben', dial: true }])
    ;[ana, ben] = pages.net.nodes as [ProcessNode, ProcessNode]
    page = await pages.open(1, { bypassCSP: true })
  })
  afterEach(() => pages.assertClean())
  after(() => resources.disposeAsync())

  it('says that nobody is here, and then that nothing is new', async () => {
    await page.getByText('Nobody else is online').waitFor()
    await inspect(page, 'home-empty')

    await button(page, 'Connect by address').click()
    await page.getByRole('dialog').getByRole('textbox').fill(ana.address)
    await page.keyboard.press('Enter')
    await page.getByRole('dialog').getByRole('status').getByText(/\w/).waitFor()
    await page.keyboard.press('Escape')
    await page.getByText('Nothing new yet').waitFor()
  })

  it('shows a restricted share within a few polls, without a reload', async () => {
    await share('Marks', [ben.peerId])
    let polls = 0
    page.on('response', response => {
      if (response.url().endsWith('/news')) polls++
    })

    await page.getByRole('link', { name: 'Marks' }).waitFor()
    assert.ok(polls <= 3, `${polls} polls`)
    await inspect(page, 'home-restricted')
  })

  it('mentions resharing for a public download, but not for a restricted one', async () => {
    await button(page, 'Download folder Marks').click()
    await page.getByText('You have it').waitFor()
    assert.equal(await page.getByText('Public downloads are reshared').count(), 0)

    await share('Notes')
    await button(page, 'Download folder Notes').click()
    await page.getByText('Public downloads are reshared').waitFor()
  })

  it('keeps a folder up to date from its menu', async () => {
    await share('Course')
    await button(page, 'More actions: Course').click()
    await button(page, 'Keep up to date: Course').click()
    await page.getByRole('link', { name: 'Kept up to date: Course' }).waitFor()
  })

  it('lists a followed folder once after it was renamed', async () => {
    const renamed = pages.path(1, 'downloads/Term 1')
    await rename(pages.path(1, 'downloads/Course'), renamed)
    await writeFiles(pages.path(0, 'Course'), { 'b.txt': 'b' })
    await ana.cli('scan')
    await eventually(() => readFile(`${renamed}/b.txt`), SOON)

    const paths = (await ben.downloads()).filter(({ name }) => name === 'Course').map(({ path }) => path)
    assert.deepEqual(new Set(paths), new Set([renamed]))
  })

  it('says that no documents were searched if no owner allows it', async () => {
    await searchFor(page, 'powerhouse')
    await page.getByText('No documents were searched.').waitFor()
    await page.locator('.sidebar').getByRole('link', { name: 'Home' }).click()
  })

  it('leads from a conflict to both versions, and opens the details of a row by a click', async () => {
    await writeFiles(pages.path(1, 'downloads/Notes'), { 'a.txt': 'mine' })
    await writeFiles(pages.path(0, 'Notes'), { 'a.txt': 'theirs' })
    await ana.cli('scan')
    await button(page, 'Update: Notes').click()
    await page.locator('.sidebar').getByRole('link', { name: 'Transfers' }).click()
    const row = listRow(page, 'Notes')
    const versions = row.getByText('the author’s version is a (2).txt')

    await button(row, 'Resolve: Notes').click()
    await versions.waitFor()
    await inspect(page, 'transfers-conflict')
    await page.setViewportSize({ width: 1100, height: 700 })
    assert.ok((await button(row, 'Resolve: Notes').boundingBox())!.width > 50)

    await row.getByText('Your version of a.txt was kept', { exact: true }).click()
    await versions.waitFor({ state: 'detached' })

    await button(page, 'Clear finished').click()
    await button(page, 'Clear finished').waitFor({ state: 'detached' })
    await page.locator('.sidebar').getByRole('link', { name: 'Home' }).click()
    await page.locator('.news').getByRole('link', { name: '1 conflict' }).click()

    await button(page, 'Keep mine: a.txt').click()
    await page.locator('.saved-state').getByText('You have it').waitFor()
    assert.equal(await readFile(pages.path(1, 'downloads/Notes/a.txt'), 'utf8'), 'mine')
  })

  it('names the files of an update, before and after it', async () => {
    const added = ['Lecture 7 - Chord.pdf', 'Exam dates.md', 'Lab 3.zip', 'Lab 4.zip']
    for (const name of added.toReversed()) await writeFiles(pages.path(0, 'Notes'), { [name]: name })
    await ana.cli('scan', '--wait')
    await page.locator('.sidebar').getByRole('link', { name: 'Home' }).click()
    const row = listRow(page, 'Notes')

    await row.getByText(/^(L|Exam).*, .* and 2 more$/).waitFor()
    await row.getByText(/^Today, /).waitFor()
    await inspect(page, 'home-update')

    await button(row, 'Update: Notes').click()
    await row.getByText('You have it').waitFor()
    await row.getByText(/and \d more · Today, /).waitFor()
    await inspect(page, 'home-updated')
  })

  it('says that a download was moved, and downloads it again', async () => {
    await rename(pages.path(1, 'downloads/Notes'), pages.path(1, 'Elsewhere'))
    await page.locator('.sidebar').getByRole('link', { name: 'Transfers' }).click()
    const row = listRow(page, 'Notes')
    await row.getByText('Moved or deleted').waitFor()
    await inspect(page, 'transfers-missing')

    await button(row, 'Download again: Notes').click()
    await row.getByText('You have it').waitFor()
    await eventually(async () => assert.equal(await row.count(), 1), SOON)
    assert.equal(await readFile(pages.path(1, 'downloads/Notes/a.txt'), 'utf8'), 'theirs')
    assert.equal(await readFile(pages.path(1, 'Elsewhere/a.txt'), 'utf8'), 'mine')
  })

  it('downloads a deleted file again that was chosen from search results', async () => {
    await post(ana, '/shares', { path: await writeFiles(pages.path(0, 'Poems'), { 'sonnet.txt': 'verse' }) })
    await eventually(async () => (await ben.search('sonnet')).hits.length > 0, SOON)
    await searchFor(page, 'sonnet')
    await button(page, 'Download sonnet.txt').click()
    const path = pages.path(1, 'downloads/sonnet.txt')
    // The file has its name before the download has finished, and a deletion in between fails the download.
    await page.locator('.lines').getByText('You have it').first().waitFor()
    await rm(path)

    await page.locator('.sidebar').getByRole('link', { name: 'Transfers' }).click()
    const row = listRow(page, 'sonnet.txt')
    await button(row, 'Download again: sonnet.txt').click()
    await button(row, 'Download again: sonnet.txt').waitFor({ state: 'detached' })
    await eventually(async () => assert.equal(await readFile(path, 'utf8'), 'verse'), SOON)
    assert.equal(await row.count(), 1)
  })

  it('does not offer to search for the cid of a deleted private file', async () => {
    const folder = await writeFiles(pages.path(0, 'Letters'), { 'letter.txt': 'private' })
    await post(ana, '/shares', { path: folder, to: [ben.peerId] })
    await eventually(async () => (await ben.search('letter.txt')).hits.length > 0, SOON)
    await searchFor(page, 'letter.txt')
    await button(page, 'Download letter.txt').click()
    await page.locator('.lines').getByText('You have it').first().waitFor()
    await rm(pages.path(1, 'downloads/letter.txt'))

    await page.locator('.sidebar').getByRole('link', { name: 'Transfers' }).click()
    const row = listRow(page, 'letter.txt')
    await row.getByText('Moved or deleted').waitFor()
    assert.equal(await button(row, 'Download again: letter.txt').count(), 0)
  })

  it('shows the cause of a refusal in both languages, and its command only on request @long', async () => {
    await rename(pages.path(1, 'downloads/Notes'), pages.path(1, 'Elsewhere too'))
    const { code, message, reason } = followConflictError('/Notes')

    for (const [locale, w] of Object.entries({ en, es })) {
      const tab = await pages.open(1, { bypassCSP: true, locale })
      await tab.route('**/downloads', route =>
        route.fulfill({ status: 409, json: { code, message, reason } })
      )
      await tab.goto(`${ben.api}/#/transfers`)
      await button(tab, `${w.saved.again}: Notes`).click()

      await tab.getByText(w.causeOf('followed-folder')!).waitFor()
      assert.equal(await tab.getByText('unfollow').count(), 0)
      await button(tab.locator('.toast'), w.original).click()
      await tab.getByText(message).waitFor()
      await inspect(tab, `transfers-refusal-${locale}`)
      await tab.close()
    }
  })

  it('links to a Map that says that it searches only public files', async () => {
    await page.getByRole('link', { name: 'Map' }).click()
    await page.getByText('The Map searches only public files.').waitFor()
  })
})
