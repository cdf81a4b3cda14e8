/**
 * Tests the settings that a testnet node locks with flags, on a node that a desktop user starts.
 */
import assert from 'node:assert/strict'
import { mkdir, readFile } from 'node:fs/promises'
import { join, resolve } from 'node:path'
import type { Page } from 'playwright-core'
import { en } from '../../src/page/words/en.ts'
import { eventually } from '../../src/testnet/index.ts'
import { findChromium, launchChromium } from '../support/chromium.ts'
import { aDesktop, ISOLATED_ENV } from '../support/desktop.ts'
import { button, inspect } from '../support/group-pages.ts'
import { requires } from '../support/platform.ts'

const PROGRAM = resolve(import.meta.dirname, '../../bin/p2pnode')
const chromium = await findChromium()

describe(`Settings on a desktop${chromium === undefined ? ' [skipped: no chromium in PATH]' : ''}`, function () {
  requires(this, 'Linux')
  const resources = new AsyncDisposableStack()
  let desktop: Awaited<ReturnType<typeof aDesktop>>
  let page: Page

  const p2pnode = (...args: string[]) => desktop.run(process.execPath, PROGRAM, ...args)
  const choose = async () => {
    await button(page, `${en.manage.choose}: Downloads folder`).click()
    await button(page, 'Music').waitFor()
  }
  const shown = (text: string) => page.locator('.option').getByText(text, { exact: true }).waitFor()

  const saved = async () => JSON.parse(await readFile(join(desktop.data, 'settings.json'), 'utf8'))
  const isSavedAs = (path?: string) => eventually(async () => assert.equal((await saved()).downloads, path))

  before(async function () {
    if (chromium === undefined) this.skip()
    desktop = resources.use(await aDesktop(undefined, ISOLATED_ENV))
    for (const folder of ['Downloads', 'Music']) await mkdir(join(desktop.home, folder))
    await p2pnode('open', '--desktop')

    const browser = resources.use(await launchChromium(chromium))
    page = await browser.newPage({ locale: 'en-GB', bypassCSP: true })
    await page.goto(/http:[^"]+/.exec(await readFile(await desktop.nextTab(), 'utf8'))![0])
    await page.getByRole('link', { name: 'Settings' }).click()
  })

  after(() => resources.disposeAsync())

  it('shows the downloads folder by its last two names until the user browses to another', async () => {
    await shown('Downloads / p2pnode')
    await choose()
    await page.getByLabel(en.typePath).fill('/abandoned')
    await button(page, 'Music').click()
    await inspect(page, 'downloads folder')
    await button(page, en.folders.placeHere('Music')).click()

    await isSavedAs(join(desktop.home, 'Music'))
    await shown(join(desktop.home, 'Music'))
    await shown(en.manage.afterRestart)
  })

  it('accepts a pasted path with quotes, even if the folder does not exist yet', async () => {
    const path = join(desktop.home, 'New disk/Downloads/p2pnode')
    await choose()
    await page.getByLabel(en.typePath).fill(`"${path}"`)
    await button(page, en.folders.placeHere('p2pnode')).click()

    await isSavedAs(path)
    await shown(path)
  })

  it('restores the default folder', async () => {
    await button(page, `${en.manage.reset}: Downloads folder`).click()

    await isSavedAs(undefined)
    await shown('Downloads / p2pnode')
  })

  it('names the cause if the folder is refused, and keeps showing the one in use', async () => {
    await choose()
    await page.getByLabel(en.typePath).fill('relative')
    await page.keyboard.press('Enter')

    await page
      .getByRole('alert')
      .getByText(/Type the full path/)
      .waitFor()
    await shown('Downloads / p2pnode')
  })

  it('ends the welcome once a name is saved', async () => {
    await page.getByLabel('Your name').fill('Ana')
    await page.keyboard.press('Enter')
    await page.getByText(en.manage.saved).waitFor()
    await page.getByRole('link', { name: 'Home' }).click()

    await page.getByText(en.nobodyWithoutLan).waitFor()
    assert.equal(await page.getByText(en.welcome.name).count(), 0)
  })
})
