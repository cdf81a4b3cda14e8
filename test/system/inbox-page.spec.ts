/**
 * An inbox on the page, and the layout of every view with long names.
 */
import assert from 'node:assert/strict'
import { readdir, readFile, rename, rm } from 'node:fs/promises'
import type { Locator, Page } from 'playwright-core'
import { eventually, type ProcessNode } from '../../src/testnet/index.ts'
import { findChromium, PHONE } from '../support/chromium.ts'
import { button, GroupPages, inspect, SOON } from '../support/group-pages.ts'
import { writeFiles } from '../support/page-samples.ts'

const chromium = await findChromium()
const [TEACHER, BEN, ABSENT, NAMESAKE, RESTORED] = [0, 1, 2, 3, 4]
const NAMES = ['Prof. Rivera de la Fuente y Sol', 'ben', 'Wolfeschlegelsteinhausenberger']
const LONG = 'Donaudampfschifffahrtsgesellschaftskapitänspatentprüfungsordnung'

describe(`an inbox in the web interface${chromium === undefined ? ' [skipped: no chromium in PATH]' : ''}`, function () {
  this.timeout(180_000)
  const resources = new AsyncDisposableStack()
  let pages: GroupPages
  let pupil: Page
  let inbox: string

  const node = (index: number): ProcessNode => pages.net.node(index) as ProcessNode
  const row = (page: Page, name: string): Locator =>
    page.locator('main .row').filter({ has: page.getByRole('heading', { name, exact: true }) })
  const handIn = (name: string, text: string): Promise<void> =>
    pupil
      .locator('.inbox input[type=file]')
      .setInputFiles({ name, mimeType: 'text/plain', buffer: Buffer.from(text) })
  const teacherHas = (files: Record<string, string>): Promise<unknown> =>
    eventually(async () => {
      const folder = pages.path(TEACHER, 'downloads/Homework 1/ben')
      const names = (await readdir(folder)).filter(name => name.endsWith('.txt'))
      const texts = await Promise.all(names.map(name => readFile(`${folder}/${name}`, 'utf8')))
      assert.deepEqual(Object.fromEntries(names.map((name, i) => [name, texts[i]])), files)
    }, SOON)

  before(async function () {
    if (chromium === undefined) return this.skip()
    pages = await GroupPages.start(
      chromium,
      resources,
      NAMES.map(name => ({ name, dial: true }))
    )
    await node(TEACHER).group.create('Distributed Systems, winter term, second year')
    for (const i of [BEN, ABSENT])
      await node(i).group.join((await node(TEACHER).group.invite(`pupil ${i}`)).link)
    inbox = `/#/browse?at=group-folder:${(await node(TEACHER).groupFolders.create('Homework 1', { inbox: true })).id}`
    pupil = await pages.open(BEN, { bypassCSP: true })
  })
  afterEach(() => pages.assertClean())
  after(() => resources.disposeAsync())

  it('is joined from the sidebar, and shows that a file has arrived', async () => {
    await pupil.locator('.sidebar').getByRole('link', { name: 'Homework 1' }).click()
    await button(pupil.locator('.empty-state'), 'Join').click()
    await button(pupil, 'Join the folder').click()
    await pupil.getByText('Your folder is empty').waitFor()

    await handIn('essay.txt', 'draft')

    await row(pupil, 'essay.txt').getByText('Received', { exact: true }).waitFor()
    await teacherHas({ 'essay.txt': 'draft' })
    await inspect(pupil, 'inbox-pupil')
  })

  it('asks whether a file of the same name replaces the first, and does what was chosen', async () => {
    await handIn('essay.txt', 'cancelled')
    await button(pupil, 'Cancel').click()

    await handIn('essay.txt', 'corrected')
    await button(pupil, 'Replace').click()
    await teacherHas({ 'essay.txt': 'corrected' })

    await handIn('essay.txt', 'other')
    await button(pupil, 'Keep both').click()
    await teacherHas({ 'essay.txt': 'corrected', 'essay (2).txt': 'other' })
  })

  it('shows its creator one row per member, which leads to the files', async () => {
    await rm(pages.path(BEN, 'downloads/Homework 1/ben/essay (2).txt'))
    await node(BEN).cli('scan')
    await using teacher = await pages.open(TEACHER, { bypassCSP: true })
    await teacher.goto(node(TEACHER).api + inbox)

    await teacher.getByText('1 of 2 has handed in').waitFor()
    for (const text of ['1 file', 'Withdrawn: essay (2).txt'])
      await row(teacher, 'ben').getByText(text).waitFor()
    for (const text of ['Nothing yet', 'Has not joined this inbox'])
      await row(teacher, NAMES[ABSENT]!).getByText(text).waitFor()
    await inspect(teacher, 'inbox-teacher')

    await row(teacher, 'ben').getByRole('link', { name: 'ben' }).click()
    await teacher.locator('.line', { hasText: 'essay.txt' }).getByText('Handed in').waitFor()
    await teacher.locator('.line', { hasText: 'essay (2).txt' }).getByText('Withdrawn').waitFor()
    await inspect(teacher, 'inbox-member')
  })

  it('names the files that a hand-in leaves out, whether saved or uploaded @long', async () => {
    const own = pages.path(BEN, 'downloads/Homework 1/ben')
    await writeFiles(own, { '.gitignore': 'a', '.DS_Store': 'b' })

    await pupil.getByText('.gitignore was left out because it is hidden.').waitFor()
    await pupil.getByText(/1 item is left out\. Files that .* 1 of 1/).waitFor()

    await handIn('solution.tmp', 'c')
    await pupil.getByText('solution.tmp was left out because it is a temporary file.').first().waitFor()
    await handIn('.env', 'd')
    await pupil.getByText('.env was left out because it is hidden.').waitFor()
    await inspect(pupil, 'inbox-left-out')

    await handIn('.npmrc', 'e')
    await pupil.getByText('.npmrc was left out').waitFor()
    await pupil.reload()
    await pupil.getByText('.env was left out').waitFor()
    await button(pupil.locator('.inbox .notice'), 'Dismiss').click()
    await pupil.getByText('.env was left out').waitFor({ state: 'detached' })
  })

  it('withdraws a file from its row, and does not count a member who withdrew everything @long', async () => {
    await using teacher = await pages.open(TEACHER, { bypassCSP: true })
    await teacher.goto(node(TEACHER).api + inbox)
    await row(pupil, 'essay.txt').locator('.menu-button').click()
    await button(pupil, 'Withdraw').click()

    await pupil
      .locator('.trashed')
      .getByText(/does not take it back/)
      .waitFor()
    await teacher.getByText('0 of 2 have handed in').waitFor()
    await row(teacher, 'ben').getByText('All withdrawn').waitFor()
    await inspect(teacher, 'inbox-withdrawn')

    await button(pupil, 'Undo').click()
    await teacher.getByText('1 of 2 has handed in').waitFor()

    await handIn('.env', 'd')
    await pupil.locator('.trashed').waitFor({ state: 'detached' })
  })

  it('shows its creator the earlier versions, and warns if they are large', async () => {
    await using teacher = await pages.open(TEACHER, { bypassCSP: true })
    await teacher.route('**/group/folders', async route => {
      const { folders } = await (await route.fetch()).json()
      folders[0].warning = { reason: 'inbox-trash-large', message: 'earlier versions take 11 GiB' }
      await route.fulfill({ json: { folders } })
    })
    await teacher.goto(node(TEACHER).api + inbox)
    await teacher.reload()

    await row(teacher, 'ben').getByText('1 earlier version').click()
    await row(teacher, 'ben').getByText('ben/.p2pnode-trash').waitFor()
    await teacher.getByText(/never deleted automatically.*ben.\.p2pnode-trash/).waitFor()
    await inspect(teacher, 'inbox-trash')
    await teacher.unrouteAll({ behavior: 'wait' })

    await button(row(teacher, 'ben'), 'essay.txt').click()
    await teacher.getByRole('dialog').getByText('draft', { exact: true }).waitFor()
  })

  it("shows a conflict in the member's row, and resolves it there", async () => {
    await writeFiles(pages.path(TEACHER, 'downloads/Homework 1/ben'), { 'essay.txt': 'with comments' })
    await writeFiles(pages.path(BEN, 'downloads/Homework 1/ben'), { 'essay.txt': 'final' })
    await using teacher = await pages.open(TEACHER, { bypassCSP: true })
    await teacher.goto(node(TEACHER).api + inbox)

    await row(teacher, 'ben').getByText('1 conflict').waitFor()
    await inspect(teacher, 'inbox-conflict')
    await button(teacher, 'Keep mine: essay.txt').click()
    await row(teacher, 'ben').getByText('1 file', { exact: true }).waitFor()
  })

  it('forwards every hand-in from My shares, to named devices only', async () => {
    const path = pages.path(TEACHER, 'downloads/Homework 1')
    await node(TEACHER).cli('share', '--wait', path, '--to', node(ABSENT).peerId)
    await using teacher = await pages.open(TEACHER, { bypassCSP: true })
    await teacher.goto(`${node(TEACHER).api}/#/shares`)
    const share = row(teacher, 'Homework 1')

    await share.locator('.menu-button').click()
    await button(share, 'Forward every hand-in').click()
    await teacher.getByText(/will be able to read every hand-in/).waitFor()
    await button(teacher.getByRole('dialog'), 'Forward every hand-in').click()
    await share.getByText(/Forwards every hand-in/).waitFor()
    await inspect(teacher, 'inbox-share')

    await share.locator('.state button').click()
    await teacher.getByText('Hand-ins can be forwarded only to named devices.').waitFor()
    assert.equal(await teacher.getByRole('dialog').getByRole('radio').count(), 0)
    await node(TEACHER).cli('unshare', path)
  })

  for (const locale of ['en-GB', 'es-ES'])
    it(`keeps every view and its menus inside the window (${locale}) @long`, async () => {
      const course = await writeFiles(pages.path(TEACHER, LONG), {
        [`${LONG}.txt`]: 'a finger table',
        'b/c.md': 'c'
      })
      await node(TEACHER).cli('share', '--wait', '--text', course)
      await node(BEN).cli(
        'share',
        '--wait',
        await writeFiles(pages.path(BEN, `My ${LONG}`), { 'a.txt': 'a' })
      )
      await node(BEN).get({ target: `${node(TEACHER).peerId}/${LONG}` })
      await using page = await pages.open(BEN, { locale })
      const views = {
        '/#/': 'main .row',
        '/#/?q=finger': 'main mark',
        [`/#/browse?at=${node(TEACHER).peerId}&path=${LONG}`]: '.lines li',
        [inbox]: '.inbox .row',
        '/#/transfers': 'main .row',
        '/#/shares': 'main .row',
        '/#/network': 'main svg',
        '/#/group': '.members li',
        '/#/settings': '.option'
      }

      for (const [path, content] of Object.entries(views)) {
        await page.goto(node(BEN).api + path)
        await page.locator(content).first().waitFor()
        for (const width of [1366, 800, PHONE.viewport.width]) {
          await page.setViewportSize({ width, height: 600 })
          await page.locator(width < 1000 ? '.bottom-bar' : 'aside.sidebar').waitFor()
          await page.evaluate('new Promise(done => requestAnimationFrame(() => requestAnimationFrame(done)))')
          await assertFits(page, width, `${path} at ${width} px`)
        }
      }
    })

  it('tells members of one name apart', async () => {
    const namesake = await pages.net.add([], { name: 'ben', dial: true })
    await namesake.group.join((await node(TEACHER).group.invite('second ben')).link)
    await using teacher = await pages.open(TEACHER)
    await teacher.goto(node(TEACHER).api + inbox)

    for (const { peerId } of [node(BEN), namesake]) {
      await row(teacher, `ben~${peerId.slice(-4)}`).waitFor()
      await teacher
        .locator('.sidebar')
        .getByTitle(`ben~${peerId.slice(-4)}`)
        .waitFor()
    }
  })

  it('does not break its title inside a word on a phone', async () => {
    await using page = await pages.open(BEN, { ...PHONE, locale: 'es-ES' })
    await page.goto(node(BEN).api + inbox)
    await row(page, 'essay.txt').waitFor()

    assert.equal(await page.locator('h1 bdi').evaluate(title => title.getClientRects().length), 1)
  })

  it('says that a file has not arrived while its creator is offline', async () => {
    await node(TEACHER).group.backup(pages.path(TEACHER, 'backup.key'))
    await node(TEACHER).stop()
    await handIn('late.txt', 'late')

    await pupil.getByText(/is offline/).waitFor()
    await row(pupil, 'late.txt').getByText('Not received yet').waitFor()
  })

  it('offers to locate a restored inbox, and names its members, while they are offline @long', async () => {
    for (const i of [BEN, ABSENT, NAMESAKE]) await node(i).stop()
    await rename(pages.path(TEACHER, 'downloads/Homework 1'), pages.path(TEACHER, 'stick'))
    const restored = await pages.net.add([], {})
    await restored.group.restore(pages.path(TEACHER, 'backup.key'))
    await using teacher = await pages.open(RESTORED, { bypassCSP: true })

    await button(teacher, 'Locate it: Homework 1').waitFor()
    await teacher.goto((restored as ProcessNode).api + inbox)
    await button(teacher.locator('.inbox'), 'Locate it: Homework 1').waitFor()
    await row(teacher, 'pupil 1').waitFor()
    await inspect(teacher, 'inbox-restored')
  })
})

async function assertFits(page: Page, width: number, view: string): Promise<void> {
  const isInside = (): Promise<unknown> => page.evaluate(`document.documentElement.scrollWidth <= ${width}`)
  await eventually(isInside, { within: 2_000, what: `${view} to fit` })

  const menus = page.locator('main .menu-button:visible')
  for (const opener of (await menus.count()) > 0 ? [menus.last()] : []) {
    await opener.press('Enter')
    const menu = page.locator('.menu:popover-open')
    await eventually(() => menu.locator('a, button').first().isVisible(), {
      within: 5_000,
      what: `a menu of ${view}`
    })
    // The menu is placed by its `toggle` event, which follows its appearance.
    const isPlaced = async (): Promise<boolean> => {
      const box = (await menu.boundingBox())!
      return box.x >= 0 && box.y >= 0 && box.x + box.width <= width && box.y + box.height <= 600
    }
    await eventually(isPlaced, { within: 2_000, what: `the menu of ${view} to fit` })
    await page.keyboard.press('Escape')
  }
}
