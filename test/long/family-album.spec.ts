/**
 * A family fills a shared album using only the web UI. The three nodes have no listen addresses, so they
 * discover each other only through a private DHT on loopback.
 */
import assert from 'node:assert/strict'
import { randomBytes } from 'node:crypto'
import { mkdir, mkdtemp, readdir, readFile, realpath, rm } from 'node:fs/promises'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import type { Page } from 'playwright-core'
import { en, type UiStrings } from '../../src/page/words/en.ts'
import { es } from '../../src/page/words/es.ts'
import { eventually } from '../../src/testnet/index.ts'
import { ifDht, useDht } from '../network/internet-nodes.ts'
import { agree, findChromium, launchChromium, PHONE } from '../support/chromium.ts'
import { button, enter, GroupPages, inspect, invite, SOON } from '../support/group-pages.ts'
import { picture, writeFiles } from '../support/page-samples.ts'
import { startDaemon } from '../support/running-daemon.ts'
import { listRow, openDetails, pressInMenu } from '../support/transfers-page.ts'

const chromium = await findChromium()
const [GROUP, ALBUM] = ['García', 'Holiday']

interface Person {
  name: string
  home: string
  page: Page
  w: UiStrings
}

const press = (page: Page, name: string) => button(page, name).last().press('Enter')
const visit = (page: Page, name: string) => page.getByRole('link', { name }).first().press('Enter')
const see = (page: Page, text: string) => page.getByText(text).first().waitFor()

