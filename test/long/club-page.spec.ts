/**
 * Tests the web page with a club's three overlapping music libraries, one of them large and one rate-limited.
 */
import assert from 'node:assert/strict'
import { randomBytes } from 'node:crypto'
import { readdir, readFile, rm } from 'node:fs/promises'
import { join } from 'node:path'
import type { Browser, Page } from 'playwright-core'
import { eventually, type ProcessNode, Testnet } from '../../src/testnet/index.ts'
import {
  agree,
  findChromium,
  launchChromium,
  openPage,
  PHONE,
  post,
  saveToDevice,
  searchFor
} from '../support/chromium.ts'
import { button, inspect, SOON } from '../support/group-pages.ts'
import { picture, writeFiles } from '../support/page-samples.ts'
import { taggedMp3 } from '../support/tagged-mp3.ts'
import { finishedDownloads, listRow, pressInMenu, showUploads } from '../support/transfers-page.ts'

const LAPTOP = { width: 1366, height: 768 }
const MARKUP = '<img src=x><i>'
const chromium = await findChromium()

function album(artist: string, name: string, tracks = 10, frames = 5): Record<string, Buffer> {
  return Object.fromEntries(
    Array.from({ length: tracks }, (_, i) => [
      `${artist}/${name}/${i + 1} Song.mp3`,
      taggedMp3({ artist, album: name, title: `Song ${i + 1}` }, frames)
    ])
  )
}

const QUEUED = [
  ['Aurora', 'Greatest Hits'],
  ['Borealis', 'Greatest Hits'],
  ['Cascade', 'Greatest Hits Live']
] as const
const NEW_ALBUM = {
  'Meadowlark/Björk Covers/cover.png': picture(200),
  'Meadowlark/Björk Covers/CD1/1 Dawn.mp3': taggedMp3(
    { artist: 'Meadowlark', album: MARKUP, title: 'Dawn' },
    9_000
  ),
  'Meadowlark/Björk Covers/CD1/2 Broken.mp3': 'noise',
  'Meadowlark/Björk Covers/CD2/1 Dusk.mp3': taggedMp3({ artist: 'Meadowlark', title: 'Dusk' }, 9_000)
}

