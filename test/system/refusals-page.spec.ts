/**
 * The page names the cause of a refusal or a warning, and keeps what the user has typed or pasted.
 */
import assert from 'node:assert/strict'
import { rename } from 'node:fs/promises'
import type { Page } from 'playwright-core'
import { en } from '../../src/page/words/en.ts'
import { eventually, type ProcessNode } from '../../src/testnet/index.ts'
import { findChromium, post, searchFor } from '../support/chromium.ts'
import { button, enter, GroupPages, inspect, SOON } from '../support/group-pages.ts'
import { picture, writeFiles } from '../support/page-samples.ts'

const chromium = await findChromium()

describe(`causes on the page${chromium === undefined ? ' [skipped: no chromium in PATH]' : ''}`, function () {
  this.timeout(120_000)
  const resources = new AsyncDisposableStack()
  let pages: GroupPages
  let page: Page
  let ana: ProcessNode
  let ben: ProcessNode

  const open = (route: string) => page.goto(`${ana.api}/#/${route}`)
  const openAccounts = async () => {
    await open('settings')
    await page.getByText(en.manage.access, { exact: true }).click()
  }

  before(async function () {
    if (chromium === undefined) return this.skip()
    pages = await GroupPages.start(chromium, resources, [{ name: 'ana', dial: true }, { name: 'ben' }])
    ;[ana, ben] = pages.net.nodes as [ProcessNode, ProcessNode]
    await ana.connect(ben.address)
  })
  beforeEach(async () => {
    page = await pages.open(0, { bypassCSP: true })
  })
  afterEach(async () => {
    await page.close()
    pages.assertClean()
  })
  after(() => resources.disposeAsync())

  it('says that a speed limit is in bytes', async () => {
    await open('settings')
    await enter(page.getByLabel('Upload limit', { exact: true }), '10 Mbps')

    await page.getByText(en.causeOf('rate-in-bits')!).waitFor()
  })

  it('locks the account form while it saves, and drops an account that was removed elsewhere', async () => {
    const saved = Promise.withResolvers<void>()
    await page.route('**/users', async route => {
      if (route.request().method() === 'POST') await saved.promise
      await route.continue()
    })
    await openAccounts()
    await page.locator('#account').fill('vera')
    await enter(page.locator('#password'), 'a long password')

    await page.locator('#account[readonly]').waitFor()
    saved.resolve()
    await button(page, en.accounts.remove('vera')).waitFor()

    await page.locator('#account:not([readonly])').fill('Vera')
    await button(page, en.accounts.setPassword).waitFor()
    await ana.cli('user', 'rm', 'vera')
    await button(page, en.accounts.remove('vera')).waitFor({ state: 'detached' })
  })

  it('tells a user that the account was removed', async () => {
    await post(ana, '/users', { name: 'luis', password: 'a long password', role: 'user' })
    await page.evaluate('localStorage.clear()')
    await page.reload()
    await page.getByText(en.account).click()
    await page.getByLabel(en.user, { exact: true }).fill('luis')
    await enter(page.getByLabel(en.password), 'a long password')
    await page.locator('.node').waitFor()

    const refusal = page.waitForResponse(response => response.status() === 401)
    await ana.cli('user', 'rm', 'luis')

    assert.equal((await (await refusal).json()).reason, 'account-removed')
    await page.getByText(en.causeOf('account-removed')!).waitFor()
  })

  it('names a missing folder, and links to My shares only from other views', async () => {
    const folder = await writeFiles(pages.path(0, 'Diary'), { 'a.txt': 'a' })
    await ana.cli('share', '--wait', folder)
    await rename(folder, `${folder} moved`)
    await ana.cli('scan')

    const notice = page.locator('.notices .notice', { hasText: en.moved.named('Diary') })
    await notice.waitFor()
    await inspect(page, 'missing-folder')
    await notice.getByRole('link', { name: en.myShares }).click()
    await notice.getByRole('link').waitFor({ state: 'detached' })
    await ana.cli('unshare', folder)
  })

  it('opens a shared file from My shares', async () => {
    await ana.cli(
      'share',
      '--wait',
      `${await writeFiles(pages.path(0, 'Loose'), { 'poem.txt': 'The sea' })}/poem.txt`
    )
    await open('shares')
    await page.getByRole('link', { name: 'poem.txt' }).click()

    await page.getByRole('dialog').getByText('The sea').waitFor()
  })

  it('does not say that no documents were searched beside a passage from a restricted share', async () => {
    const folder = await writeFiles(pages.path(1, 'Private'), { 'notes.txt': 'a quokka' })
    await ben.cli('share', '--wait', '--text', '--to', ana.peerId, folder)

    for (const query of ['text:quokka', 'quokka']) {
      await eventually(async () => {
        await searchFor(page, query)
        await page.locator('.passage').waitFor({ timeout: 3_000 })
      }, SOON)
      await page.locator('main .wave').waitFor({ state: 'detached' })
      assert.equal(await page.getByText('No documents were searched').count(), 0)
    }
  })

  it('requests a thumbnail again after it has timed out', async () => {
    await ben.cli('share', '--wait', await writeFiles(pages.path(1, 'Photos'), { 'a.png': picture(1) }))
    const timeout = { status: 504, json: { code: 'unreachable', message: 'timed out' } }
    await page.route('**/thumbnail?*target=*', route => route.fulfill(timeout), { times: 1 })
    await open(`browse?at=${ben.peerId}&path=Photos&view=grid`)

    await page.locator('.tile img').waitFor()
  })

  it('tells two saved folders with one name apart, and marks every item of one as saved', async () => {
    const files = { one: { 'algebra.txt': 'x', 'Labs/lab.txt': 'y' }, two: { 'poetry.txt': 'z' } }
    for (const [parent, content] of Object.entries(files))
      await ben.cli('share', '--wait', await writeFiles(pages.path(1, parent, 'Notes'), content))
    for (const { id } of (await ben.shares()).filter(({ path }) => path.endsWith('Notes')))
      await eventually(() => ana.get({ target: `${ben.peerId}/Notes~${id}` }), SOON)

    await open('transfers')
    await page.getByText(/poetry\.txt/).waitFor()
    await inspect(page, 'transfers-namesakes')
    await page.locator('main .row', { hasText: 'algebra.txt' }).locator('h3 a').click()
    await page.locator('.line', { hasText: 'Labs' }).locator('.chip').waitFor()
  })

  it('refuses a drop for one person before it uploads, if the downloads folder is public', async () => {
    await ana.cli('share', '--wait', pages.path(0, 'downloads'))
    await page.reload()
    await page.locator('.sidebar').getByText('ben').waitFor()
    await page.evaluate(`{
      const dataTransfer = new DataTransfer()
      dataTransfer.items.add(new File(['a'], 'a.txt'))
      dispatchEvent(new DragEvent('drop', { dataTransfer }))
    }`)
    await page.getByRole('dialog').getByText('ben').click()
    await button(page.getByRole('dialog'), en.ask.share).click()

    await page.getByRole('dialog').getByText(en.dropRefused.otherAudience).waitFor()
    assert.ok(!pages.urls.some(url => url.includes('/drops')))
  })

  it('opens the form for an invitation that is pasted before the status has arrived', async () => {
    await ana.group.create('Family')
    await ben.group.create('Club')
    const { link } = await ben.group.invite('ana')
    const pasted = Promise.withResolvers<void>()
    await page.route('**/status*', route => pasted.promise.then(() => route.continue()))
    await page.reload()

    await searchFor(page, link)
    pasted.resolve()

    await page.getByRole('dialog').getByText(en.group.joinNamed('Club')).first().waitFor()
  })
})
