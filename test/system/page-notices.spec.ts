/**
 * Tests the page's notices about spent codes.
 */
import type { Page } from 'playwright-core'
import { findChromium } from '../support/chromium.ts'
import { button, enter, GroupPages } from '../support/group-pages.ts'

const chromium = await findChromium()

describe(`the notices of the web interface${chromium === undefined ? ' [skipped: no chromium in PATH]' : ''}`, function () {
  this.timeout(60_000)
  const resources = new AsyncDisposableStack()
  let pages: GroupPages
  let ana: Page

  before(async function () {
    if (chromium === undefined) return this.skip()
    pages = await GroupPages.start(chromium, resources, [{ name: 'ben', dial: true }])
    // Loopback has no mDNS, so the sender of a code finds its receiver through this address.
    await pages.net.add([], { name: 'ana', dial: true, bootstrap: [pages.net.node(0).address] })
    ana = await pages.open(1)
  })
  after(() => resources.disposeAsync())

  it('say that a one-time code is spent after the user declines to join', async () => {
    await ana.getByRole('link', { name: 'Create or join a group' }).first().click()
    await enter(ana.getByLabel('Name of the group'), 'Class')
    await button(ana, 'Create the group').click()
    await enter(ana.getByLabel('Name of the person'), 'ben')

    const guest = await pages.open(0)
    await enter(guest.getByRole('searchbox'), await ana.locator('.spoken[data-code]').innerText())
    await guest.getByRole('heading', { name: 'Join “Class”?' }).waitFor()
    await button(guest, 'Cancel').click()

    await guest.getByText('The one-time code is now spent').waitFor({ timeout: 10_000 })
  })
})