describe(`the web UI for group folders${chromium === undefined ? ' [skipped: no chromium in PATH]' : ifDht}`, () => {
  const dht = useDht()

  it('lets three users behind separate routers form a group, add photos to a shared album, and remove a member', async function () {
    if (chromium === undefined) return this.skip()
    await using resources = new AsyncDisposableStack()
    const root = await realpath(await mkdtemp(join(tmpdir(), 'p2pnode-family-')))
    resources.defer(() => rm(root, { recursive: true, force: true, maxRetries: 5 }))
    const browser = resources.use(await launchChromium(chromium))
    const faults: string[] = []

    /** Imitates the launcher: starts a node that has no name yet, and opens its web UI. */
    const install = async (name: string, w: UiStrings): Promise<Person> => {
      const home = join(root, name)
      await mkdir(home)
      const flags = { downloads: join(home, 'downloads'), listen: [], rendezvous: [dht.address] }
      const node = resources.use(await startDaemon(home, flags))
      assert.deepEqual(node.ready.addresses, [])
      const locale = w === es ? 'es-ES' : 'en-GB'
      const context = await browser.newContext({ locale, reducedMotion: 'reduce', bypassCSP: true })
      context.setDefaultTimeout(60_000)
      context.on('weberror', error => faults.push(error.error().message))
      const page = await context.newPage()
      // The picker would start in the real home folder.
      await page.route(/v1\/folders\??$/, route =>
        route.continue({
          url: new URL(`?${new URLSearchParams({ path: home })}`, route.request().url()).href
        })
      )
      await page.goto(`${node.ready.api}/#${(await node.client.request('POST /login/codes')).code}`)
      return { name, home, page, w }
    }
    const people = await Promise.all([install('Ana', en), install('Ben', es), install('Cy', en)])
    const [ana, ben, cy] = people
    const checkView = async ({ page, w }: Person, view: string): Promise<void> => {
      assert.doesNotMatch(await page.locator('body').innerText(), /p2pnode (group|share|follows)| --[a-z]/)
      await inspect(page, `${view}-${w === es ? 'es' : 'en'}`)
    }
    const inAlbum = ({ home }: Person, ...parts: string[]): string => join(home, 'downloads', ALBUM, ...parts)
    const waitForFile = (person: Person, path: string, content: Uint8Array | string) =>
      eventually(
        async () =>
          (await readFile(inAlbum(person, path)).catch(() => undefined))?.equals(Buffer.from(content)) ===
          true,
        { within: 60_000, what: `${path} at ${person.name}` }
      )

    // First run
    for (const person of people) {
      const { name, page, w } = person
      await page.getByLabel(w.welcome.name).waitFor()
      if (person !== cy) await checkView(person, 'name')
      await page.keyboard.type(`${name}\n`)
      await page.getByLabel(w.welcome.name).waitFor({ state: 'detached' })
      if (person !== cy) await checkView(person, 'alone')
    }

    // The group, and its backup
    await visit(ana.page, en.group.start)
    await ana.page.getByLabel(en.internet.option).check()
    await enter(ana.page.getByLabel(en.group.name), GROUP)
    await press(ana.page, en.group.createNow)
    await press(ana.page, en.group.backup)
    await press(ana.page, en.folders.placeHere('Ana'))
    await see(ana.page, 'Saved as')
    assert.equal((await readdir(ana.home)).filter(name => /^García-.*\.key$/.test(name)).length, 1)

    // Invitations. Ben's first link gets lost.
    const takeLink = async (): Promise<string> => {
      const link = await ana.page.getByRole('dialog').getByRole('textbox').inputValue()
      await ana.page.locator('dialog.invitation .acts .link').click()
      return link
    }
    await invite(ana.page, 'Ben')
    const lost = await takeLink()
    for (const { name, page, w } of [ben, cy]) {
      await invite(ana.page, name)
      if (name === 'Ben') await press(ana.page, en.newLink)
      const link = await takeLink()
      assert.notEqual(link, lost)
      await enter(page.getByRole('searchbox'), link)
      await press(page, w.group.joinNow)
      // A node keeps retrying if its first attempt reaches no peer.
      await page
        .getByText(w.group.joined(GROUP))
        .or(page.getByText(w.group.notReached(GROUP)))
        .waitFor()
      await page.locator('.sidebar .company').getByText('Ana').waitFor()
    }
    await checkView(ana, 'group')
    await visit(ben.page, es.group.named(GROUP))
    await checkView(ben, 'group')

    // The album. Cy's subfolder already has a file.
    const seeInAlbum = (page: Page, text: string) =>
      eventually(
        async () => {
          await openDetails(listRow(page, ALBUM))
          return await page.getByText(text).first().isVisible()
        },
        { within: 60_000, what: text }
      )
    await visit(ana.page, en.home.title)
    await checkView(ana, 'empty')
    await press(ana.page, en.folders.create)
    await checkView(ana, 'create')
    await enter(ana.page.getByLabel(en.folders.name), ALBUM)
    await seeInAlbum(ana.page, en.folders.nobody)
    for (const person of [ben, cy]) {
      const { page, w } = person
      await visit(page, w.home.title)
      await press(page, `${w.folders.join}: ${ALBUM}`)
      await page.getByRole('dialog').getByText(w.folders.forGroup(GROUP)).waitFor()
      await checkView(person, 'join')
      await press(page, w.folders.joinNow)
      await seeInAlbum(page, w.folders.states.empty)
    }
    await writeFiles(inAlbum(cy, 'Cy'), { 'list.txt': 'towels' })
    await pressInMenu(listRow(cy.page, ALBUM), en.folders.leave)
    await press(cy.page, en.folders.leaveNow)
    await seeInAlbum(ana.page, en.folders.states.left)
    await press(cy.page, `${en.folders.join}: ${ALBUM}`)
    await press(cy.page, en.folders.joinNow)
    await cy.page.getByLabel(en.folders.shareExisting).press('Space')
    await checkView(cy, 'existing')
    await press(cy.page, en.folders.joinNow)
    await waitForFile(ana, 'Cy/list.txt', 'towels')

    // Ben adds photos from his phone, and one from his computer.
    const photos = ['beach.png', 'pier.png', 'dunes.png', 'boat.png'].map((name, i) => ({
      name,
      mimeType: 'image/png',
      buffer: Buffer.from(picture(i + 1, 64, 48))
    }))
    await press(ben.page, `${es.moreActions}: ${ALBUM}`)
    await press(ben.page, `${es.folders.fromPhone}: ${ALBUM}`)
    const phone = await browser.newPage({ ...PHONE, locale: 'es-ES' })
    const url = await ben.page.locator('dialog .code').innerText()
    assert.equal(new URL(url).hostname, '127.0.0.1')
    await phone.goto(url)
    await phone.locator('input[type=file]').first().setInputFiles(photos.slice(0, 3))
    await see(ben.page, es.receive.received(3))
    await checkView(ben, 'add')
    await press(ben.page, es.receive.stop)
    const choosing = ben.page.waitForEvent('filechooser')
    await press(ben.page, `${es.folders.addFiles}: ${ALBUM}`)
    await (await choosing).setFiles(photos.slice(3))
    for (const person of people)
      for (const { name, buffer } of photos) await waitForFile(person, `Ben/${name}`, buffer)

    // Ana and Ben edit Cy's list while Cy changes it, and save files outside their own subfolders.
    for (const person of [ana, ben]) {
      await waitForFile(person, 'Cy/list.txt', 'towels')
      await writeFiles(inAlbum(person), { 'Cy/list.txt': 'towels, hats', 'map.txt': person.name })
    }
    await writeFiles(inAlbum(cy, 'Cy'), { 'list.txt': 'towels, sun cream' })
    for (const [person, keep] of [
      [ana, 'mine'],
      [ben, 'theirs']
    ] as const) {
      const { page, w } = person
      const choice = button(page, `${w.follow.keep[keep]}: list.txt`)
      await choice.waitFor()
      await see(page, w.folders.strays(1))
      await checkView(person, 'problems')
      await choice.press('Enter')
      await choice.waitFor({ state: 'detached' })
      await waitForFile(person, 'Cy/list.txt', keep === 'mine' ? 'towels, hats' : 'towels, sun cream')
      await press(page, `${w.folders.move}: ${ALBUM}`)
      await waitForFile(cy, `${person.name}/map.txt`, person.name)
    }
    assert.equal(await ana.page.getByText(en.follow.following).count(), 0)

    // Ana removes Cy. The files stay.
    await visit(ana.page, en.group.named(GROUP))
    await pressInMenu(listRow(ana.page, 'Cy'), en.removeShort)
    await press(ana.page, en.group.removeNow)
    await ana.page.getByRole('dialog').waitFor({ state: 'detached' })
    await ana.page.keyboard.press('/')
    await ana.page.locator('[type=search]:focus').waitFor()
    await visit(ana.page, en.home.title)
    for (const person of [ana, ben]) {
      await seeInAlbum(person.page, person.w.folders.states.removed)
      await checkView(person, 'home')
    }
    await waitForFile(ben, 'Cy/list.txt', 'towels, sun cream')
    await cy.page.getByRole('link', { name: en.remedies.group }).waitFor()
    await checkView(cy, 'removed')

    await visit(ben.page, ALBUM)
    for (const { name } of photos) await ben.page.getByRole('button', { name }).first().waitFor()
    assert.deepEqual(faults, [])
  })

  it("lets a pupil submit a file to a teacher's inbox, after sharing the pupil's subfolder again and renewing an expired upload link", async function () {
    if (chromium === undefined) return this.skip()
    await using resources = new AsyncDisposableStack()
    const pages = await GroupPages.start(chromium, resources)
    const [teacher, pupil] = [pages.net.node(0), pages.net.node(1)]
    await teacher.group.create('3B')
    await pupil.group.join((await teacher.group.invite('Ben')).link)
    const [ana, ben] = await Promise.all([pages.open(0, { locale: 'es-ES', bypassCSP: true }), pages.open(1)])
    await press(ana, es.folders.create)
    await ana.getByRole('radio', { name: es.folders.inbox }).check()
    await inspect(ana, 'create-es')
    await enter(ana.getByLabel(es.folders.name), 'Essays')
    await see(ana, es.folders.forYou)
    await visit(ana, es.transfers)

    await press(ben, `${en.folders.join}: Essays`)
    await ben.getByRole('dialog').getByText(en.folders.forCreator('node0')).waitFor()
    await press(ben, en.folders.joinNow)
    await button(ben, `${en.folders.addFiles}: Essays`).waitFor()
    const { id, path } = (await pupil.shares())[0]!
    await pupil.unshare(id)
    await press(ben, `${en.folders.shareAgain}: Essays`)
    await press(ben, en.folders.joinNow)
    await button(ben, `${en.folders.addFiles}: Essays`).waitFor()

    // Make the upload address expire immediately.
    await ben.route(
      '**/receives',
      route => route.continue({ postData: { ...route.request().postDataJSON(), expiresInMs: 1 } }),
      { times: 1 }
    )
    await press(ben, `${en.moreActions}: Essays`)
    await press(ben, `${en.folders.fromPhone}: Essays`)
    await see(ben, en.receive.expired)
    await press(ben, en.newLink)
    await see(ben, en.receive.scan)
    await press(ben, en.receive.stop)

    await writeFiles(path, { 'essay.bin': randomBytes(300_000) })
    await see(ana, 'de node1')
    // Zero traffic is drawn at y = 136, so a y below 100 shows traffic.
    await eventually(
      async () => /[ L]\d+\.\d \d\d?\.\d/.test((await ana.locator('.graph .in').getAttribute('d')) ?? ''),
      SOON
    )
    assert.equal(await ana.locator('.transfers .follow').count(), 0)

    await writeFiles(pages.path(1, 'Notes'), { 'a.txt': 'a' })
    await pupil.share(pages.path(1, 'Notes'))
    await visit(ben, en.myShares)
    assert.equal(await ben.getByLabel(`${en.seenBy}: Notes`).innerText(), 'Everyone in 3B')

    await ben.goto(ben.url().replace(/shares$/, 'settings'))
    await ben.setViewportSize({ width: 390, height: 500 })
    await see(ben, en.manage.hints.checks)
    await button(ben, en.moreActions).click()
    await button(ben, en.manage.stop).click()
    await agree(ben)
    assert.ok(((await ben.getByText(en.stopped).boundingBox())?.y ?? -1) >= 0, 'the notice is in view')
    pages.assertClean()
  })
})
