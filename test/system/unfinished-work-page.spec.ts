/**
 * The page drops no work without asking, and says what an interrupted task has left.
 */
import assert from 'node:assert/strict'
import { randomBytes } from 'node:crypto'
import type { Page } from 'playwright-core'
import { en } from '../../src/page/words/en.ts'
import { eventually, type ProcessNode } from '../../src/testnet/index.ts'
import { agree, findChromium, post, pressInHeader, searchFor } from '../support/chromium.ts'
import { button, enter, GroupPages, inspect, SOON } from '../support/group-pages.ts'
import { writeFiles } from '../support/page-samples.ts'
import { listRow, pressInMenu } from '../support/transfers-page.ts'

const chromium = await findChromium()

describe(`unfinished work on the page${chromium === undefined ? ' [skipped: no chromium in PATH]' : ''}`, function () {
  this.timeout(120_000)
  const resources = new AsyncDisposableStack()
  let pages: GroupPages
  let page: Page
  let ana: ProcessNode
  let ben: ProcessNode

  const open = (route: string) => page.goto(`${ana.api}/#/${route}`)
  const heading = (name: string) => page.getByRole('heading', { name, level: 1 })
  const decline = async (question: string) => {
    const dialog = page.locator('dialog:has(.asked)', { hasText: question })
    await button(dialog, 'Cancel').click()
    await dialog.waitFor({ state: 'detached' })
  }
  const asksBeforeUnload = () =>
    page.evaluate("!dispatchEvent(new Event('beforeunload', { cancelable: true }))")
  const dropFile = () =>
    page.evaluate(`{
      const dataTransfer = new DataTransfer()
      dataTransfer.items.add(new File(['a'], 'a.txt'))
      dispatchEvent(new DragEvent('drop', { dataTransfer }))
    }`)
  const writeText = async (text: string) => {
    await pressInHeader(page, 'Send')
    await button(page, 'Send text').click()
    await page.getByRole('dialog').getByRole('textbox').fill(text)
  }

  before(async function () {
    if (chromium === undefined) return this.skip()
    pages = await GroupPages.start(chromium, resources, [{ name: 'ana', dial: true }, { name: 'ben' }])
    ;[ana, ben] = pages.net.nodes as [ProcessNode, ProcessNode]
  })
  beforeEach(async () => {
    page = await pages.open(0, { bypassCSP: true })
    await page.locator('.node').waitFor()
  })
  afterEach(async () => {
    await page.close()
    pages.assertClean()
  })
  after(() => resources.disposeAsync())

  it('keeps unsaved settings in view, and asks before any way of leaving them', async () => {
    await open('settings')
    await page.getByLabel('Upload limit', { exact: true }).fill('90 MB')
    await page.getByText(en.manage.advanced, { exact: true }).click()
    await page.getByRole('switch', { name: en.manage.settings.reshare![0] }).click()
    await page.waitForResponse('**/settings')
    await page.getByText(en.manage.unsaved).waitFor()

    const transfers = page.locator('.sidebar').getByRole('link', { name: 'Transfers' })
    for (const leave of [() => transfers.click(), () => page.goBack(), () => searchFor(page, 'notes')]) {
      await leave()
      await decline(en.work.settings.question)
      assert.match(page.url(), /#\/settings$/)
    }
    assert.ok(await asksBeforeUnload())

    await transfers.click()
    await inspect(page, 'question-settings')
    await agree(page)
    await heading('Transfers').waitFor()
    assert.equal(await asksBeforeUnload(), false)
  })

  it('closes a dialog on Back, and stays in the view', async () => {
    await open('transfers')
    await pressInHeader(page, 'Share')
    await page.getByRole('dialog').waitFor()

    await page.goBack()

    await page.getByRole('dialog').waitFor({ state: 'detached' })
    await heading('Transfers').waitFor()
    await page.goBack()
    await heading('Transfers').waitFor({ state: 'detached' })
  })

  it('keeps a typed text through Escape, and when the running send is kept', async () => {
    await writeText('first')
    await page.getByRole('dialog').locator('button.main').click()
    await page.locator('.spoken').waitFor()

    await writeText('second')
    for (let i = 0; i < 2; i++) {
      await page.keyboard.press('Escape')
      await page.getByText(en.work.text.question).waitFor()
      await page.keyboard.press('Escape')
      await page.getByText(en.work.text.question).waitFor({ state: 'detached' })
    }
    await page.getByRole('dialog').locator('button.main').click()
    await decline('Stop sending')

    assert.equal(await page.getByRole('dialog').getByRole('textbox').inputValue(), 'second')
  })

  it('asks before a click beside the dialog ends receiving', async () => {
    await pressInHeader(page, 'Send')
    await button(page, en.receive.title).click()
    const url = await page.locator('.scan .code').innerText()

    await page.mouse.click(2, 2)
    await decline(en.receive.stopSure)

    assert.equal((await fetch(url.replace(/\/\/[^:]+/, '//127.0.0.1'))).status, 200)
  })

  it('asks before a drop ends receiving, which also starts from Transfers', async () => {
    await open('transfers')
    await button(page, en.receive.title).click()
    const url = await page.locator('.scan .code').innerText()

    await dropFile()
    await decline(en.receive.stopSure)
    assert.equal((await fetch(url.replace(/\/\/[^:]+/, '//127.0.0.1'))).status, 200)

    await dropFile()
    await agree(page)
    await page.getByText(en.audience.nobody).waitFor()
  })

  it('asks before logging out, stopping the node or changing the network ends a send', async () => {
    await writeText('first')
    await page.getByRole('dialog').locator('button.main').click()
    await page.locator('.spoken').waitFor()

    await open('group')
    await enter(page.getByLabel(en.group.name), 'Family')
    await page.getByRole('dialog').locator('button.main').click()
    await decline('Stop sending')
    assert.equal((await ana.status()).group, null)

    await open('settings')
    await page.locator('main .menu-button').first().click()
    await button(page, en.manage.stop).click()
    await page.locator('dialog button.main').click()
    await decline('Stop sending')

    await button(page, en.leave).click()
    await decline('Stop sending')
    await button(page, en.leave).click()
    await agree(page)
    await heading(en.closed).waitFor()
  })

  it('says that a share can be for some people, even if nobody is online', async () => {
    await dropFile()
    await page.getByText(en.audience.nobody).waitFor()
    await inspect(page, 'audience-nobody')
  })

  it('shows the progress of a folder only for the folder, and what cancelling it leaves', async () => {
    const files = { 'a.txt': 'small', 'b.bin': randomBytes(8e6) }
    await ben.cli('share', '--wait', await writeFiles(pages.path(1, 'Films'), files))
    await ben.cli('config', 'set', 'upload-rate', '100KB')
    await ana.cli('connect', ben.address)
    await open(`browse?at=${ben.peerId}&path=Films`)

    await button(page, en.getFolder).click()
    await page.locator('.doing .chip', { hasText: '%' }).waitFor()
    await page.locator('.lines').getByText(en.saved.withFolder).first().waitFor()
    assert.equal(await button(page, en.getFolder).count(), 0)
    await inspect(page, 'folder-downloading')

    await eventually(async () => (await ana.downloads())[0]!.bytesDone > 1e5, SOON)
    await open('transfers')
    await listRow(page, 'Films')
      .getByText(/[KM]B of/)
      .waitFor()
    await pressInMenu(listRow(page, 'Films'), 'Cancel')
    assert.match(await agree(page), /have already arrived stay in .*Films/)
    await listRow(page, 'Films').waitFor({ state: 'detached' })
  })

  it('says that the owner no longer shares a folder that cannot be updated', async () => {
    const folder = await writeFiles(pages.path(1, 'Notes'), { 'a.txt': 'notes' })
    await ben.cli('share', '--wait', folder)
    await ana.cli('get', 'ben/Notes')
    await ben.cli('unshare', folder)

    await open('transfers')
    await button(page, 'Update: Notes').click()

    await page.getByText(en.saved.unshared).waitFor()
  })

  it('asks before another group replaces a page that is uploading, and says where a stopped upload ended', async () => {
    await ana.group.create('Family')
    await ana.cli('group', 'create', '--group', 'club', 'Club')
    const { id } = await ana.groupFolders.create('Album')
    let uploads = 0
    await page.route('**/files?*', route => (++uploads <= 2 ? route.continue() : undefined))
    await open(`browse?at=group-folder:${id}`)
    await page.reload()

    const photos = ['a', 'b', 'c', 'd'].map(name => ({
      name,
      mimeType: 'text/plain',
      buffer: Buffer.from(name)
    }))
    await page.locator('main input[type=file]').setInputFiles(photos)
    await eventually(() => uploads === 3, SOON)
    await page.locator('.sidebar .net').first().click()
    await page.locator('.switcher').getByRole('link', { name: 'Club' }).click()
    await inspect(page, 'question-upload')
    await decline(en.work.upload.question)
    assert.ok(await asksBeforeUnload())

    await button(page.locator('.toast'), 'Cancel').click()
    await page.getByText('The upload stopped at c, after adding 2 of 4 files.').waitFor()
    assert.equal(await asksBeforeUnload(), false)
  })

  it('accepts a name as a phone types it, and says why its session has ended', async () => {
    await post(ana, '/users', { name: 'bob', password: 'first password', role: 'admin' })
    await page.evaluate('localStorage.clear()')
    await page.reload()
    await page.getByText(en.account).click()
    await page.getByLabel(en.user, { exact: true }).fill('Bob ')
    await page.getByLabel(en.password).fill('first password')
    await button(page, en.logIn).click()
    await page.locator('.node').waitFor()

    await open('settings')
    await page.getByText(en.manage.access, { exact: true }).click()
    await page.locator('#account').fill('bob')
    await page.locator('#password').fill('second password')
    await button(page, en.accounts.setPassword).click()

    await page.getByText(en.sessionEnded).waitFor()
    await inspect(page, 'signed-out')
    assert.equal(
      await page.evaluate('getComputedStyle(document.elementFromPoint(5, 795)).backgroundColor'),
      'rgb(255, 255, 255)'
    )
  })
})
