/**
 * A class on the page: folders that are nearly equal, and shares that are not music.
 */
import assert from 'node:assert/strict'
import { readdir, readFile, utimes } from 'node:fs/promises'
import type { Locator, Page } from 'playwright-core'
import { eventually, type ProcessNode } from '../../src/testnet/index.ts'
import { findChromium, LAPTOP, PHONE, post, searchFor } from '../support/chromium.ts'
import { button, GroupPages, inspect, SOON } from '../support/group-pages.ts'
import { picture, writeFiles } from '../support/page-samples.ts'

const chromium = await findChromium()
const [RIVERA, ANA, BEN, CLEO] = [0, 1, 2, 3]

type Files = Record<string, string | Buffer>

const lab = (n: number): Files => ({
  [`CS101/Lab ${n}/starter.py`]: 'starter',
  [`CS101/Lab ${n}/data.csv`]: 'data',
  [`CS101/Lab ${n}/sheet.md`]: `sheet ${n}`
})
const game = (author: string): Files => ({
  'game/beep.wav': 'beep',
  'game/main.py': `main by ${author}`,
  'game/src/level.py': `level by ${author}`
})
const SHARES: Record<string, Files> = {
  rivera: {
    ...lab(1),
    ...lab(2),
    ...lab(3),
    'CS101/Midterm/exam.md': 'Monday',
    'CS101/Midterm/rules.md': 'rules',
    'CS101/Midterm/topics.md': 'topics'
  },
  ana: { ...game('ana'), 'Larks/Meadow/1.mp3': 'song', 'Trip/1.png': picture(100) },
  ben: { ...game('ben'), 'game/assets/img/hero.png': picture(50) },
  cleo: game('cleo')
}

