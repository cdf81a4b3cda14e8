/**
 * What the page says about an audience, before it publishes and afterwards.
 */
import assert from 'node:assert/strict'
import { mkdir, rename, symlink } from 'node:fs/promises'
import type { Locator, Page } from 'playwright-core'
import { eventually, type ProcessNode } from '../../src/testnet/index.ts'
import { agree, findChromium, post, pressInHeader, searchFor } from '../support/chromium.ts'
import { button, GroupPages, inspect, SOON } from '../support/group-pages.ts'
import { writeFiles } from '../support/page-samples.ts'
import { commandFor } from '../support/running-daemon.ts'
import { listRow } from '../support/transfers-page.ts'

const chromium = await findChromium()
const USELESS_RULE = { '.p2pignore': 'Dairy/\n', 'Diary/day.txt': 'dear diary' }

describe(`Audiences in the page${chromium === undefined ? ' [skipped: no chromium in PATH]' : ''}`, function () {
  this.timeout(180_000)
  const resources = new AsyncDisposableStack()
  let pages: GroupPages
  let page: Page
  let ana: ProcessNode
  let ben: ProcessNode
  let cal: ProcessNode

  const dialog = (): Locator => page.getByRole('dialog')
  const audienceOf = async (name: string): Promise<unknown> =>
    (await ana.shares()).find(each => each.name === name)?.to
  const share = async (name: string, files: Record<string, string>, to?: string[]): Promise<void> => {
    await post(ana, '/shares', { path: await writeFiles(pages.path(0, name), files), to })
    await listRow(page, name.replace(/.*\//, '')).waitFor()
  }

  /** Opens the folder picker at one of ana's folders, and chooses that folder. */
  const pick = async (name: string): Promise<void> => {
    const query = new URLSearchParams({ path: pages.path(0, name) })
    await page.route(/\/folders$/, route => route.continue({ url: `${route.request().url()}?${query}` }), {
      times: 1
    })
    await pressInHeader(page, 'Share')
    await dialog().locator('button.main').click()
  }

  before(async function () {
    if (chromium === undefined) return this.skip()
    pages = await GroupPages.start(
      chromium,
      resources,
      ['ana', 'ben', 'cal'].map(name => ({ name, dial: true }))
    )
    ;[ana, ben, cal] = pages.net.nodes as [ProcessNode, ProcessNode, ProcessNode]
    for (const peer of [ben, cal]) await post(ana, '/peers', { address: peer.address })
  })
  beforeEach(async () => {
    page = await pages.open(0, { bypassCSP: true })
    await page.getByRole('link', { name: 'My shares' }).click()
  })
  afterEach(async () => {
    await page.close()
    pages.assertClean()
  })
  after(() => resources.disposeAsync())

  it('names the audience of the share around a folder, also through a link, and offers no other', async () => {
    await share('Journal', { 'Diary/day.txt': 'a day' })
    await symlink(pages.path(0, 'Journal/Diary'), pages.path(0, 'Shortcut'))

    for (const path of ['Shortcut', 'Journal/Diary']) {
      await page.keyboard.press('Escape')
      await pick(path)
      await dialog().getByText('is inside the share Journal').waitFor()
      await dialog().getByText('Journal is shared with: Everyone.').waitFor()
      assert.equal(await dialog().getByRole('checkbox').count(), 0)
    }
    await inspect(page, 'audience-inside')

    await button(page, 'Change who may see Journal').click()
    await dialog().getByLabel('ben').check()
    await button(dialog(), 'Share').click()
    await page.getByLabel('Visible to: Journal: Only ben').waitFor()
  })

  it('changes the audience of a folder that is already shared', async () => {
    await share('Papers/Taxes', { 'a.txt': 'taxes' }, [ben.peerId])
    await pick('Papers/Taxes')
    await dialog().getByText('Taxes is shared with: Only ben.').waitFor()

    await dialog().getByRole('checkbox', { name: 'cal' }).check()
    await button(dialog(), 'Share').click()
    await dialog().waitFor({ state: 'detached' })
    assert.deepEqual(await audienceOf('Taxes'), [ben.peerId, cal.peerId])
  })

  it('names the shares inside a folder', async () => {
    await share('Work/Plans', { 'a.txt': 'plans' }, [ben.peerId])
    await pick('Work')
    await dialog().getByText('Plans is shared with: Only ben.').waitFor()
  })

  it('names the audience before it publishes a privately received file', async () => {
    await share('Holiday', { 'beach.txt': 'sand' })
    await writeFiles(pages.path(1, 'private'), { 'passport.txt': 'number' })
    await post(ben, '/shares', { path: pages.path(1, 'private/passport.txt'), to: [ana.peerId] })
    const cid = await eventually(async () => (await ben.shares())[0]?.cid ?? assert.fail(), SOON)
    await rename((await ana.get({ target: cid })).path, pages.path(0, 'Holiday/passport.txt'))
    await ana.cli('scan')

    await button(page, 'Share it anyway: passport.txt').click()
    await dialog().waitFor()
    assert.deepEqual((await cal.search('passport')).hits, [])
    await inspect(page, 'audience-release')

    assert.match(await agree(page), /^Holiday is shared with: Everyone\. Anyone .* passport\.txt privately/)
    await page.getByText('passport.txt is shared.').waitFor()
    await eventually(async () => assert.equal((await cal.search('passport')).hits.length, 1), SOON)
  })

  it('says that "Local network" reaches nobody until the user joins this network', async () => {
    // The test must not depend on this machine's networks, nor trust them.
    const network = { subnet: '192.168.77.0/24', gateway: null, isPresent: true, isTrusted: false }
    await page.route(/\/lan(\/trust)?$/, route => {
      network.isTrusted ||= route.request().postDataJSON()?.subnet === network.subnet
      return route.fulfill({ json: { networks: [network], warnings: [] } })
    })
    await mkdir(pages.path(0, 'Films'))

    await pick('Films')
    await dialog().getByLabel('Local network').check()
    await dialog().getByText('This reaches nobody here').waitFor()
    await inspect(page, 'audience-lan')

    await button(page, 'Join this network: 192.168.77.0/24').click()
    assert.match(await agree(page), /^Everyone on this local network will be able to/)
    await dialog().getByText('Here, you trust 192.168.77.0/24.').waitFor()
  })

  it('shows a useless ignore rule before a folder can be shared, and marks the share', async () => {
    await writeFiles(pages.path(0, 'Notes'), USELESS_RULE)
    const preview = Promise.withResolvers<void>()
    await page.route(/\/shares\/preview$/, route => preview.promise.then(() => route.continue()))

    await pick('Notes')
    await dialog().getByLabel('Everyone').check()
    assert.ok(await button(dialog(), 'Share').isDisabled())

    preview.resolve()
    await dialog().locator('.trouble', { hasText: '“Dairy/” in line 1' }).waitFor()
    await inspect(page, 'audience-rule')

    await button(dialog(), 'Share').click()
    await listRow(page, 'Notes').getByText('Needs attention').waitFor()
    await page.getByLabel('Visible to: Notes').click()
    await dialog().getByText('“Dairy/” in line 1').waitFor()
  })

  it('shows a useless ignore rule before it shares a dropped folder', async () => {
    // A script cannot drop a folder, but the page takes a file's name as its path.
    const dataTransfer = await page.evaluateHandle(`(() => {
      const dropped = new DataTransfer()
      for (const [path, text] of ${JSON.stringify(Object.entries(USELESS_RULE))})
        dropped.items.add(new File([text], 'Memoirs/' + path))
      return dropped
    })()`)
    await page.locator('.mine-here').dispatchEvent('drop', { dataTransfer })
    await dialog().getByLabel('Everyone').check()
    await button(dialog(), 'Share').click()

    await dialog().getByText('“Dairy/” in line 1').waitFor()
    assert.equal(await audienceOf('Memoirs'), undefined)

    await agree(page)
    await page.getByLabel('Visible to: Memoirs: Everyone').waitFor()
  })

  it('lists the uploads of a removed account, which stay shared', async () => {
    await post(ana, '/users', { name: 'bob', password: 'blue danube', role: 'user' })
    const guest = await page.context().browser()!.newPage({ locale: 'en-GB' })
    await guest.goto(ana.api)
    await guest.getByText('I have an account on this node').click()
    await guest.getByLabel('Name').fill('bob')
    await guest.getByLabel('Password').fill('blue danube')
    await guest.keyboard.press('Enter')
    await guest.getByRole('link', { name: 'My shares' }).waitFor()
    const chooser = guest.waitForEvent('filechooser')
    await pressInHeader(guest, 'Share')
    await (await chooser).setFiles({ name: 'joke.txt', mimeType: 'text/plain', buffer: Buffer.from('ha') })
    await guest.getByRole('dialog').getByLabel('Everyone').check()
    await button(guest.getByRole('dialog'), 'Share').click()
    await guest.getByText('1 file copied and shared.').waitFor()
    await guest.close()

    await page.getByRole('link', { name: 'Settings' }).click()
    await page.getByText('Access', { exact: true }).click()
    await page.getByText('Only administrators can see shares that are restricted').waitFor()
    await button(page, 'Remove the account bob').click()
    assert.match(await agree(page), /stay shared/)

    await page.getByText('These uploads by bob are still shared:').waitFor()
    await page.getByText('joke.txt').waitFor()
    await inspect(page, 'audience-account')
  })

  it('keeps the name of a person who is offline, also after a restart and in the terminal', async () => {
    await share('Letters', { 'a.txt': 'letter' }, [cal.peerId])
    await cal.stop()
    await page.close()
    ana = (await pages.net.restart(0)) as ProcessNode

    page = await pages.open(0)
    await page.getByRole('link', { name: 'My shares' }).click()
    await page.getByLabel('Visible to: Letters: Only cal').click()
    assert.ok(await dialog().getByRole('checkbox', { name: 'cal' }).isChecked())

    const name = new RegExp(`cal~${cal.peerId.slice(-4)}`)
    assert.match((await commandFor(ana.data, 'shares')).out, name)
    assert.match(
      (await commandFor(ana.data, 'share', pages.path(0, 'Letters'), '--to', ben.peerId)).err,
      name
    )
  })

  it('does not claim that nothing is shared after leaving the first of two groups', async () => {
    await ana.group.create('Class')
    await ben.group.create('Family')
    await page.getByRole('link', { name: 'Group: Class' }).waitFor()
    const first = page.url()
    await searchFor(page, (await ben.group.invite('ana')).link)
    await dialog().locator('button.main').click()
    await page.getByText('You joined “Family”.').waitFor()

    await page.goto(first.replace(/#.*/, '#/group'))
    await button(page, 'Leave the group').click()
    await dialog().getByText('your other groups are not affected').waitFor()
    await button(page, 'Leave').click()

    await page.getByText('You left “Class”.').waitFor()
    await page.locator('aside > button.net', { hasText: 'Family' }).waitFor()

    await page.goto(first.replace(/#.*/, ''))
    await page.locator('aside > button.net', { hasText: 'Family' }).waitFor()
  })
})
