/**
 * The player, photos and PDFs in Chromium, with real nodes.
 */
import assert from 'node:assert/strict'
import { join } from 'node:path'
import type { Browser, Page } from 'playwright-core'
import { eventually, type ProcessNode, Testnet } from '../../src/testnet/index.ts'
import { cameraJpeg, landscape } from '../support/camera-jpeg.ts'
import { findChromium, launchChromium, openPage, post, searchFor } from '../support/chromium.ts'
import { button, inspect, SOON } from '../support/group-pages.ts'
import { picture, writeFiles } from '../support/page-samples.ts'
import { taggedMp3 } from '../support/tagged-mp3.ts'

const chromium = await findChromium()
const PDF =
  '%PDF-1.1\n1 0 obj<</Type/Catalog/Pages 2 0 R>>endobj\n2 0 obj<</Type/Pages/Kids[3 0 R]/Count 1>>endobj\n3 0 obj<</Type/Page/Parent 2 0 R/MediaBox[0 0 99 99]>>endobj\ntrailer<</Root 1 0 R>>'
const album = (name: string, frames: number) =>
  Object.fromEntries(
    [1, 2, 3, 4].map(n => [`${name}/${n}.mp3`, taggedMp3({ title: `${name} ${n}` }, frames)])
  )

describe(`the web UI with media files${chromium === undefined ? ' [skipped: no chromium in PATH]' : ''}`, function () {
  this.timeout(120_000)
  const resources = new AsyncDisposableStack()
  const faults: string[] = []
  let net: Testnet
  let browser: Browser
  let ana: ProcessNode
  let page: Page

  before(async function () {
    if (chromium === undefined) this.skip()
    net = resources.use(await Testnet.start({ nodes: 0, isolation: 'process' }))
    await net.add([], { name: 'ben' })
    ana = (await net.add([0], { name: 'ana' })) as ProcessNode
    const files = {
      ...album('Ahead', 6_000),
      ...album('Outage', 6_001),
      ...album('Away', 6_002),
      'Double/a.mp3': taggedMp3({ title: 'Third', disc: '2', track: '1' }, 3_000),
      'Double/b.mp3': taggedMp3({ title: 'Second', disc: '1', track: '2/2' }, 3_000),
      'Double/c.mp3': taggedMp3(
        { title: 'First', disc: '1', track: '1/2', cover: picture(1, 111, 111) },
        3_000
      ),
      ...Object.fromEntries(
        [1, 2, 3].map(n => [`Lake/${n}.jpg`, cameraJpeg(landscape(n), { bytes: 1.2e6, thumbnail: null })])
      ),
      'Lake/broken.jpg': 'no picture',
      'Course/notes.pdf': PDF,
      'Course/page.pdf': `<script>localStorage.stolen = 1</script>${PDF}`
    }
    await ana.cli('share', '--wait', '--tags', await writeFiles(join(ana.folder, 'Media'), files))
    browser = resources.use(await launchChromium(chromium))
    page = await openPage(browser, net.node(0) as ProcessNode, faults, { bypassCSP: true })
  })
  afterEach(() => assert.deepEqual(faults.splice(0), []))
  after(() => resources.disposeAsync())

  const open = async (folder: string) => {
    await page.evaluate(`location.hash = '#/browse?at=${ana.peerId}&path=Media/${folder}'`)
    await page.getByRole('heading', { name: folder }).waitFor()
  }
  const time = () => page.evaluate<number>("document.querySelector('audio')?.currentTime ?? 0")
  const plays = async (title: string) => {
    await page.locator('.player b').getByText(title).waitFor()
    const before = await time()
    await eventually(async () => (await time()) > before, SOON)
  }
  const playAll = async (folder: string, title: string) => {
    await open(folder)
    await button(page, 'Play all').click()
    await plays(title)
  }
  const next = () => button(page.locator('.player'), 'Next').click()
  const uploadStates = async (folder: string) =>
    Object.fromEntries(
      (await ana.uploads()).flatMap(each =>
        each.folder === `Media/${folder}` ? [[each.name, each.state]] : []
      )
    )

  it('shows photos by their thumbnails, and fetches an original only on request', async () => {
    await open('Lake')
    await eventually(async () => assert.equal(await page.locator('.tile img').count(), 3), SOON)
    await button(page, '2.jpg').click()
    await page.getByRole('dialog').getByRole('img', { name: '2.jpg' }).waitFor()
    await inspect(page, 'viewer-reduced')
    assert.deepEqual(await uploadStates('Lake'), {})
    await page.getByRole('button', { name: /^Show original/ }).click()
    await eventually(async () => assert.deepEqual(await uploadStates('Lake'), { '2.jpg': 'sent' }), SOON)
    await button(page, 'Close').click()
  })

  it('fetches full photos one at a time from a provider without thumbnails', async () => {
    await using other = await openPage(browser, net.node(0) as ProcessNode, faults)
    let [running, most] = [0, 0]
    await other.route(/v1\/thumbnail/, route =>
      route.fulfill({ status: 204, headers: { 'p2pnode-thumbnail': 'unsupported' } })
    )
    await other.route(/v1\/content/, async route => {
      most = Math.max(most, ++running)
      const response = await route.fetch()
      running--
      await route.fulfill({ response })
    })
    await other.evaluate(`location.hash = '#/browse?at=${ana.peerId}&path=Media/Lake'`)
    await eventually(async () => assert.equal(await other.locator('.tile img').count(), 3), SOON)
    await other.unrouteAll({ behavior: 'wait' })
    assert.equal(most, 1)
  })

  it('serves a real PDF as application/pdf, and serves other content named .pdf as application/octet-stream', async () => {
    const headers = async (url: string) => (await page.request.get(url)).headers()
    await searchFor(page, 'notes')
    const opening = page.context().waitForEvent('request', request => request.url().endsWith('&pdf=true'))
    await button(page, 'notes.pdf').click()
    assert.partialDeepStrictEqual(await headers((await opening).url()), {
      'content-type': 'application/pdf',
      'x-content-type-options': 'nosniff',
      'content-security-policy': "default-src 'none'; style-src 'unsafe-inline'"
    })

    const { path } = await post<{ path: string }>(ana, '/tickets', {
      target: (await ana.search('page ext:pdf')).hits[0]!.cid
    })
    assert.equal((await headers(`${ana.api}${path}&pdf=true`))['content-type'], 'application/octet-stream')
  })

  it('plays an album in disc and track order, and shows its embedded cover art', async () => {
    await playAll('Double', 'First')
    await eventually(() => page.evaluate("document.querySelector('.player img')?.naturalWidth === 111"), SOON)
    for (const title of ['Second', 'Third']) {
      await next()
      await plays(title)
    }
  })

  it('prefetches only the next track', async () => {
    await playAll('Ahead', 'Ahead 1')
    await eventually(
      async () => assert.deepEqual(await uploadStates('Ahead'), { '1.mp3': 'sent', '2.mp3': 'sent' }),
      SOON
    )
  })

  it('stays on the current track while the node is unreachable', async () => {
    await playAll('Outage', 'Outage 1')
    await page.context().setOffline(true)
    await next()
    await page.locator('.player').getByText('Reconnecting…').waitFor()
    await page.context().setOffline(false)
    await plays('Outage 2')
    assert.equal(await page.getByText('skipped').count(), 0)
  })

  it('requests a track again if the node does not respond', async () => {
    await page.route(/v1\/tickets/, () => undefined, { times: 2 })
    await playAll('Ahead', 'Ahead 1')
  })

  it("waits for an album's only source to return instead of skipping tracks", async () => {
    await playAll('Away', 'Away 1')
    await ana.stop()
    for (const _ of [2, 3]) await next()
    await page.locator('.player').getByText('Waiting for ana…').waitFor()
    await (await net.restart(1)).connect(net.node(0).address)
    await plays('Away 3')
    assert.equal(await page.getByText('skipped').count(), 0)
  })
})
