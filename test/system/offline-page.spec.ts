/**
 * A group's library on the page: three overlapping libraries in different layouts, one of them offline.
 */
import assert from 'node:assert/strict'
import { readdir } from 'node:fs/promises'
import type { Page } from 'playwright-core'
import { eventually, type ProcessNode } from '../../src/testnet/index.ts'
import { findChromium, searchFor } from '../support/chromium.ts'
import { button, GroupPages, inspect, SOON } from '../support/group-pages.ts'
import { writeFiles } from '../support/page-samples.ts'

const chromium = await findChromium()

const tracks = (folder: string, rip: string) =>
  Object.fromEntries([1, 2, 3].map(i => [`${folder}/0${i} Song.mp3`, `${rip} ${i}`]))
const LIBRARIES = {
  ben: tracks('Favourites/tides', 'tides'),
  ana: {
    ...tracks('Larks/Harbour/CD1', 'harbour 1'),
    ...tracks('Larks/Harbour/CD2', 'harbour 2'),
    'Larks/Harbour/cover.jpg': 'cover',
    ...tracks('Larks/Meadow', 'meadow'),
    ...tracks('Larks/Tides', 'tides')
  },
  cleo: { ...tracks('Larks - Meadow (2020)', 'meadow'), ...tracks('Larks - Tides [V0]', 'tides v0') }
}

describe(`an offline member's library in the web interface${chromium === undefined ? ' [skipped: no chromium in PATH]' : ''}`, function () {
  this.timeout(120_000)
  const resources = new AsyncDisposableStack()
  let pages: GroupPages
  let page: Page

  before(async function () {
    if (chromium === undefined) return this.skip()
    const nodes = Object.keys(LIBRARIES).map(name => ({ name, dial: true }))
    pages = await GroupPages.start(chromium, resources, nodes)
    const ben = pages.net.node(0)
    await ben.group.create('club')
    for (const [i, [name, files]] of Object.entries(LIBRARIES).entries()) {
      const node = pages.net.node(i) as ProcessNode
      if (i > 0) await node.group.join((await ben.group.invite(name)).link)
      if (i > 0) await eventually(() => node.connect(ben.address), SOON)
      await node.cli('share', '--wait', await writeFiles(pages.path(i, 'Music'), files))
    }
    await eventually(async () => (await ben.search({ text: 'harbour' })).hits.length === 7, SOON)
    await pages.net.node(1).stop()
    page = await pages.open(0, { bypassCSP: true })
  })
  afterEach(() => pages.assertClean())
  after(() => resources.disposeAsync())

  const row = (name: string) =>
    page.locator('.lines li').filter({ has: page.getByLabel(`Select ${name}`, { exact: true }) })

  it('appears in search results as one row per album, with a separate row for a different encoding of the same album', async () => {
    await searchFor(page, 'larks')
    await page.getByRole('main').getByText('last seen').waitFor()
    const names = await page.locator('.line:not(.heading) .name').allTextContents()
    assert.deepEqual(names.toSorted(), ['Harbour', 'Larks - Meadow (2020)', 'Larks - Tides [V0]', 'Tides'])
    await row('Tides').getByText('You have it').waitFor()
    await row('Harbour').getByText('ana (offline)').waitFor()
    assert.equal(await button(page, 'Play Harbour').count(), 0)
    await inspect(page, 'offline-results')
  })

  it('lists its folders, and queues a folder download until the member returns @long', async () => {
    await row('Harbour').getByRole('link', { name: 'Harbour' }).click()
    await button(page, 'Download later: CD2').waitFor()
    await inspect(page, 'offline-folder')
    await button(page, 'Download later').click()
    await eventually(async () => (await pages.net.node(0).downloads()).length === 1, SOON)
    await (await pages.net.restart(1)).connect(pages.net.node(0).address)
    await eventually(async () => {
      const saved = await readdir(pages.path(0, 'downloads'), { recursive: true })
      assert.equal(saved.filter(path => /Harbour.*\.(mp3|jpg)$/.test(path)).length, 7)
    }, SOON)
  })

  it('queues no download for a removed member, and says why', async () => {
    await using removed = await pages.open(2)
    await removed.goto(`${(pages.net.node(2) as ProcessNode).api}/#/browse?at=${pages.net.node(0).peerId}`)
    await removed.getByRole('link', { name: 'Music' }).waitFor()
    await pages.net.node(0).group.remove(Object.keys(LIBRARIES)[2]!)
    await removed.locator('.net.trouble').waitFor()

    await removed.getByRole('button', { name: /^Download.*Music/ }).click()
    await removed.locator('.toast', { hasText: 'has removed this computer' }).waitFor({ timeout: 5_000 })
    assert.deepEqual(await pages.net.node(2).downloads(), [])
  })
})
