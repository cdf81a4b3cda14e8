/**
 * End-to-end tests of the web UI in Chromium, on three real nodes in a line topology.
 */
import assert from 'node:assert/strict'
import { mkdir, readdir, readFile, writeFile } from 'node:fs/promises'
import { join } from 'node:path'
import type { Browser, Page } from 'playwright-core'
import { eventually, line, type ProcessNode, Testnet } from '../../src/testnet/index.ts'
import { agree, findChromium, launchChromium } from '../support/chromium.ts'
import { makeFilm } from '../support/film.ts'
import { finishedDownloads, listRow, openDetails, pressInMenu } from '../support/transfers-page.ts'

const WITHIN_MS = 30_000
/** The video takes half a minute to download at this rate. */
const NODE = { rates: { download: 1024 * 1024 }, pledge: { size: 1e6, forAll: false, peers: [] } }
const chromium = await findChromium()

describe(`the web UIs of three nodes${chromium === undefined ? ' [skipped: no chromium in PATH]' : ''}`, () => {
  const resources = new AsyncDisposableStack()
  const faults: string[] = []
  const loaded: string[] = []
  let browser: Browser
  let requester: ProcessNode
  let middle: ProcessNode
  let sharer: ProcessNode
  /** The requester's page; `other` is the middle node's page. */
  let page: Page
  let other: Page

  before(async function () {
    if (chromium === undefined) this.skip()
    const net = resources.use(
      await Testnet.start({ nodes: 3, topology: line, isolation: 'process', node: NODE })
    )
    ;[requester, middle, sharer] = net.nodes as [ProcessNode, ProcessNode, ProcessNode]
    browser = resources.use(await launchChromium(chromium))
    ;[page, other] = await Promise.all([open(requester), open(middle)])
  })
  afterEach(() => assert.deepEqual(faults.splice(0), []))
  after(() => resources.disposeAsync())

  async function open(node: ProcessNode): Promise<Page> {
    const opened = await browser.newPage({ locale: 'en-GB' })
    opened.on('pageerror', error => faults.push(error.message))
    opened.on('console', message => message.type() === 'error' && faults.push(message.text()))
    opened.on('request', request => loaded.push(new URL(request.url()).pathname))
    opened.setDefaultTimeout(WITHIN_MS)
    await opened.goto(String((await node.cli('open', '--print')).objects[0]?.url))
    await opened.getByRole('searchbox').waitFor()
    return opened
  }

  async function find(name: string): Promise<void> {
    await eventually(async () => (await requester.search(name)).hits.length > 0, { within: WITHIN_MS })
    await page.getByRole('link', { name: 'Home', exact: true }).click()
    await page.getByRole('searchbox').fill(name)
    await page.keyboard.press('Enter')
  }

  it('show on the network map how a query spreads, which nodes have results, and the number that each node stores', async () => {
    const path = join(sharer.folder, 'iceland.txt')
    await writeFile(path, 'cold')
    await sharer.share(path)
    await eventually(async () => (await requester.search('iceland')).hits.length > 0, { within: WITHIN_MS })
    assert.ok(!loaded.some(path => path.startsWith('/parts/map-')), 'the map is loaded before it is opened')

    await page.getByRole('link', { name: 'Map', exact: true }).click()
    await page.getByText('Search for something and watch the query spread').waitFor()
    await page.getByRole('img', { name: 'Map: you and 2 computers around you.' }).waitFor()
    await page.getByLabel('Search words').fill('iceland')
    await page.keyboard.press('Enter')
    const map = page.getByRole('img', { name: 'It reached 2 computers; 1 has results.' })
    await map.locator('.has').waitFor()
    assert.deepEqual(await map.locator('.label').allTextContents(), ['node21 file', 'node1'])

    const slider = page.getByRole('slider')
    await page.getByText('all responses received').waitFor()
    await slider.press('ArrowLeft')
    await page.getByText(/responses returning$/).waitFor()
    assert.equal(await map.locator('.answer[d^=M]').count(), 1)
    const showsQuery = async (): Promise<boolean> => {
      await slider.press('ArrowLeft')
      return (await map.locator('.asks[d^=M]').count()) > 0
    }
    await eventually(showsQuery, { within: WITHIN_MS, what: 'the question on its way' })

    await page.getByText('Show as a table').click()
    const rows = await page.locator('.in-words tbody tr').allTextContents()
    assert.deepEqual(rows, ['node11Younothing', 'node22node11 file'])

    await requester.addValues(undefined, ['2'])
    await sharer.addValues(undefined, ['40'])
    await page.getByText('Numbers', { exact: true }).click()
    await page.getByRole('button', { name: 'Query all nodes' }).click()
    const numbers = page.getByRole('img', { name: 'Map of the values on 3 computers.' })
    await numbers.waitFor()
    assert.deepEqual(await numbers.locator('.value').allTextContents(), ['40node2: 40', '2'])
    await page.locator('.tabs').getByText('Map', { exact: true }).click()

    await page.emulateMedia({ reducedMotion: 'reduce' })
    await page.getByLabel('Search words').press('Enter')
    await page.getByText('all responses received').waitFor()
    assert.equal(await page.getByRole('button', { name: 'Play' }).count(), 0)
  })

  it('share a folder dropped on one node, and preview, download and play its files on another', async () => {
    const folder = join(middle.folder, 'Holiday')
    await mkdir(join(folder, 'notes'), { recursive: true })
    await writeFile(join(folder, 'notes/diary.txt'), 'rain all day')
    await writeFile(join(folder, 'notes/budget.txt'), 'all gone')
    await writeFile(join(folder, 'geyser.webm'), await makeFilm(other))
    const input = await other.context().newCDPSession(other)
    const drop = async (path: string): Promise<void> => {
      const data = { items: [], files: [path], dragOperationsMask: 1 }
      for (const type of ['dragEnter', 'dragOver', 'drop'] as const)
        await input.send('Input.dispatchDragEvent', { type, x: 300, y: 300, data })
    }
    await mkdir(join(folder, 'empty'))
    await drop(join(folder, 'empty'))
    await other.getByText('The dropped items contain no files.').waitFor()
    await drop(folder)
    await other.getByRole('radio', { name: 'Everyone' }).check()
    await other.getByRole('dialog').getByRole('button', { name: 'Share', exact: true }).click()
    await other.getByText('3 files copied and shared.').waitFor()

    await find('diary')
    await page.getByRole('button', { name: 'diary.txt', exact: true }).click()
    await page.getByText('rain all day').waitFor()
    await page.keyboard.press('Escape')
    await page.getByRole('dialog').waitFor({ state: 'detached' })
    await find('budget')
    await page.getByRole('button', { name: 'Download budget.txt' }).click()
    await page.getByText('You have it').first().waitFor()
    assert.equal(await readFile(join(requester.folder, 'downloads/notes/budget.txt'), 'utf8'), 'all gone')

    await find('geyser')
    await page.getByRole('button', { name: 'geyser.webm', exact: true }).click()
    await eventually(() => page.evaluate("document.querySelector('video')?.currentTime > 0.5"), {
      within: WITHIN_MS
    })
    assert.deepEqual(await readdir(join(requester.folder, 'downloads')), ['notes'])
    assert.deepEqual(
      (await requester.shares()).map(({ name }) => name),
      ['Downloads']
    )

    await page
      .getByRole('dialog')
      .getByRole('button', { name: /^Download/ })
      .click()
    await page.keyboard.press('Escape')
    await page.getByRole('dialog').waitFor({ state: 'detached' })
    await page.getByRole('link', { name: 'Transfers' }).click()
    const cancelled = listRow(page, 'geyser.webm')
    await pressInMenu(cancelled, 'Cancel')
    // Events arrive in order, so the last update of the cancelled download comes before this one.
    await requester.get({ target: (await requester.search('diary')).hits[0]?.cid ?? '' })
    await finishedDownloads(page).getByText('diary.txt').waitFor()
    assert.equal(await cancelled.count(), 0)
  })

  it('let a user request replicas of a file and see which peer stores one, and let that peer delete its replica', async () => {
    const path = join(requester.folder, 'thesis.pdf')
    await writeFile(path, 'three years')
    await requester.share(path)
    await page.getByRole('link', { name: 'My shares' }).click()
    await pressInMenu(listRow(page, 'thesis.pdf'), 'Store replicas')
    await agree(page)
    await page.getByText('1 of 3 replicas').waitFor()
    await openDetails(page.locator('.copies .row'))
    await page.getByText(/^node1 has had a replica since/).waitFor()
    await page.getByLabel('Visible to: thesis.pdf').click()
    await page.getByText('Replicas on other computers stay public').waitFor()
    await page.keyboard.press('Escape')
    await other.getByRole('link', { name: 'My shares' }).click()
    await listRow(other, 'thesis.pdf')
      .filter({ hasText: /11 B.*node0/ })
      .waitFor()
    await pressInMenu(listRow(other, 'thesis.pdf'), 'Delete this replica')
    await agree(other)
    await other.getByText('0 B used, 1 MB free.').waitFor()
  })

  it('add a view-only account, log in with it from another browser, and remove it', async () => {
    await page.getByRole('link', { name: 'Settings' }).click()
    await page.getByText('Access', { exact: true }).click()
    await page.getByLabel('Name', { exact: true }).fill('ana')
    await page.getByLabel('Password').fill('blue danube')
    await page.getByLabel('Role').selectOption('viewer')
    await page.getByRole('button', { name: 'Add account' }).click()
    const remove = page.getByRole('button', { name: 'Remove the account ana' })
    await remove.waitFor()
    await page.getByLabel('Name', { exact: true }).fill('ana')
    await page.getByLabel('Password').fill('blue danube')
    await page.getByRole('button', { name: 'Change password' }).click()
    await page.getByText('The password for ana was changed.').waitFor()

    await using guest = await browser.newPage({ locale: 'en-GB' })
    await guest.goto(new URL(page.url()).origin)
    await guest.getByText('I have an account on this node').click()
    await guest.getByLabel('Name').fill('ana')
    await guest.getByLabel('Password').fill('blue danube')
    await guest.keyboard.press('Enter')
    await guest.getByRole('heading', { name: 'View-only access' }).waitFor()
    await remove.click()
    await agree(page)
    await remove.waitFor({ state: 'detached' })
    await guest.reload()
    await guest.getByText(/p2pnode .*open/).waitFor()
  })
})