describe(`the web interface of a node among music-sharing peers${chromium === undefined ? ' [skipped: no chromium in PATH]' : ''}`, function () {
  this.timeout(120_000)
  const resources = new AsyncDisposableStack()
  const faults: string[] = []
  let browser: Browser
  let ana: ProcessNode
  let ben: ProcessNode
  let cleo: ProcessNode
  let page: Page

  before(async function () {
    if (chromium === undefined) this.skip()
    const net = resources.use(await Testnet.start({ nodes: 0, isolation: 'process' }))
    ben = (await net.add([], { name: 'ben' })) as ProcessNode
    ana = (await net.add([0], { name: 'ana' })) as ProcessNode
    cleo = (await net.add([0], { name: 'cleo' })) as ProcessNode
    const large = Array.from({ length: 300 }, (_, i) => album(`Band ${i}`, `Harbour Lights ${i}`))
    const films = Object.fromEntries([1, 2, 3, 4].map(i => [`Films/${i}.bin`, randomBytes(8e6)]))
    for (const [node, albums] of [
      [ana, large],
      [ben, [large[0], album('Band 1', 'Harbour Lights 1', 7)]],
      [
        cleo,
        [
          ...large.slice(0, 20),
          ...QUEUED.map(([artist, name]) => album(artist, name, 3)),
          films,
          { 'Lullaby.mp3': taggedMp3({}, 500) }
        ]
      ]
    ] as const)
      await node.cli(
        'share',
        '--wait',
        '--tags',
        await writeFiles(join(node.folder, 'Music'), Object.assign({}, ...albums))
      )
    await cleo.cli('config', 'set', 'upload-rate', '200KB')
    browser = resources.use(await launchChromium(chromium))
    page = await openPage(browser, ben, faults, { viewport: LAPTOP, bypassCSP: true })
  })
  afterEach(() => assert.deepEqual(faults.splice(0), []))
  after(() => resources.disposeAsync())

  const row = (on: Page, name: string) =>
    on.locator('.lines li').filter({ has: on.getByLabel(`Select ${name}`, { exact: true }) })
  const shows = (on: Page, selector: string, texts: string[]) =>
    eventually(async () => assert.deepEqual(await on.locator(selector).allTextContents(), texts), SOON)
  const time = (on: Page) => on.evaluate<number>("document.querySelector('audio')?.currentTime ?? 0")
  const plays = async (on: Page, title: string) => {
    await shows(on, '.player b', [title])
    const before = await time(on)
    await eventually(async () => (await time(on)) > before, SOON)
  }
  /** Counts the rows that are fully visible above the player. */
  const visibleRows = (on: Page) =>
    on.evaluate<number>(`[...document.querySelectorAll('.lines li')].map(row => row.getBoundingClientRect())
      .filter(({ top, bottom }) => top >= 0 && bottom <= document.querySelector('.player').offsetTop).length`)
  const check = async (view: string) => {
    await inspect(page, `club-${view}`)
    await page.setViewportSize(LAPTOP)
  }
  const saved = (...path: string[]) => readdir(join(ben.folder, 'downloads', ...path))

  it('shows a new album on the Home page, and links a saved search to its matches', async () => {
    await searchFor(page, 'meadowlark')
    await button(page, 'Notify me').click()
    await page.getByText('This page will notify you').waitFor()
    await page.getByRole('link', { name: 'Home', exact: true }).click()
    await writeFiles(join(ana.folder, 'Music'), NEW_ALBUM)
    await page.locator('.covers li', { hasText: 'Björk Covers' }).locator('img').waitFor()
    await check('home')
    await page.getByRole('link', { name: 'Show the matches for “meadowlark”' }).click()
    await row(page, 'Meadowlark').waitFor()
  })

  it('suggests a correction for a misspelled search, and keeps playing the album found while the user switches views', async () => {
    await page.evaluate(`window.keys = {}
      navigator.mediaSession.setActionHandler = function (name, handler) {
        keys[name] = handler
        MediaSession.prototype.setActionHandler.call(this, name, handler)
      }; undefined`)
    await page.evaluate(`window.places = new Set()
      new MutationObserver(() => {
        const link = document.querySelector('.suggestions a')
        if (link) places.add(link.offsetTop)
      }).observe(document.body, { childList: true, subtree: true }); undefined`)
    await searchFor(page, 'meadowlerk')
    await page.getByRole('heading', { name: /meadowlerk/ }).waitFor()
    assert.equal(await page.evaluate('places.size'), 1, 'the suggestion moved under the pointer')
    await page.getByRole('link', { name: 'meadowlark', exact: true }).click()
    await button(page, 'Play Meadowlark').click()
    await plays(page, 'Dawn')
    await page.locator('.player').getByText(`Meadowlark · ${MARKUP}`).waitFor()
    await eventually(() => page.evaluate("document.querySelector('.player img')?.naturalWidth === 320"), SOON)
    await page.getByLabel('Playback position').fill('100')
    for (const name of ['Transfers', 'My shares', 'Map']) {
      await page.getByRole('link', { name: RegExp(`^${name}`) }).click()
      await page.getByLabel('Search, or enter a code').waitFor()
      await plays(page, 'Dawn')
    }
    assert.ok((await time(page)) > 100)
    await page.evaluate('keys.nexttrack()')
    await page.getByText('Skipped 2 Broken.mp3').waitFor()
    await plays(page, 'Dusk')
    assert.equal(await page.evaluate('navigator.mediaSession.metadata.title'), 'Dusk')
    await page.evaluate('keys.previoustrack()')
    await plays(page, 'Dawn')
    await button(page.locator('.toast'), 'Close').click()
  })

  it('fits 12 results on the screen, sorts and expands them, and marks files that exist locally', async () => {
    await searchFor(page, 'harbour lights')
    await button(page, 'Find more').waitFor()
    assert.ok((await visibleRows(page)) >= 12)
    await check('results')
    await searchFor(page, '"harbour lights 1"')
    await row(page, 'Harbour Lights 1').getByLabel('You have some of these files').waitFor()
    await button(page, 'Contents of Harbour Lights 1').click()
    await row(page, '7 Song.mp3').getByText('You have it').waitFor()
    await button(page, 'Download 8 Song.mp3').click()
    await row(page, '8 Song.mp3').getByText('You have it').waitFor()
    await check('expanded')
    await searchFor(page, 'greatest')
    for (let i = 0; i < 2; i++) await button(page, 'Name').click()
    await shows(page, '.in-folder', ['Cascade', 'Borealis', 'Aurora'])
  })

  it('filters a folder, selects with the keyboard, and asks for confirmation before a large download', async () => {
    await page.goto(`${ben.api}/#/browse?at=${ana.peerId}&path=Music`)
    await row(page, 'Band 0').getByText('You have it').waitFor()
    await page.getByLabel('Select Band 1', { exact: true }).focus()
    for (const key of [
      'Space',
      'Shift+ArrowDown',
      'Shift+ArrowDown',
      'Shift+ArrowDown',
      'Shift+ArrowUp',
      'ArrowRight'
    ])
      await page.keyboard.press(key)
    await page.getByText(/^3 selected/).waitFor()
    await row(page, 'Harbour Lights 3').waitFor()
    await check('folder')
    await page.getByLabel('Select Band 1', { exact: true }).press('Control+a')
    await page.getByText(/^301 selected/).waitFor()
    await button(page, 'Download selected').click()
    await page.getByRole('dialog').getByText('3,004 files').waitFor()
    await button(page, 'Cancel').click()
    await button(page, 'Clear').click()
    await page.getByLabel('Filter by name').fill('LÄRK')
    await shows(page, '.lines .name', ['Meadowlark'])
    assert.equal((await ben.downloads()).length, 1)
  })

  it('keeps off-screen rows selected when one row of a selected folder is deselected', async () => {
    await page.goto(`${ben.api}/#/browse?at=${ana.peerId}`)
    await button(page, 'Contents of Music').click()
    await page.getByLabel('Select Music', { exact: true }).click()
    await page.getByLabel('Select Band 0', { exact: true }).click()
    await page.getByText(/^300 selected/).waitFor()
    await button(page, 'Clear').click()
  })

  it("queues three albums, lets the user start one first, and saves each album in its artist's folder", async () => {
    for (const i of [1, 2, 3, 4])
      await post(ben, '/downloads', { target: `${cleo.peerId}/Music/Films/${i}.bin` })
    await searchFor(page, 'greatest hits')
    await page.getByText('9 files found.').waitFor()
    await button(page, 'Name').click()
    await page.locator('.lines input').first().click()
    await page
      .locator('.lines input')
      .last()
      .click({ modifiers: ['Shift'] })
    await button(page, 'Download selected').click()
    await page.getByRole('link', { name: /^Transfers/ }).click()
    await button(page, 'Clear finished').click()
    // The rows move while the queue settles, so a click at a position could miss the button.
    await button(page, 'Start next: Greatest Hits Live').dispatchEvent('click')
    await eventually(async () => {
      // The album is tiny, so it finishes at once if it gets a slot, and is then listed last.
      const all = await ben.downloads()
      const isDone = all.some(({ name, state }) => name.endsWith('Live') && state === 'done')
      assert.ok(isDone || all[0]?.name === 'Greatest Hits Live', JSON.stringify(all.map(({ name }) => name)))
      const order = isDone ? ['Aurora', 'Borealis', 'Cascade'] : ['Cascade', 'Aurora', 'Borealis']
      const details = await page
        .locator('.download', { has: page.getByRole('link', { name: 'cleo' }) })
        .locator('.subject > p')
        .allTextContents()
      assert.deepEqual(
        details.flatMap(text => /^(\w+) · /.exec(text)?.[1] ?? []),
        order
      )
    }, SOON)
    await page.locator('.download').first().locator('.chip.busy').waitFor()
    await check('transfers')
    for (const i of [1, 2, 3, 4]) await pressInMenu(listRow(page, `${i}.bin`), 'Cancel')
    await eventually(async () => {
      assert.equal(await finishedDownloads(page).count(), QUEUED.length)
      assert.equal(await page.locator('.download').count(), QUEUED.length)
    }, SOON)
    for (const [artist, name] of QUEUED) {
      assert.equal((await saved(artist, name)).length, 3)
      for (const [path, bytes] of Object.entries(album(artist, name, 3)))
        assert.deepEqual(await readFile(join(ben.folder, 'downloads', path)), bytes)
    }
    await using uploader = await openPage(browser, cleo, faults)
    await uploader.getByRole('link', { name: /^Transfers/ }).click()
    await showUploads(uploader)
    await uploader.locator('.group-head', { hasText: /^ben.* in total$/ }).waitFor()
    await uploader.getByText('Music/Aurora/Greatest Hits').waitFor()
  })

  it('waits for a track whose only source has gone offline', async () => {
    await searchFor(page, 'lullaby')
    await button(page, 'Play Lullaby.mp3').waitFor()
    await cleo.stop()
    await button(page, 'Play Lullaby.mp3').click()
    await page.getByText('Waiting for cleo…').waitFor()
  })

  it('plays, searches and downloads on a phone with a user account, while a member is offline', async () => {
    await post(ben, '/users', { name: 'ben', password: 'correct horse', role: 'user' })
    await using phone = await browser.newPage({ ...PHONE, locale: 'en-GB', bypassCSP: true })
    phone.on('pageerror', error => faults.push(error.message))
    await phone.goto(ben.api)
    await phone.getByText('I have an account on this node').tap()
    await phone.getByLabel('Name').fill('ben')
    await phone.getByLabel('Password').fill('correct horse')
    await phone.keyboard.press('Enter')
    await button(phone, 'Play Björk Covers').tap()
    await plays(phone, 'Dawn')
    await searchFor(phone, 'harbour lights')
    await button(phone, 'Find more').waitFor()
    assert.ok((await visibleRows(phone)) >= 7)

    await searchFor(phone, 'dusk')
    await button(phone, '1 Dusk.mp3').tap()
    const saving = phone.waitForEvent('download')
    await saveToDevice(phone)
    assert.equal((await saving).suggestedFilename(), '1 Dusk.mp3')
    assert.deepEqual(await readFile(await (await saving).path()), Object.values(NEW_ALBUM).at(-1))
    await button(phone, 'Close').tap()
    await phone.getByRole('link', { name: 'Home', exact: true }).tap()
    await button(phone, 'Download folder Björk Covers').tap()
    await phone.locator('.covers li', { hasText: 'Björk Covers' }).getByText('You have it').waitFor()
    assert.deepEqual(await saved('Meadowlark', 'Björk Covers'), ['CD1', 'CD2', 'cover.png'])
    await phone.getByRole('link', { name: /^Transfers/ }).tap()
    await button(phone, 'Clear finished').tap()
    await eventually(async () => (await ben.downloads()).length === QUEUED.length, SOON)
    await plays(phone, 'Dawn')
  })

  it('opens and follows an unshared download after it has been cleared from the list', async () => {
    await ben.cli('unshare', join(ben.folder, 'downloads'))
    await using fresh = await openPage(browser, ben, faults, { viewport: LAPTOP })
    await searchFor(fresh, 'meadowlark covers')
    await fresh.getByRole('link', { name: 'You have it' }).first().click()
    await row(fresh, 'CD2').waitFor()

    await searchFor(fresh, 'meadowlark covers')
    await fresh.getByRole('link', { name: 'Björk Covers', exact: true }).first().click()
    await button(fresh, 'Keep up to date: Björk Covers').click()
    await agree(fresh)
    await button(fresh, 'Download folder').waitFor({ state: 'detached' })
    await fresh.getByRole('link', { name: 'Kept up to date: Björk Covers' }).click()
    await fresh.getByText('Up to date as of').waitFor()
    assert.ok(!(await saved()).includes('Björk Covers'))

    await ben.cli('downloads', 'clear')
    await listRow(fresh, 'Björk Covers').getByRole('link', { name: 'Björk Covers' }).click()
    await row(fresh, 'CD2').waitFor()
  })

  it("marks a cleared, unshared download in its owner's folder until its files are deleted", async () => {
    const album = 'Harbour Lights 50'
    const { path } = await ben.get({ target: `${ana.peerId}/Music/Band 50/${album}` })
    await ben.cli('unshare', path)
    await ben.cli('downloads', 'clear')
    await using fresh = await openPage(browser, ben, faults, { viewport: LAPTOP })
    const browse = (folder: string) => fresh.goto(`${ben.api}/#/browse?at=${ana.peerId}&path=Music/${folder}`)
    await browse('Band 50')
    await row(fresh, album).getByRole('link', { name: 'You have it' }).waitFor()
    await browse('Band 51')
    await row(fresh, 'Harbour Lights 51').waitFor()
    await rm(path, { recursive: true })
    await browse('Band 50')
    await button(fresh, `Download folder ${album}`).waitFor()
  })

  it('fits 12 results on the screen without overflow in Spanish', async () => {
    await searchFor(page, 'harbour lights')
    await button(page, 'Find more').waitFor()
    await page.locator('.node').click()
    await page.getByLabel('Language').selectOption('es')
    await page.goBack()
    await page.getByLabel('Ordenar por').waitFor()
    assert.ok((await visibleRows(page)) >= 12)
    await page.locator('.lines input').first().click()
    await check('spanish')
  })
})
