/**
 * Tests the group's page, Settings, and what a view does with little room or a lost focus.
 */
import assert from 'node:assert/strict'
import { mkdir } from 'node:fs/promises'
import type { Page } from 'playwright-core'
import { en } from '../../src/page/words/en.ts'
import { eventually, type ProcessNode } from '../../src/testnet/index.ts'
import { findChromium, pressInHeader, searchFor } from '../support/chromium.ts'
import { button, GroupPages, inspect, SOON } from '../support/group-pages.ts'
import { writeFiles } from '../support/page-samples.ts'

const NAMES = ['Marta Ruiz', 'Ben Okafor', 'Dev', 'Dev']
const COURSE = 'Systems Programming 2027 evening class'
const chromium = await findChromium()

describe(`the pages of a group${chromium === undefined ? ' [skipped: no chromium in PATH]' : ''}`, function () {
  this.timeout(120_000)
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

  it('counts the files that a member shares, without their folders', async () => {
    await open('group')
    await page.getByText(en.group.shares(1)).waitFor()
  })

  it('tells a member who pastes an invitation that nothing needs to change', async () => {
    await searchFor(page, (await node(0).group.invite('Gran')).link)
    await page.getByText(en.groups.alreadyIn('Systems Programming')).waitFor()
    assert.equal(await button(page, en.group.joinNow).count(), 0)
    await inspect(page, 'already-member')

    await button(page, 'Replace my invitation').click()
    await page.getByText('Continue only if the founder made it for you').waitFor()
    await inspect(page, 'replace-invitation')
    await page.reload()
  })

  it('opens each of several shares with one name, and shows peers what each contains', async () => {
    const shares = { 'a/Photos': 'beach.txt', 'b/Photos': 'hill.txt', 'v1.2': 'notes.txt' }
    for (const [path, file] of Object.entries(shares))
      await node(0).cli('share', '--wait', await writeFiles(pages.path(0, path), { [file]: file }))

    for (const [i, name] of ['Photos', 'Photos (2)', 'v1.2'].entries()) {
      await open('shares')
      await page.getByRole('link', { name, exact: true }).click()
      await button(page, Object.values(shares)[i]!).waitFor()
      assert.doesNotMatch(await page.getByRole('heading', { level: 1 }).innerText(), /~/)
    }

    await using ben = await pages.open(1, { bypassCSP: true })
    for (const path of ['', 'Photos']) {
      await ben.goto(`${node(1).api}/#/browse?at=${node(0).peerId}&path=${path}`)
      await ben.reload()
      await ben.getByText('Contains beach.txt').waitFor()
      await ben.getByText('Contains hill.txt').waitFor()
      assert.doesNotMatch(await ben.getByRole('main').innerText(), /Photos~/)
      await inspect(ben, `same-name-${path}`)
    }
  })

  it('reaches the last of very many subfolders in the picker', async () => {
    for (let i = 0; i <= 1_000; i++) await mkdir(pages.path(0, 'Camera', `day ${i}`), { recursive: true })
    await page.route('**/api/v1/folders', route =>
      route.continue({ url: `${route.request().url()}?path=${encodeURIComponent(pages.path(0, 'Camera'))}` })
    )

    await pressInHeader(page, 'Share')
    await button(page, '↓ Show more').click()
    await button(page, 'day 999').click()
    await button(page, 'Share day 999').waitFor()
    await button(page, en.cancel).click()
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
