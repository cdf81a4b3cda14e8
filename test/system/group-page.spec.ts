/**
 * Tests the group's page, Settings, and what a view does with little room or a lost focus.
 */
import assert from 'node:assert/strict'
import type { Page } from 'playwright-core'
import { en } from '../../src/page/words/en.ts'
import { eventually, type ProcessNode } from '../../src/testnet/index.ts'
import { findChromium, searchFor } from '../support/chromium.ts'
import { button, GroupPages, inspect, SOON } from '../support/group-pages.ts'
import { writeFiles } from '../support/page-samples.ts'

const NAMES = ['Marta Ruiz', 'Ben Okafor', 'Dev', 'Dev']
const COURSE = 'Systems Programming 2027 evening class'
const chromium = await findChromium()

describe(`the pages of a group${chromium === undefined ? ' [skipped: no chromium in PATH]' : ''}`, function () {
  this.timeout(120_000)
  this.bail(true)
  const resources = new AsyncDisposableStack()
  let pages: GroupPages
  let page: Page

  const node = (index: number) => pages.net.node(index) as ProcessNode
  const open = (route: string) => page.goto(`${node(0).api}/#/${route}`)

  before(async function () {
    if (chromium === undefined) this.skip()
    pages = await GroupPages.start(
      chromium,
      resources,
      NAMES.map(name => ({ name }))
    )
    page = await pages.open(0, { bypassCSP: true })
  })

  afterEach(() => pages?.assertClean())
  after(() => resources.disposeAsync())

  it('promises no arrivals to a node that does not discover the LAN', async () => {
    await page.getByText(en.nobodyWithoutLan).waitFor()
  })

  it('shows the end of a PeerId only for equal names', async () => {
    await node(0).group.create('Systems Programming')
    // A room code labels each invitation like this.
    const labels = NAMES.map((name, i) => `${name}~${node(i).peerId.slice(-4)}`)
    for (const i of [1, 2, 3]) await node(i).group.join((await node(0).group.invite(labels[i]!)).link)

    await open('group')
    const rows = page.locator('.members .subject')
    await eventually(async () => {
      const suffixed = (await rows.allInnerTexts()).flatMap(text => text.match(/.*~.*/g) ?? [])
      assert.deepEqual([await rows.count(), suffixed.sort()], [4, labels.slice(2).sort()])
    }, SOON)
    await inspect(page, 'group')
  })

  it('names the DHT before the Internet option is turned on', async () => {
    await page.getByRole('switch', { name: en.internet.title }).click()
    await page.getByRole('dialog').getByText(en.internet.notice()).waitFor()
    await button(page, en.cancel).click()

    assert.equal(await page.getByRole('switch').isChecked(), false)
    assert.equal((await node(0).status()).group?.internet, undefined)
  })

  it('keeps the focus in the view when Save disappears', async () => {
    await open('settings')
    await page.getByLabel('Upload limit', { exact: true }).fill('90 MB')
    await inspect(page, 'settings')
    await button(page, en.manage.save).press('Enter')

    await button(page, en.manage.save).waitFor({ state: 'detached' })
    await eventually(async () => assert.equal(await page.evaluate('document.activeElement.tagName'), 'MAIN'))
  })

  it('saves a switch at once', async () => {
    await page.getByText(en.manage.advanced).click()
    await page.getByRole('switch', { name: 'Reshare downloads' }).click()
    await page.getByRole('switch', { name: 'Reshare downloads', checked: false }).waitFor()

    await page.reload()
    await page.getByText(en.manage.advanced).click()
    await page.getByRole('switch', { name: 'Reshare downloads', checked: false }).waitFor()
  })

  it('moves the focus to the row whose Download button has disappeared', async () => {
    await writeFiles(pages.path(1, COURSE), { [`${COURSE}/Readings/valgrind.txt`]: 'memory leak' })
    await node(1).cli('share', '--wait', pages.path(1, COURSE))
    await open('')

    const row = page.locator('.news .row', { hasText: COURSE })
    await row.getByRole('button', { name: /^Download/ }).press('Enter')
    await row.getByText('You have it').waitFor()
    assert.equal(await row.and(page.locator(':focus-within')).count(), 1)
  })

  it('drops whole leading folders of a path that does not fit', async () => {
    await page.setViewportSize({ width: 390, height: 800 })
    await searchFor(page, 'valgrind')
    await page.locator('.in-folder', { hasText: `${COURSE} / Readings` }).waitFor()

    const shown = await page.evaluate(`[...document.querySelectorAll('.in-folder > span')]
      .filter(each => each.getBoundingClientRect().top < each.parentNode.getBoundingClientRect().bottom - 1)
      .map(each => [each.textContent, each.scrollWidth <= each.clientWidth])`)
    assert.deepEqual(shown, [['Readings', true]])
  })
})
