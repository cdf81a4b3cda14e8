/**
 * Tests groups and followed folders in the web UI: refusals, conflicts, roles, hostile names and
 * accessibility (axe). Set `P2PNODE_SCREENSHOTS` to a folder to save a screenshot of each view.
 */
import assert from 'node:assert/strict'
import { mkdir, readFile, rename, rm, symlink } from 'node:fs/promises'
import { join } from 'node:path'
import type { Page } from 'playwright-core'
import { openClient } from '../../src/client/client.ts'
import { en } from '../../src/page/words/en.ts'
import { es } from '../../src/page/words/es.ts'
import { eventually } from '../../src/testnet/index.ts'
import { agree, findChromium } from '../support/chromium.ts'
import { button, enter, GroupPages, inspect, invite, SOON } from '../support/group-pages.ts'
import { writeFiles } from '../support/page-samples.ts'
import { finishedDownloads, listRow, openDetails, pressInMenu } from '../support/transfers-page.ts'

const GROUP = '<img src=x onerror=alert(1)> García family and friends'
const LABEL = '<i>Ben/..'
const FOLDER = 'Photos &amp; more'
const chromium = await findChromium()

describe(`the web UI for groups and followed folders${chromium === undefined ? ' [skipped: no chromium in PATH]' : ''}`, () => {
  it('closes the "Who may see" dialog of a drag-and-drop upload, without sharing the file, when the node leaves its group', async function () {
    if (chromium === undefined) return this.skip()
    await using resources = new AsyncDisposableStack()
    const pages = await GroupPages.start(chromium, resources)
    await pages.net.node(0).group.create('family')
    const page = await pages.open(0)
    await page.getByRole('link', { name: 'family' }).waitFor()
    const dataTransfer = await page.evaluateHandle(`(() => {
      const dropped = new DataTransfer()
      dropped.items.add(new File(['secret'], 'diary.txt'))
      return dropped
    })()`)
    await page.locator('main').dispatchEvent('drop', { dataTransfer })
    const question = page.getByRole('heading', { name: en.ask.title('diary.txt') })
    await question.waitFor()
    await pages.net.node(0).group.leave()
    await question.waitFor({ state: 'detached' })
    assert.deepEqual(await pages.net.node(0).shares(), [])
  })

  it('requires an extra confirmation to remove a member that stores the only replica of a folder, and then warns about that folder', async function () {
    if (chromium === undefined) return this.skip()
    await using resources = new AsyncDisposableStack()
    const pages = await GroupPages.start(chromium, resources)
    const founder = pages.net.node(0)
    await founder.group.create('family')
    await pages.net.node(1).group.join((await founder.group.invite('ben')).link)
    await founder.group.invite('cy')
    const path = pages.path(0, 'Notes')
    await writeFiles(path, { 'thesis.txt': 'three years' })
    await eventually(async () => (await founder.put({ path, replicas: 1 })).state === 'safe', SOON)
    await founder.unshare(path)
    const page = await pages.open(0)
    await page.getByRole('link', { name: 'family' }).first().click()
    await pressInMenu(listRow(page, 'node1'), en.removeShort)
    await button(page, en.group.removeNow).click()
    await page.getByLabel(en.group.force).check()
    await button(page, en.group.removeNow).click()
    for (const text of [en.group.lastCopyStranded('Notes'), en.group.unconfirmed])
      await page.getByText(text).waitFor()
    pages.assertClean()
  })

  it('restores content from its last replica before the member that stores the replica is removed', async function () {
    if (chromium === undefined) return this.skip()
    await using resources = new AsyncDisposableStack()
    const pages = await GroupPages.start(chromium, resources)
    const founder = pages.net.node(0)
    await founder.group.create('family')
    await pages.net.node(1).group.join((await founder.group.invite('ben')).link)
    const path = await writeFiles(pages.path(0, 'Notes'), { 'thesis.txt': 'three years' })
    await eventually(async () => (await founder.put({ path, replicas: 1 })).state === 'safe', SOON)
    await founder.unshare(path)
    await rm(path, { recursive: true })
    const page = await pages.open(0)
    await page.getByRole('link', { name: 'family' }).first().click()
    await pressInMenu(listRow(page, 'node1'), en.removeShort)
    await button(page, en.group.removeNow).click()
    await button(page, en.group.restore).click()
    await page.getByText(en.group.restored('').slice(0, -1)).waitFor()
    assert.doesNotMatch(await page.getByRole('dialog').innerText(), /p2pnode replicas|--force/)
    assert.equal(await readFile(pages.path(0, 'downloads/restored/Notes/thesis.txt'), 'utf8'), 'three years')
    await button(page, en.group.removeNow).click()
    await page.getByText(en.group.removed, { exact: true }).waitFor()
    pages.assertClean()
  })

  for (const [locale, w] of [
    ['en-GB', en],
    ['es-ES', es]
  ] as const)
    it(`works by keyboard in ${locale}, from a refused join to a member's removal`, async function () {
      if (chromium === undefined) return this.skip()
      await using resources = new AsyncDisposableStack()
      const pages = await GroupPages.start(chromium, resources)
      const [founder, member] = [pages.net.node(0), pages.net.node(1)]
      const checkView = (page: Page, view: string) => inspect(page, `${view}-${locale}`)
      const press = (page: Page, name: string) => button(page, name).last().press('Enter')
      const visit = (page: Page, name: string) => page.getByRole('link', { name }).first().press('Enter')
      const photos = pages.path(0, FOLDER)
      const old = Object.fromEntries(Array.from({ length: 30 }, (_, i) => [`old/${i}.txt`, `${i}`]))
      await writeFiles(photos, { 'lake.txt': 'cold', ...old })
      await founder.share(photos)
      await writeFiles(pages.path(0, 'Notes'), { 'thesis.txt': 'three years' })
      await member.connect(founder.address)
      await founder.put({ path: pages.path(0, 'Notes'), replicas: 1 })
      // The page's content security policy would block injected scripts such as axe.
      const options = { locale, bypassCSP: true }
      const [ana, ben] = await Promise.all([pages.open(0, options), pages.open(1, options)])

      await visit(ana, w.group.open)
      await ana.getByLabel(w.group.name).waitFor()
      await checkView(ana, 'open')
      await enter(ana.getByLabel(w.group.name), GROUP)
      await press(ana, w.group.createNow)
      await invite(ana, LABEL, w)
      const link = await ana.getByRole('dialog').getByRole('textbox').inputValue()
      await checkView(ana, 'invitation')
      await ana.locator('dialog.invitation .acts .link').click()

      await press(ben, w.invite)
      await enter(ben.getByLabel(w.joinHelp), link.slice(0, 80))
      await ben.getByText(w.causeOf('invalid-invitation') ?? w.errors['bad-input']).waitFor()
      await enter(ben.getByLabel(w.group.link), `p2pnode group join ${link}`)
      await ben.getByText(w.group.strandedHeld('Notes')).waitFor()
      await press(ben, w.group.joinNow)
      assert.equal(await ben.locator('dialog :invalid[type=checkbox]:focus').count(), 1)
      await checkView(ben, 'join')
      await ben.getByLabel(w.group.force).press('Space')
      await press(ben, w.group.joinNow)
      await ben.getByText(w.group.joined(GROUP)).waitFor()
      await listRow(ana, 'node1').getByText(w.group.invitedAs(LABEL)).waitFor()
      await checkView(ana, 'members')

      await eventually(async () => (await member.search('lake')).hits.length > 0, SOON)
      await visit(ben, w.home.title)
      await enter(ben.getByRole('searchbox'), (await founder.link(pages.path(0, 'Notes'))).link)
      await pressInMenu(listRow(ben, 'Notes').and(finishedDownloads(ben)), w.follow.follow)
      assert.equal(await agree(ben), w.follow.existingSure('Notes'))
      await ben.locator('.follow', { hasText: 'Notes' }).waitFor()
      await visit(ben, w.home.title)
      await enter(ben.getByRole('searchbox'), 'photos')
      await ben.getByLabel(w.browse.select(FOLDER)).press('Space')
      await checkView(ben, 'hits')
      await button(ben, `${w.follow.follow}: ${FOLDER}`).press('Enter')
      await visit(ben, w.transfers)
      const followed = listRow(ben, FOLDER).and(ben.locator('.follow'))
      const downloaded = listRow(ben, FOLDER).and(ben.locator('.download'))
      await followed.getByRole('link', { name: FOLDER }).waitFor()
      const copy = (await member.follows()).find(({ name }) => name === FOLDER)!.path
      await writeFiles(copy, { 'lake.txt': 'my edit' })
      await mkdir(pages.path(1, 'outside'))
      await symlink(pages.path(1, 'outside'), join(copy, 'linked'))
      await writeFiles(photos, { 'lake.txt': 'warm', 'linked/x': 'x' })
      await press(ben, `${w.queue.resolve}: ${FOLDER}`)
      await ben.getByText(w.follow.conflict('lake.txt', 'lake (2).txt')).waitFor()
      await ben.getByText(w.follow.skipped('linked/x')).waitFor()
      await rename(join(photos, 'old'), pages.path(0, 'old'))
      await button(ben, `${w.follow.confirm}: ${FOLDER}`).waitFor()
      assert.equal(await ben.getByText('--yes').count(), 0)
      await checkView(ben, 'follows')
      await press(ben, `${w.follow.confirm}: ${FOLDER}`)
      await press(ben, w.follow.confirmNow)
      await eventually(
        async () => (await member.follows()).every(({ state }) => state === 'up-to-date'),
        SOON
      )
      await downloaded.waitFor({ state: 'detached' })

      const client = await openClient(pages.path(1, 'data'), AbortSignal.timeout(SOON.within))
      await client.request('POST /users', { body: { name: 'guest', password: 'blue danube', role: 'user' } })
      const guest = await pages.open(1, options)
      await guest.getByRole('searchbox').waitFor()
      await guest.evaluate('localStorage.clear()')
      await guest.reload()
      await guest.getByText(w.account).click()
      await guest.locator('form input').first().fill('guest')
      await enter(guest.locator('[type=password]'), 'blue danube')
      await visit(guest, w.group.named(GROUP))
      await guest.getByText(w.group.adminOnly).waitFor()
      await visit(guest, 'node0')
      await visit(guest, FOLDER)
      await button(guest, w.getFolder).waitFor()
      assert.equal(await button(guest, `${w.follow.follow}: ${FOLDER}`).count(), 0)
      await guest.close()

      await pressInMenu(listRow(ana, 'node1'), `${w.removeShort}: ${LABEL}`)
      await press(ana, w.group.removeNow)
      await ana.getByText(w.group.removed, { exact: true }).waitFor()
      await openDetails(followed)
      await followed.getByText(w.follow.obstacles['author-unreachable']).waitFor()
      await pressInMenu(followed, w.follow.stop)
      await press(ben, w.follow.stop)
      await downloaded.waitFor()
      await visit(ben, w.group.removedFrom(GROUP))
      await ben.getByText(w.group.removedHelp).waitFor()
      await checkView(ben, 'removed')
      await press(ben, w.group.leave)
      await press(ben, w.group.leaveNow)
      await ben.getByLabel(w.group.force).press('Space')
      await checkView(ben, 'leave')
      await press(ben, w.group.leaveNow)
      await ben.getByText(w.group.left).waitFor()

      const second = await founder.group.invite('again')
      await founder.stop()
      await enter(ben.getByLabel(w.group.link), second.link)
      await press(ben, w.group.joinNow)
      await ben.getByText(w.group.notReached(GROUP)).waitFor()
      pages.assertClean()
    })
})
