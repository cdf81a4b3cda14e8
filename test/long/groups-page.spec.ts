/**
 * Tests the web page of a pupil who is in a family and in two classes.
 */
import assert from 'node:assert/strict'
import { readdir } from 'node:fs/promises'
import type { Locator, Page } from 'playwright-core'
import { en } from '../../src/page/words/en.ts'
import { eventually, type ProcessNode } from '../../src/testnet/index.ts'
import { findChromium, post, pressInHeader, searchFor } from '../support/chromium.ts'
import { button, enter, GroupPages, inspect, SOON } from '../support/group-pages.ts'
import { writeFiles } from '../support/page-samples.ts'

const [PUPIL, MUM, RIVERA, OKAFOR] = [0, 1, 2, 3]
const MATHS = '<i>Maths'
const chromium = await findChromium()

describe(`the web interface in several groups${chromium === undefined ? ' [skipped: no chromium in PATH]' : ''}`, function () {
  this.timeout(120_000)
  const resources = new AsyncDisposableStack()
  let pages: GroupPages
  let page: Page

  const node = (index: number) => pages.net.node(index) as ProcessNode
  const invitation = async (founder: number, label = 'pupil') =>
    (await node(founder).group.invite(label)).link
  const dialog = (name: string): Locator => page.getByRole('dialog', { name, exact: true })
  const switcher = (name = ''): Locator => page.locator('aside > button.net', { hasText: name })
  const runningNodes = async (): Promise<string[]> => {
    const names = await readdir(pages.path(PUPIL, 'data', 'groups'), { recursive: true })
    return names.flatMap(path => /^([^\\/]+).api\.json$/.exec(path)?.[1] ?? []).sort()
  }

  before(async function () {
    if (chromium === undefined) this.skip()
    const names = ['pupil', 'mum', 'rivera', 'okafor']
    pages = await GroupPages.start(
      chromium,
      resources,
      names.map(name => ({ name, dial: true }))
    )
    await node(MUM).group.create('Family')
    await node(RIVERA).group.create(MATHS)
    await writeFiles(pages.path(PUPIL, 'Homework'), { 'sums.txt': '1 + 1' })
    page = await pages.open(PUPIL, { bypassCSP: true })
  })

  afterEach(() => pages?.assertClean())
  after(() => resources.disposeAsync())

  it('joins the first group with the main node', async () => {
    await searchFor(page, await invitation(MUM))
    await button(page, 'Join the group').click()

    await page.getByText('You joined “Family”.').waitFor()
    await page.getByRole('link', { name: 'Group: Family' }).waitFor()
    assert.equal(await switcher().count(), 0)
  })

  it('leaves no node running after a refused join', async () => {
    const revoked = await invitation(RIVERA, 'former')
    await node(RIVERA).group.remove('former')

    await searchFor(page, revoked)
    await button(page, 'Add this group').click()
    await dialog(`Join “${MATHS}”?`).getByRole('alert').waitFor()

    await eventually(async () => assert.deepEqual(await runningNodes(), []), SOON)
    await page.reload()
    await page.getByRole('link', { name: 'Group: Family' }).waitFor()
  })

  it('offers to add the group of a pasted invitation, and runs no node until the user agrees', async () => {
    await searchFor(page, await invitation(RIVERA))
    await button(dialog(`Join “${MATHS}”?`), 'Cancel').click()
    assert.deepEqual(await runningNodes(), [])
    await inspect(page, 'groups-add')

    await button(page, 'Continue').click()
    await button(page, 'Add this group').click()

    await page.getByText(`You joined “${MATHS}”.`).waitFor()
    await switcher(MATHS).waitFor()
    assert.equal(await page.title(), `${MATHS} – p2pnode`)
    assert.deepEqual(await runningNodes(), ['i-maths'])
  })

  it('adds a group by a room code in the search field', async () => {
    // Without mDNS, the room is found through a node in the open network.
    const hub = await pages.net.add([], { name: 'hub', dial: true })
    await pages.net.restart(OKAFOR, { name: 'okafor', dial: true, bootstrap: [hub.address] })
    await node(OKAFOR).group.create('Física')
    await using teacher = await pages.open(OKAFOR)
    await teacher.getByRole('link', { name: 'Group: Física' }).click()
    await button(teacher, 'Invite a room').click()
    const code = await teacher.locator('[data-code]').getAttribute('data-code')

    await searchFor(page, `${code} --bootstrap ${hub.address}`)
    await button(page, 'Add this group').click()

    await switcher('Física').waitFor()
    assert.deepEqual(await runningNodes(), ['fisica', 'i-maths'])
  })

  it('lists the groups in distinct hues, and switches between them', async () => {
    await switcher().click()
    const choices = page.locator('.switcher .net')
    await choices.filter({ hasText: 'Family' }).getByText('1 online').waitFor()
    const hues = await choices
      .locator('.kind')
      .evaluateAll(all => all.map(each => each.getAttribute('style')))
    assert.equal(new Set(hues).size, 3)
    await page.keyboard.press('Escape')

    // The sidebar's menu would close when the inspection narrows the window.
    await page.setViewportSize({ width: 390, height: 800 })
    await page.locator('.top > button.net').click()
    await choices.first().waitFor()
    await inspect(page, 'groups-switcher')

    await switcher().click()
    await choices.filter({ hasText: 'Family' }).click()
    await switcher('Family').waitFor()
  })

  it('opens the group of a dropped invitation, if this computer is already in it', async () => {
    await page.evaluate(`{
      const dataTransfer = new DataTransfer()
      dataTransfer.items.add(new File([${JSON.stringify(await invitation(RIVERA, 'again'))}], 'maths.txt'))
      dispatchEvent(new DragEvent('drop', { dataTransfer }))
    }`)

    await page.getByText(`You are already in “${MATHS}”.`).waitFor()
    await switcher(MATHS).waitFor()
  })

  it('names the group that a folder is shared with, and shares it with no other', async () => {
    const path = encodeURIComponent(pages.path(PUPIL, 'Homework'))
    await page.route('**/api/v1/folders', route =>
      route.continue({ url: `${route.request().url()}?path=${path}` })
    )
    await pressInHeader(page, 'Share')
    await dialog('Choose a folder to share').locator('.chip', { hasText: MATHS }).waitFor()
    await button(page, 'Share Homework').click()

    const audience = dialog('Who may see Homework?')
    await audience.locator('.chip', { hasText: MATHS }).waitFor()
    await inspect(page, 'groups-share')
    await audience.getByRole('radio').first().check()
    await button(audience, 'Share').click()
    await page.locator('.toast', { hasText: 'Homework is shared.' }).getByText(MATHS).waitFor()

    const found = async (index: number) => (await node(index).search('sums')).hits.length
    await eventually(async () => (await found(RIVERA)) === 1, SOON)
    assert.deepEqual([await found(MUM), await found(OKAFOR)], [0, 0])
  })

  it('returns to the main node after leaving a group, and from the URL of that group', async () => {
    const url = page.url()
    await switcher().click()
    await page.getByRole('link', { name: 'Members and invitations' }).click()
    await button(page, 'Leave the group').click()
    assert.doesNotMatch(await dialog(`Leave “${MATHS}”?`).innerText(), /open network/)
    await button(page, 'Leave').click()

    await page.getByText(`You left “${MATHS}”.`).waitFor()
    await switcher('Family').waitFor()
    await eventually(async () => assert.deepEqual(await runningNodes(), ['fisica']), SOON)

    await page.goto(url)
    await page.getByText('The group “i-maths” is not running on this computer.').waitFor()
    await switcher('Family').waitFor()
  })

  it('creates groups with the name of one that was left, on new nodes, and tells them apart', async () => {
    for (const label of [MATHS, `${MATHS} (i-maths-3)`]) {
      await switcher().click()
      await button(page, 'Add a group').first().click()
      await enter(page.getByRole('textbox', { name: 'Name of the group' }), MATHS)
      await button(page, 'Create the group').click()

      await switcher(label).waitFor()
      await button(page, 'Invite a room').waitFor()
    }

    await eventually(
      async () => assert.deepEqual(await runningNodes(), ['fisica', 'i-maths-2', 'i-maths-3']),
      SOON
    )
  })

  it('opens a remaining group after the main node has left its own, and rejoins with that node', async () => {
    await node(PUPIL).group.leave()
    await page.goto(node(PUPIL).api)
    await switcher('Física').waitFor()

    await searchFor(page, await invitation(MUM, 'again'))
    await dialog('Join “Family”?').getByText(en.group.leavesOpen).waitFor()
    await button(page, 'Join the group').click()
    await switcher('Family').waitFor()
    assert.equal((await node(PUPIL).status()).group?.name, 'Family')
  })

  it('shows other accounts only the main node', async () => {
    const account = { name: 'guest', password: 'correct horse battery', role: 'user' }
    await post(node(PUPIL), '/users', account)
    await page.evaluate('localStorage.clear()')
    await page.reload()

    await page.locator('summary').click()
    await page.locator('[name=user]').fill(account.name)
    await enter(page.locator('[name=password]'), account.password)

    await page.getByRole('link', { name: 'Group: Family' }).click()
    await page.getByText('Only an administrator of this node').waitFor()
    assert.equal(await switcher().or(button(page, 'Add a group')).count(), 0)
  })
})
