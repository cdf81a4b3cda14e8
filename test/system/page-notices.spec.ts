/**
 * Tests the page's notices about ignore rules that exclude nothing, and about spent codes.
 */
import type { Page } from 'playwright-core'
import { findChromium, pressInHeader } from '../support/chromium.ts'
import { button, enter, GroupPages, invite } from '../support/group-pages.ts'

const chromium = await findChromium()
const REMARK = 'Papers: .p2pignore, line 1, matches nothing: Dairy/'

describe(`the notices of the web interface${chromium === undefined ? ' [skipped: no chromium in PATH]' : ''}`, function () {
  this.timeout(60_000)
  const resources = new AsyncDisposableStack()
  let pages: GroupPages
  let ana: Page
  let ben: Page

  before(async function () {
    if (chromium === undefined) return this.skip()
    pages = await GroupPages.start(chromium, resources, [{ name: 'ben', dial: true }])
    // Loopback has no mDNS, so the sender of a code finds its receiver through this address.
    await pages.net.add([], { name: 'ana', dial: true, bootstrap: [pages.net.node(0).address] })
    ben = await pages.open(0)
    ana = await pages.open(1)
  })
  after(() => resources.disposeAsync())

  it('show the warnings of a send with its code', async () => {
    const event = { type: 'code', code: 'c', command: 'p2pnode get c', warnings: [REMARK] }
    const body = `data: ${JSON.stringify(event)}\n\n`
    await ben.route('**/sends', route => route.fulfill({ contentType: 'text/event-stream', body }))

    await pressInHeader(ben, 'Send')
    await button(ben, 'Send text').click()
    await ben.getByRole('dialog').getByRole('textbox').fill('hello')
    await ben.getByRole('dialog').locator('button.main').click()

    await ben
      .getByText('The rule “Dairy/” in line 1 of Papers: .p2pignore excludes nothing')
      .waitFor({ timeout: 10_000 })
  })

  it('say that a one-time code is spent after the user declines to join', async () => {
    await ana.getByRole('link', { name: 'Create or join a group' }).first().click()
    await enter(ana.getByLabel('Name of the group'), 'Class')
    await button(ana, 'Create the group').click()
    await invite(ana, 'ben')

    await ana.keyboard.press('Escape')
    await button(ana.locator('dialog:has(.asked)'), 'Cancel').click()

    const guest = await pages.open(0)
    await enter(guest.getByRole('searchbox'), await ana.locator('.spoken[data-code]').innerText())
    await guest.getByRole('heading', { name: 'Join “Class”?' }).waitFor()
    await button(guest, 'Cancel').click()

    await guest.getByText('The one-time code is used up').waitFor({ timeout: 10_000 })
  })
})
