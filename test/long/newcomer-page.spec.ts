/**
 * A newcomer's everyday tasks on the page, each with its number of clicks.
 */
import assert from 'node:assert/strict'
import { readdir, readFile, rename, rm } from 'node:fs/promises'
import type { Locator, Page } from 'playwright-core'
import { eventually, type ProcessNode } from '../../src/testnet/index.ts'
import { findChromium, PHONE, pressInHeader } from '../support/chromium.ts'
import { button, enter, GroupPages, inspect, invite, SOON } from '../support/group-pages.ts'
import { picture, writeFiles } from '../support/page-samples.ts'
import { listRow, openDetails } from '../support/transfers-page.ts'

const chromium = await findChromium()
const [BEN, CLEO, DAN, ANA] = [0, 1, 2, 3]
const SCREEN = { width: 1366, height: 768 }

describe(`a newcomer on the page${chromium === undefined ? ' [skipped: no chromium in PATH]' : ''}`, function () {
  this.timeout(180_000)
  const resources = new AsyncDisposableStack()
  let pages: GroupPages
  let ana: Page
  let ben: Page

  const node = (index: number) => pages.net.node(index) as ProcessNode
  const link = (page: Page, name: string): Locator => page.getByRole('link', { name }).first()

  before(async function () {
    if (chromium === undefined) return this.skip()
    const others = ['ben', 'cleo', 'dan'].map(name => ({ name, dial: true }))
    pages = await GroupPages.start(chromium, resources, others)
    // Loopback has no mDNS, so the sender of a code finds its receivers through these addresses.
    const bootstrap = pages.net.nodes.map(({ address }) => address)
    await pages.net.add([], { name: 'ana', dial: true, bootstrap })

    const course = { 'exam.txt': 'Monday', 'draft.txt': 'draft' }
    await node(ANA).cli('share', '--wait', await writeFiles(pages.path(ANA, 'Course'), course))
    ana = await pages.open(ANA, { bypassCSP: true })
    ben = await pages.open(BEN, { bypassCSP: true })
  })
  afterEach(() => pages.assertClean())
  after(() => resources.disposeAsync())

  it("downloads a neighbour's course with one click, and learns once that it is reshared", async () => {
    await button(ben, 'Download folder Course').click()
    await ben.getByText('Public downloads are reshared').waitFor()
    await button(ben, 'Turn resharing off').click()
    await ben.getByText('Your downloads are no longer reshared.').waitFor()
    await eventually(async () => (await node(BEN).downloads())[0]?.state === 'done', SOON)
    assert.deepEqual(await node(BEN).shares(), [])
  })

  it('updates the course with two clicks, and sees what has changed in its one row', async () => {
    await writeFiles(pages.path(ANA, 'Course'), { 'exam.txt': 'Friday', 'new.txt': 'new' })
    await rm(pages.path(ANA, 'Course/draft.txt'))
    await node(ANA).cli('scan')

    await link(ben, 'Transfers').click()
    await button(ben, 'Update: Course').click()
    await ben.getByText('1 added, 1 changed, 1 removed').waitFor()
    await openDetails(listRow(ben, 'Course'))
    await ben.getByText('Replaced: exam.txt').waitFor()
    await button(ben, 'More actions: Course').click()
    await button(ben, 'Show in folder: Course').waitFor()
    await ben.keyboard.press('Escape')
    assert.equal(await ben.locator('.download').count(), 1)
    assert.equal(await readFile(pages.path(BEN, 'downloads/Course/exam.txt'), 'utf8'), 'Friday')
    await inspect(ben, 'updated')
  })

  it('sees that a file of a saved folder was deleted, and restores it', async () => {
    await rm(pages.path(BEN, 'downloads/Course/exam.txt'))
    await ben.reload()
    await ben.getByText('Some files were moved or deleted').waitFor()
    await listRow(ben, 'Course').getByText('Incomplete').waitFor()

    await button(ben, 'Update: Course').click()
    await listRow(ben, 'Course').getByText('You have it').waitFor()
    assert.equal(await readFile(pages.path(BEN, 'downloads/Course/exam.txt'), 'utf8'), 'Friday')
  })

  it('learns of a conflict on the page of the folder, and does not download a renamed folder again', async () => {
    await writeFiles(pages.path(BEN, 'downloads/Course'), { 'exam.txt': 'my note' })
    await writeFiles(pages.path(ANA, 'Course'), { 'exam.txt': 'Tuesday' })
    await node(ANA).cli('scan')
    await ben.goto(`${node(BEN).api}/#/browse?at=${node(ANA).peerId}&path=Course`)
    await button(ben, 'Update').click()
    await ben.getByText('your edits conflict with the author’s in 1 file').waitFor()

    await rename(pages.path(BEN, 'downloads/Course'), pages.path(BEN, 'downloads/Maths'))
    await link(ben, 'Transfers').click()
    await ben.getByText('Moved or deleted').waitFor()
    await button(ben, 'Download again: Course').waitFor()
    assert.deepEqual(await readdir(pages.path(BEN, 'downloads')), ['Maths'])
  })

  it('forms a group with short codes, which are not saved as downloads', async () => {
    await link(ana, 'Create or join a group').click()
    await enter(ana.getByLabel('Name of the group'), 'Class')
    await button(ana, 'Create the group').click()

    for (const [name, page] of [
      ['ben', ben],
      ['cleo', await pages.open(CLEO)]
    ] as const) {
      await invite(ana, name)
      await enter(page.getByRole('searchbox'), await ana.locator('.spoken[data-code]').innerText())
      await page.getByRole('heading', { name: 'Join “Class”?' }).waitFor()
      await button(page, 'Join the group').click()
      await page.locator('.company').getByRole('link', { name: 'ana' }).waitFor()
      await ana.getByText('The code has been used.').waitFor()
      await ana.keyboard.press('Escape')
    }
    assert.deepEqual(await node(CLEO).downloads(), [])
    for (const index of [ANA, CLEO]) {
      const saved = () => readdir(pages.path(index, 'downloads'), { recursive: true }).catch(() => [])
      await eventually(async () => assert.doesNotMatch((await saved()).join(), /invitation/), SOON)
    }
  })

  it('hands in a PDF with three clicks', async () => {
    await node(ANA).cli('group', 'folder', 'create', 'Homework', '--inbox')
    await button(ben, 'Join: Homework').click()
    await button(ben, 'Join the folder').click()
    const choosing = ben.waitForEvent('filechooser')
    await button(ben, 'Add files: Homework').click()
    await (await choosing).setFiles({ name: 'essay.pdf', mimeType: '', buffer: Buffer.from('%PDF-1.1') })
    await ben.getByText('Files that ana has received: 1 of 1.').waitFor()
  })

  it('is offered to locate an inbox that has been moved', async () => {
    await rename(pages.path(ANA, 'downloads/Homework'), pages.path(ANA, 'Moved'))
    await writeFiles(pages.path(BEN, 'downloads/Homework/ben'), { 'late.txt': 'late' })
    await ana.route(/v1\/folders\??$/, route =>
      route.continue({ url: new URL(`?path=${pages.path(ANA, 'Moved')}`, route.request().url()).href })
    )
    await link(ana, 'Home').click()
    await ana.getByRole('button', { name: /^Locate/ }).click()
    await ana.locator('dialog .main', { hasText: 'Moved' }).click()
    await eventually(() => readFile(pages.path(ANA, 'Moved/ben/late.txt')), SOON)
  })

  it('shares a folder with two people', async () => {
    await link(ana, 'My shares').click()
    await ana.getByLabel('Visible to: Course').click()
    for (const name of ['ben', 'cleo']) await ana.getByRole('dialog').getByLabel(name).check()
    await button(ana.getByRole('dialog'), 'Share').click()
    await ana.getByRole('dialog').waitFor({ state: 'detached' })

    const { to } = (await node(ANA).shares()).find(({ name }) => name === 'Course')!
    assert.deepEqual(to.length === 2 && new Set(to), new Set([node(BEN).peerId, node(CLEO).peerId]))
  })

  it('sees three people, a group folder and four new folders on one screen', async () => {
    await node(DAN).group.join((await node(ANA).group.invite('dan')).link)
    for (const [index, name, file] of [
      [CLEO, 'Lab', 'main.py'],
      [CLEO, 'Trip', '1.png'],
      [DAN, 'Notes', 'week 1.md']
    ] as const) {
      const folder = await writeFiles(pages.path(index, name), { [file]: picture(index + name.length) })
      await node(index).cli('share', '--wait', folder)
    }

    await ben.setViewportSize(SCREEN)
    await eventually(async () => {
      await ben.reload()
      await ben.locator('.news :is(.name, h3)').nth(3).waitFor({ timeout: 3_000 })
    }, SOON)
    await eventually(async () => assert.equal(await ben.locator('.sidebar .company li').count(), 3), SOON)
    assert.equal(await ben.evaluate('document.documentElement.scrollHeight'), SCREEN.height)
    await inspect(ben, 'home')
  })

  it('sees the invited name of a member who uses another one', async () => {
    const eve = await pages.net.add([], { name: 'teacher', dial: true })
    await eve.group.join((await node(ANA).group.invite('eve')).link)
    await ana.getByLabel('Visible to: Course').click()
    await ana.getByRole('dialog').getByLabel('teacher (invited as eve)').waitFor()
    await ana.keyboard.press('Escape')
  })

  it('learns that only the valid settings were saved', async () => {
    await link(ana, 'Settings').click()
    await ana.getByLabel('Upload limit', { exact: true }).fill('fast')
    await enter(ana.getByLabel('Download limit', { exact: true }), '10MB')
    await ana.getByText('Saved, except for the fields with an error.').waitFor()
    await ana.getByLabel('Upload limit', { exact: true }).clear()
  })

  it('is asked before leaving the page only while a send is waiting', async () => {
    const mayLeave = () => ana.evaluate("dispatchEvent(new Event('beforeunload', { cancelable: true }))")
    assert.equal(await mayLeave(), true)
    await pressInHeader(ana, 'Send')
    await button(ana, 'Send text').click()
    await ana.getByRole('dialog').getByRole('textbox').fill('hello')
    await ana.getByRole('dialog').locator('button.main').click()
    await ana.locator('[data-code]').waitFor()
    assert.equal(await mayLeave(), false)
  })

  it('has Share, Send and the content of each tab on the first screen of a phone', async () => {
    await using phone = await pages.open(BEN, PHONE)
    for (const [tab, content] of Object.entries({
      Home: 'main .row',
      Transfers: '.download',
      'My shares': '.mine-here li',
      Map: 'circle[data-peer]'
    })) {
      if (tab === 'Map') await button(phone, 'More').tap()
      await phone.getByRole('navigation').getByRole('link', { name: tab }).tap()
      // A view may replace its first row while it loads.
      const { y } = await eventually(
        async () => (await phone.locator(content).first().boundingBox()) ?? assert.fail(tab)
      )
      assert.ok(y < PHONE.viewport.height - 100, tab)
      assert.ok((await button(phone, 'Share or send').boundingBox())!.y < PHONE.viewport.height, tab)
    }
  })
})