describe(`the web interface in a class${chromium === undefined ? ' [skipped: no chromium in PATH]' : ''}`, function () {
  this.timeout(120_000)
  const resources = new AsyncDisposableStack()
  let pages: GroupPages
  let page: Page

  const node = (index: number): ProcessNode => pages.net.node(index) as ProcessNode
  const rows = (name: string): Locator =>
    page.locator('.lines li').filter({ has: page.getByLabel(`Select ${name}`, { exact: true }) })
  const shows = (locator: Locator, texts: string[]): Promise<unknown> =>
    eventually(async () => assert.deepEqual((await locator.allTextContents()).sort(), texts), SOON)
  const search = async (text: string): Promise<void> => {
    await page.getByRole('link', { name: 'Home', exact: true }).click()
    await page.locator('.news').waitFor()
    await searchFor(page, text)
    await page.getByText(/files? found\./).waitFor()
  }
  const expectSaved = (name: string, contents: string[]): Promise<unknown> =>
    eventually(async () => {
      const paths = await readdir(pages.path(CLEO, 'downloads'), { recursive: true })
      const saved = paths
        .filter(path => path.endsWith(name))
        .map(path => readFile(pages.path(CLEO, 'downloads', path), 'utf8'))
      assert.deepEqual((await Promise.all(saved)).sort(), contents)
    }, SOON)

  before(async function () {
    if (chromium === undefined) return this.skip()
    pages = await GroupPages.start(
      chromium,
      resources,
      Object.keys(SHARES).map(name => ({ name, dial: true }))
    )
    await node(RIVERA).group.create('class')
    for (const [i, [name, files]] of Object.entries(SHARES).entries()) {
      if (i !== RIVERA) await node(i).group.join((await node(RIVERA).group.invite(name)).link)
      for (let other = 0; other < i; other++)
        await eventually(() => node(i).connect(node(other).address), SOON)
      await node(i).cli('share', '--wait', await writeFiles(pages.path(i, 'Work'), files))
    }
    await post(node(RIVERA), '/group/folders', { name: 'Homework', inbox: true })
    page = await pages.open(CLEO, { bypassCSP: true })
  })
  afterEach(() => pages.assertClean())
  after(() => resources.disposeAsync())

  it("names the group in the page's title", async () => {
    await eventually(async () => assert.equal(await page.title(), 'class – p2pnode'), SOON)
  })

  it("shows the group's folders first on Home, then a line for each share and tiles for albums and photos", async () => {
    await shows(page.locator('.new-lines h3'), ['CS101', 'game', 'game'])
    await shows(page.locator('.covers .name'), ['Meadow', 'Trip'])

    for (const { viewport } of [PHONE, LAPTOP]) {
      await page.setViewportSize(viewport)
      const box = await page.locator('main').getByText('Homework').first().boundingBox()
      assert.ok(box !== null && box.y < viewport.height / 2)
    }
    await inspect(page, 'class-home')
  })

  it('offers to play only folders that have audio', async () => {
    await page.goto(`${node(CLEO).api}/#/browse?at=${node(RIVERA).peerId}&path=Work/CS101`)
    await rows('Lab 1').waitFor()
    assert.equal(await page.getByRole('button', { name: /^Play/ }).count(), 0)

    await page.goto(`${node(CLEO).api}/#/browse?at=${node(ANA).peerId}&path=Work/Larks`)
    await button(page, 'Play Meadow').waitFor()
    await button(page, 'Play all').waitFor()
  })

  it('lists and downloads all three labs, although they have the same starter files', async () => {
    await search('lab')
    await shows(page.locator('.line.folder:not(.heading) .name'), ['Lab 1', 'Lab 2', 'Lab 3'])

    await page.getByLabel('Select all').click()
    await button(page, 'Download selected').click()
    await expectSaved('sheet.md', ['sheet 1', 'sheet 2', 'sheet 3'])
    await expectSaved('starter.py', ['starter', 'starter', 'starter'])
  })

  it("lists a corrected handout and a student's copy as one row, and downloads the correction", async () => {
    await node(ANA).get({ target: `${node(RIVERA).peerId}/Work/CS101/Midterm` })
    const later = new Date(Date.now() + 120_000)
    await writeFiles(pages.path(RIVERA, 'Work'), { 'CS101/Midterm/exam.md': 'Friday' })
    await utimes(pages.path(RIVERA, 'Work/CS101/Midterm/exam.md'), later, later)
    await node(RIVERA).cli('scan')
    await eventually(async () => (await node(CLEO).search({ text: 'exam' })).hits.length === 2, SOON)

    await search('midterm')
    const first = rows('Midterm').first()
    for (const { viewport } of [PHONE, LAPTOP]) {
      await page.setViewportSize(viewport)
      for (const text of ['rivera', 'CS101', '3 files']) await first.getByText(text).waitFor()
      await rows('Midterm').nth(1).waitFor({ state: 'detached' })
    }
    await inspect(page, 'class-midterm')

    await button(first, 'Download folder Midterm').click()
    await expectSaved('exam.md', ['Friday'])
    await first.getByText('You have it').waitFor()
  })

  it('tells files of one name apart', async () => {
    await search('exam')
    await shows(rows('exam.md').locator('[data-role=owner], .row-mark'), ['copy', 'rivera'])
    await inspect(page, 'class-exam')
  })

  it("offers the other students' games, although all have the same sound", async () => {
    await search('game')
    await shows(rows('game').locator('.col-holders'), ['ana', 'ben', 'on this computer'])
    await shows(rows('game').locator('.col-get'), ['Download', 'Download', 'You have it'])
    await inspect(page, 'class-games')

    await button(rows('game').filter({ hasText: 'ben' }), 'Download folder game').click()
    await expectSaved('main.py', ['main by ben'])
  })

  it('says that a project has more files if another project lists their common file', async () => {
    for (const i of [ANA, BEN]) {
      await writeFiles(pages.path(i, 'Work/robot'), {
        'README.md': 'robot',
        'src/a.c': `a${i}`,
        'src/b.c': `b${i}`
      })
      await node(i).cli('scan')
    }
    await eventually(async () => (await node(CLEO).search({ text: 'robot' })).hits.length === 5, SOON)

    await search('robot')
    await shows(page.locator('.lines .lack'), ['Open the folder to see 1 more'])
  })

  it('names an absent member once, and marks a folder of which only a part is online', async () => {
    await writeFiles(pages.path(BEN, 'Work'), {
      'Survey/a.csv': 'a',
      'Survey/b.csv': 'b',
      'Survey/c.md': 'c'
    })
    await node(BEN).cli('scan')
    await eventually(async () => (await node(CLEO).search({ text: 'survey' })).hits.length === 3, SOON)
    await node(ANA).get({ target: `${node(BEN).peerId}/Work/Survey`, only: ['*.csv'] })
    await node(BEN).stop()

    await eventually(async () => {
      await search('survey')
      assert.deepEqual((await page.locator('.life').innerText()).match(/\bben\b( is)?/g), ['ben is'])
      assert.deepEqual(await rows('Survey').locator('.row-mark').allTextContents(), ['partly offline'])
    }, SOON)
    await inspect(page, 'class-absent')
  })

  it('shows a room code, and says that a removal has ended it', async () => {
    const founder = await pages.open(RIVERA)
    await founder.getByRole('link', { name: 'Group: class' }).click()
    await button(founder, 'Invite a room').click()
    await founder.locator('[data-code]').waitFor()

    await node(RIVERA).group.remove('ben')

    await founder.getByText('The code has expired because a member was removed.').waitFor()
  })
})
