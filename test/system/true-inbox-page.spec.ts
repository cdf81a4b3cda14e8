/**
 * An inbox keeps its times and counts, whatever its creator does and whoever leaves.
 */
import assert from 'node:assert/strict'
import { existsSync } from 'node:fs'
import { readFile, rename } from 'node:fs/promises'
import type { Locator, Page } from 'playwright-core'
import { en } from '../../src/page/words/en.ts'
import { eventually, type ProcessNode } from '../../src/testnet/index.ts'
import { findChromium, PHONE, searchFor } from '../support/chromium.ts'
import { button, enter, GroupPages, inspect, SOON } from '../support/group-pages.ts'
import { writeFiles } from '../support/page-samples.ts'

const chromium = await findChromium()
const [TEACHER, BEN, CLEO, OTHER_BEN, RECOVERED, LOCATED] = [0, 1, 2, 3, 4, 5]

describe(`the times and counts of an inbox${chromium === undefined ? ' [skipped: no chromium in PATH]' : ''}`, function () {
  this.timeout(180_000)
  const resources = new AsyncDisposableStack()
  let pages: GroupPages
  let page: Page
  let id: string
  let handedInAt: number | null | undefined

  const node = (index: number): ProcessNode => pages.net.node(index) as ProcessNode
  const row = (name: string): Locator =>
    page.locator('main .row').filter({ has: page.getByRole('heading', { name }) })
  const received = async (teacher: number) =>
    (await node(teacher).groupFolders.list())[0]?.members.find(({ peerId }) => peerId === node(BEN).peerId)
      ?.received
  const lastArrival = async (teacher: number): Promise<number> =>
    JSON.parse(await readFile(`${node(teacher).data}/arrivals.json`, 'utf8')).at(0).at
  const openInbox = (teacher: number) => page.goto(`${node(teacher).api}/#/browse?at=group-folder:${id}`)
  const handIn = async (name: string, content: string): Promise<void> => {
    await writeFiles(pages.path(BEN, 'downloads/Homework/ben'), { [name]: content })
    const copy = pages.path(TEACHER, 'downloads/Homework/ben', name)
    await eventually(async () => (await readFile(copy, 'utf8')) === content, SOON)
    await eventually(async () => (await received(TEACHER))?.lastAt !== (handedInAt ?? null), SOON)
    handedInAt = (await received(TEACHER))?.lastAt
  }

  before(async function () {
    if (chromium === undefined) return this.skip()
    const names = ['rivera', 'ben', 'cleo', 'ben']
    pages = await GroupPages.start(
      chromium,
      resources,
      names.map(name => ({ name, dial: true }))
    )
    await node(TEACHER).group.create('Class')
    for (const i of [BEN, CLEO])
      await node(i).group.join((await node(TEACHER).group.invite(`seat ${i}`)).link)

    ;({ id } = await node(TEACHER).groupFolders.create('Homework', { inbox: true }))
    for (const i of [BEN, CLEO]) await eventually(() => node(i).groupFolders.join(id), SOON)
    page = await pages.open(TEACHER, { bypassCSP: true })
  })
  afterEach(() => pages.assertClean())
  after(() => resources.disposeAsync())

  it('counts a corrected file once on Home, and saves its earlier version without a preview', async () => {
    await handIn('code.zip', 'PK\x03\x04\0first')
    await handIn('code.zip', 'PK\x03\x04\0second')
    await page.getByText(/(1 file|New files) from ben ·/).waitFor()

    await openInbox(TEACHER)
    await row('ben').getByText('1 earlier version').click()
    await button(row('ben'), 'code.zip').click()
    const saving = page.waitForEvent('download')
    await button(page, en.browse.save).click()

    assert.equal(await readFile(await (await saving).path(), 'utf8'), 'PK\x03\x04\0first')
    await inspect(page, 'inbox-version')
    await page.keyboard.press('Escape')
  })

  it('keeps the time when the creator renames a file, which is then fetched again', async () => {
    const path = pages.path(TEACHER, 'downloads/Homework/ben/code.zip')
    await rename(path, `${path}.marked`)

    await eventually(() => existsSync(path), SOON)
    await eventually(async () => (await lastArrival(TEACHER)) > handedInAt!, SOON)
    assert.equal((await received(TEACHER))?.lastAt, handedInAt)
  })

  it('still counts a member whose subfolder the creator has moved, and shows the time on a phone', async () => {
    const path = pages.path(TEACHER, 'downloads/Homework/ben')
    await rename(path, `${path} marked`)
    await page.reload()

    await row('ben').getByText(en.inbox.subfolderMoved(path)).waitFor()
    await page.getByText('1 of 2 has handed in').waitFor()
    await inspect(page, 'inbox-moved')
    await rename(`${path} marked`, path)

    await using phone = await pages.open(TEACHER, PHONE)
    await phone.goto(page.url())
    await phone
      .locator('main .row')
      .getByText(/\d\d:\d\d · code\.zip/)
      .waitFor()
  })

  it('stops counting and listing a member who has left the group', async () => {
    await page.getByText('1 of 2 has handed in').waitFor()
    await node(CLEO).group.leave()

    await page.getByText('1 of 1 has handed in').waitFor()
    await page.getByText('cleo').waitFor({ state: 'detached' })
  })

  it('names the invitations of two members with one name', async () => {
    await node(OTHER_BEN).group.join((await node(TEACHER).group.invite('back row')).link)

    for (const label of ['seat 1', 'back row']) await page.getByText(`Invited as ${label}`).waitFor()
    await inspect(page, 'inbox-namesakes')
  })

  it('tells a removed member so in the switcher, and says why an invitation fails', async () => {
    await node(OTHER_BEN).cli('group', 'create', '--group', 'club', 'Club')
    await node(TEACHER).group.remove('back row')
    await using removed = await pages.open(OTHER_BEN, { bypassCSP: true })
    await removed.locator('.sidebar .net').first().click()
    await removed.locator('.switcher').getByText(en.groups.removedYou).waitFor()
    await inspect(removed, 'switcher-removed')

    const { link } = await node(TEACHER).group.invite('revoked')
    await node(TEACHER).group.remove('revoked')
    await using joining = await pages.open(CLEO)
    await searchFor(joining, link.slice(0, -40))
    await joining.getByText(en.causeOf('invalid-invitation')!).waitFor()

    await enter(joining.getByLabel(en.group.link, { exact: true }), link)
    await joining.getByRole('dialog').locator('button.main').click()
    await joining.getByText(en.causeOf('invitation-revoked')!).waitFor()
    await assert.rejects(node(CLEO).group.join(link), { reason: 'invitation-revoked' })
  })

  it('says what a recovery cannot bring back, and keeps the time', async () => {
    await node(TEACHER).group.backup(pages.path(TEACHER, 'backup.key'))
    await node(TEACHER).stop()
    await rename(pages.path(TEACHER, 'downloads/Homework'), pages.path(TEACHER, 'stick'))
    await (await pages.net.add([], { dial: true })).group.restore(pages.path(TEACHER, 'backup.key'))
    await eventually(() => node(RECOVERED).connect(node(BEN).address), SOON)
    page = await pages.open(RECOVERED, { bypassCSP: true })
    await openInbox(RECOVERED)

    await page.locator('.inbox').getByText(en.moved.notRecovered).waitFor()
    await inspect(page, 'inbox-missing')
    await button(page.locator('.inbox'), `${en.moved.getBack}: Homework`).click()

    await eventually(async () => (await lastArrival(RECOVERED)) > handedInAt!, { within: 60_000 })
    assert.deepEqual(
      (await received(RECOVERED))?.files.map(({ path }) => path),
      ['code.zip']
    )
    assert.equal((await received(RECOVERED))?.lastAt, handedInAt)
  })

  it('shows no banner about a missing folder once a restored inbox is located @long', async () => {
    const path = (await node(RECOVERED).groupFolders.list())[0]!.path!
    await node(RECOVERED).stop()
    await rename(path, `${path} recovered`)
    await (await pages.net.add([], { dial: true })).group.restore(pages.path(TEACHER, 'backup.key'))
    await eventually(() => node(LOCATED).connect(node(BEN).address), SOON)
    page = await pages.open(LOCATED)
    await button(page, 'Locate it: Homework').waitFor()

    await node(LOCATED).groupFolders.join(id, { output: pages.path(TEACHER, 'stick') })

    await button(page, 'Locate it: Homework').waitFor({ state: 'detached' })
    await page
      .locator('.notices')
      .getByText(/missing/i)
      .waitFor({ state: 'detached' })
    assert.equal((await received(LOCATED))?.lastAt, handedInAt)
  })
})
