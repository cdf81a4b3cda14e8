/**
 * Tests photo grids in Chromium, for a peer's folder and a group folder. Set SCREENSHOTS=FOLDER to save
 * screenshots.
 */

import assert from 'node:assert/strict'
import { execFileSync, spawnSync } from 'node:child_process'
import { once } from 'node:events'
import { readdir, readFile, stat } from 'node:fs/promises'
import { createRequire } from 'node:module'
import { type AddressInfo, connect, createServer, type Socket } from 'node:net'
import { join } from 'node:path'
import { pipeline } from 'node:stream'
import type { Browser, Page } from 'playwright-core'
import { eventually, line, type ProcessNode, Testnet } from '../../src/testnet/index.ts'
import { cameraJpeg, jpeg, landscape, type Paint } from '../support/camera-jpeg.ts'
import {
  findChromium,
  launchChromium,
  openPage,
  post,
  pressInHeader,
  saveToDevice,
  searchFor
} from '../support/chromium.ts'
import { writeFiles } from '../support/page-samples.ts'
import { upload } from '../support/uploads.ts'

const within = { within: 60_000 }
const chromium = await findChromium()
const hasHevc = String(spawnSync('ffmpeg', ['-encoders']).stdout).includes('libx265')
const AXE = await readFile(createRequire(import.meta.url).resolve('axe-core/axe.min.js'), 'utf8')

describe(`the web UI for albums${chromium === undefined ? ' [skipped: no chromium in PATH]' : ''}`, () => {
  const resources = new AsyncDisposableStack()
  const faults: string[] = []
  let browser: Browser
  let ana: ProcessNode
  let ben: ProcessNode

  before(async function () {
    if (chromium === undefined) this.skip()
    const net = resources.use(await Testnet.start({ nodes: 2, topology: line, isolation: 'process' }))
    browser = resources.use(await launchChromium(chromium))
    ;[ana, ben] = net.nodes as [ProcessNode, ProcessNode]
  })
  afterEach(() => assert.deepEqual(faults.splice(0), []))
  after(() => resources.disposeAsync())

  async function audit(page: Page, name: string): Promise<void> {
    await page.evaluate(AXE)
    for (const viewport of [
      { width: 390, height: 844 },
      { width: 1366, height: 768 }
    ]) {
      await page.setViewportSize(viewport)
      const found =
        'axe.run().then(({ violations }) => violations.map(({ id, nodes }) => id + nodes[0].html))'
      assert.deepEqual(await page.evaluate(found), [])
      assert.ok((await page.evaluate<number>('document.documentElement.scrollWidth')) <= viewport.width)
      if (process.env.SCREENSHOTS)
        await page.screenshot({ path: join(process.env.SCREENSHOTS, `${name}-${viewport.width}.png`) })
    }
  }

  async function closeAfterUpload(page: Page): Promise<void> {
    await page.locator('.receive [role=status] b').waitFor()
    await page.getByRole('button', { name: 'Stop receiving' }).click()
    await page.getByRole('dialog').waitFor({ state: 'detached' })
  }

  /** Returns the index of the bright quadrant of a tile's image, in reading order. */
  const brightQuarter = (page: Page, name: string): Promise<number> =>
    page.evaluate(`(async () => {
      const image = document.querySelector('[title="${name}"] img')
      await image.decode()
      const pen = new OffscreenCanvas(8, 8).getContext('2d')
      pen.drawImage(image, 0, 0, 8, 8)
      return [[1, 1], [6, 1], [1, 6], [6, 6]].findIndex(([x, y]) => pen.getImageData(x, y, 1, 1).data[0] > 128)
    })()`)

  it("shows a peer's photos in a grid, rotated according to their EXIF orientation, even if the peer generates no thumbnails", async () => {
    const corner: Paint = (x, y) => [x < 0.5 && y < 0.5 ? 240 : 20, 128, 128]
    const small = jpeg(160, 120, corner)
    const huge = Buffer.from(small)
    huge.writeUInt32BE(0xffff_ffff, huge.indexOf('ffc0', 0, 'hex') + 5)
    // The frame header is valid, but the Huffman tables and image data are overwritten.
    const damaged = Buffer.from(small).fill(0x7f, small.indexOf('ffc4', 0, 'hex') + 4, small.length - 2)
    const bytes = 1_200_000
    const files: Record<string, Buffer | string> = {
      'Day 2/a.txt': 'a',
      'film.mp4': 'film',
      'IMG_7.heic': '\0\0\0\x18ftypheic'
    }
    for (let orientation = 1; orientation <= 8; orientation++) {
      files[`large ${orientation}.jpg`] = cameraJpeg(corner, { orientation, bytes })
      files[`small ${orientation}.jpg`] = cameraJpeg(corner, { orientation })
    }
    for (const [name, thumbnail] of Object.entries({ huge, damaged, none: null }))
      files[`${name}.jpg`] = cameraJpeg(corner, { thumbnail, bytes })
    await ben.share(await writeFiles(join(ben.folder, 'Trip'), files))

    await using page = await openPage(browser, ana, faults, { viewport: { width: 1366, height: 900 } })
    const fullyFetched: string[] = []
    page.on('request', request => {
      const name = /(\w+)(\W|%\w\w|%25\w\w)*\d?\.(jpg|heic)/.exec(decodeURIComponent(request.url()))?.[0]
      if (name !== undefined && /\/content\/(?!.*sparse)/.test(request.url())) fullyFetched.push(name)
    })
    await page.goto(`${ana.api}/#/browse?at=${ben.peerId}&path=Trip`)
    const isUpright = async (): Promise<void> => {
      await eventually(async () => (await page.locator('.tiles button img').count()) === 19, within)
      for (let i = 1; i <= 8; i++)
        assert.equal(await brightQuarter(page, `large ${i}.jpg`), await brightQuarter(page, `small ${i}.jpg`))
      assert.equal(await brightQuarter(page, 'large 6.jpg'), 1)
    }
    await isUpright()
    assert.deepEqual(fullyFetched, [] as string[])
    // The browser now decodes and rotates the small photos itself, and uses the embedded thumbnails of the
    // large photos.
    await page.route(/v1\/thumbnail/, route =>
      route.fulfill({ status: 204, headers: { 'p2pnode-thumbnail': 'unsupported' } })
    )
    await page.reload()
    await isUpright()
    assert.deepEqual(fullyFetched.filter(name => !name.startsWith('small')).sort(), [
      'damaged.jpg',
      'huge.jpg',
      'none.jpg'
    ])
    await page.getByRole('button', { name: 'film.mp4' }).waitFor()
    await audit(page, 'folder')
    await page.getByRole('button', { name: 'IMG_7.heic' }).press('Enter')
    await page.getByText('This browser cannot show HEIC photos').waitFor()
    await audit(page, 'heic')
    await page.keyboard.press('Escape')
    await page.getByRole('dialog').waitFor({ state: 'detached' })
    await page.getByRole('link', { name: 'Day 2' }).press('Enter')
    await page.locator('.lines').getByText('a.txt').waitFor()
  })

  it('shows a group folder by date with authors, and adds photos as they arrive', async () => {
    await post(ana, '/group', { name: 'family' })
    const { link } = await eventually(
      () => post<{ link: string }>(ana, '/group/invitations', { label: 'ben' }),
      within
    )
    await post(ben, '/group/join', { link })
    type Joined = { id: string; own: { path: string } }
    const { id, own } = await post<Joined>(ana, '/group/folders', { name: 'Holiday' })
    const atBen = await eventually(() => post<Joined>(ben, `/group/folders/${id}/join`), within)
    const photo = (day: number): Buffer<ArrayBuffer> =>
      cameraJpeg(landscape(day), { taken: `2024:07:${day} 12:00:00` })
    const url = `${ana.api}/#/browse?at=group-folder:${id}`
    await using page = await openPage(browser, ana, faults)
    await page.goto(url)
    await page.getByRole('heading', { name: 'Holiday' }).waitFor()
    await page.getByText('There are no files yet').waitFor()

    const days = Array.from({ length: 12 }, (_, i) => 21 - i)
    await page.getByRole('button', { name: 'From a phone' }).press('Enter')
    await upload(await page.locator('.receive .code').innerText(), '21.jpg', photo(21))
    await page.locator('.tiles img').waitFor()
    await audit(page, 'add')
    await closeAfterUpload(page)
    for (const day of days.slice(1))
      await writeFiles((day % 2 ? own : atBen.own).path, { [`${day}.jpg`]: photo(day) })
    const authors = (): Promise<string[]> => page.locator('.tile:has(img) .author bdi').allTextContents()
    await eventually(
      async () =>
        assert.deepEqual(
          await authors(),
          days.map(day => (day % 2 ? 'node0' : 'node1'))
        ),
      within
    )
    await page.getByRole('button', { name: '20.jpg' }).focus()
    await writeFiles(atBen.own.path, { 'plan.txt': 'plan', 'waves.mp4': '\0film', 'IMG_7.heic': 'heic' })
    await page.getByRole('link', { name: 'Show 1 other file' }).waitFor()
    await page.getByRole('button', { name: 'waves.mp4' }).waitFor()
    await page.keyboard.press('Enter')
    await page.getByRole('img', { name: '20.jpg' }).waitFor()
    await page.getByRole('dialog').getByText('Added by node1 · 20 Jul 2024').waitFor()
    await audit(page, 'viewer')
    await page.keyboard.press('Escape')
    await page.getByRole('dialog').waitFor({ state: 'detached' })
    await audit(page, 'album-en')

    for (const name of ['20.jpg', '21.jpg']) await page.getByLabel(`Select ${name}`).check()
    const saving = page.waitForEvent('download')
    await saveToDevice(page)
    const zip = await readFile(await (await saving).path())
    assert.deepEqual(
      [19, 20, 21].map(day => zip.includes(photo(day))),
      [false, true, true]
    )
    await page.getByRole('link', { name: 'Show 1 other file' }).press('Enter')
    await page.getByRole('main').getByRole('link', { name: 'node1' }).waitFor()
    await audit(page, 'members')
    await page.getByRole('main').getByRole('link', { name: 'node1' }).press('Enter')
    await page.getByRole('button', { name: 'plan.txt', exact: true }).press('Enter')
    assert.equal(await page.getByRole('dialog').locator('.reader section').innerText(), 'plan')

    await page.goto(`${ana.api}/#/shares`)
    await page.getByRole('link', { name: 'Holiday', exact: true }).press('Enter')
    await page.getByRole('button', { name: '20.jpg' }).waitFor()

    await page.goto(`${ana.api}/#/`)
    await page.locator('.net[aria-description="1 online"]').waitFor()
    await searchFor(page, 'Holiday')
    await eventually(
      async () => assert.equal(await page.locator('.hit a.name[href*=group-folder]').count(), 1),
      within
    )
    assert.deepEqual(
      await page
        .locator('.hit')
        .filter({ has: page.getByRole('button', { name: /^Download/ }) })
        .allInnerTexts(),
      []
    )
    await audit(page, 'search')

    await using spanish = await openPage(browser, ana, faults, { locale: 'es-ES' })
    await spanish.goto(url)
    await spanish.locator('.tabs').getByText('Miembros').waitFor()
    await spanish.locator('.tiles img').nth(11).waitFor()
    await audit(spanish, 'album-es')
  })

  it('shows a pupil which files the teacher has received, and lets the pupil hand in a file that was withheld as private', async () => {
    await using net = await Testnet.start({ nodes: 2, topology: line, isolation: 'process' })
    const [teacher, pupil] = net.nodes as [ProcessNode, ProcessNode]
    await post(teacher, '/group', { name: 'class' })
    const { link } = await eventually(
      () => post<{ link: string }>(teacher, '/group/invitations', { label: 'ben' }),
      within
    )
    await post(pupil, '/group/join', { link })
    await post(teacher, '/group/folders', { name: 'Essays', inbox: true })
    await using page = await openPage(browser, pupil, faults)
    await pressInHeader(page, 'Send')
    await page.getByRole('button', { name: 'Receive from a phone' }).press('Enter')
    await upload(await page.locator('.receive .code').innerText(), 'sheet.txt', 'sheet')
    await closeAfterUpload(page)
    const { own } = await eventually(
      () => post<{ own: { path: string } }>(pupil, '/group/folders/Essays/join'),
      within
    )
    await writeFiles(own.path, { 'essay.txt': 'essay', 'sheet.txt': 'sheet' })
    await page.locator('.notice', { hasText: 'has not reached node0' }).getByText('Details').click()
    for (const [name, state] of Object.entries({
      'essay.txt': /^Received$/i,
      'sheet.txt': /^Not handed in$/i
    }))
      await page.locator('.row', { hasText: name }).getByText(state).waitFor()
    await audit(page, 'inbox')
    await page.getByRole('button', { name: 'Hand it in' }).press('Enter')
    await page.getByText('Files that node0 has received: 2 of 2.').waitFor()
  })

  describe('when the user adds files to a group folder', () => {
    let eva: ProcessNode
    before(async () => {
      const net = resources.use(await Testnet.start({ nodes: 1, topology: line, isolation: 'process' }))
      ;[eva] = net.nodes as [ProcessNode]
      await post(eva, '/group', { name: 'Garcias' })
    })

    /** Creates a group folder and opens it in the page. @returns the path of this node's subfolder */
    async function openAlbum(page: Page, name: string): Promise<string> {
      const { id, own } = await eventually(
        () => post<{ id: string; own: { path: string } }>(eva, '/group/folders', { name }),
        within
      )
      await page.goto(`${eva.api}/#/browse?at=group-folder:${id}`)
      await page.getByText('There are no files yet').waitFor()
      await page.getByRole('heading', { name }).waitFor()
      return own.path
    }

    it("names the receiving group on the phone's upload page, and warns that an iPhone may convert the files", async () => {
      await using page = await openPage(browser, eva, faults)
      await openAlbum(page, 'Wedding')
      await page.getByRole('button', { name: 'From a phone' }).press('Enter')
      const url = await page.locator('.receive .code').innerText()
      for (const [locale, expected] of Object.entries({
        en: /Add to Wedding\s+Everyone in Garcias .*iPhone/s,
        es: /Añadir a Wedding\s+Todos en Garcias .*iPhone/s
      })) {
        await using phone = await browser.newPage({ locale })
        await phone.goto(url)
        assert.match(await phone.locator('main').innerText(), expected)
        await audit(phone, `phone-${locale}`)
      }
    })

    for (const [into, period] of [
      ['an album', 251],
      ['a new share', 241]
    ] as const)
      it(`resumes a drag-and-drop upload into ${into} after all connections are interrupted`, async () => {
        // Half of the file exceeds the socket buffers, so the node has read some of it before the connections
        // break.
        const size = 48_000_000
        const sockets = new Set<Socket>()
        let bytes = 0
        await using proxy = createServer(client => {
          const node = connect(Number(new URL(eva.api).port), '127.0.0.1')
          sockets.add(client)
          pipeline(client, node, client, () => sockets.delete(client))
          client.on('data', ({ length }) => {
            if (bytes < size / 2 && bytes + length >= size / 2) for (const each of sockets) each.destroy()
            bytes += length
          })
        }).listen(0, '127.0.0.1')
        await once(proxy, 'listening')
        const server = `http://127.0.0.1:${(proxy.address() as AddressInfo).port}`
        const page = await openPage(browser, eva, faults, { proxy: { server, bypass: '<-loopback>' } })
        await using _context = page.context()
        const offsets: number[] = []
        page.on('request', request => offsets.push(Number(request.headers()['upload-offset'])))
        if (into === 'an album') await openAlbum(page, 'Films')
        const dataTransfer = await page.evaluateHandle(`(() => {
          const dropped = new DataTransfer()
          dropped.items.add(new File([new Uint8Array(${size}).map((_, i) => i % ${period})], 'film.bin'))
          return dropped
        })()`)
        await page.locator('main').dispatchEvent('drop', { dataTransfer })
        if (into === 'a new share') {
          await page
            .getByRole('radio', { name: /Everyone/ })
            .first()
            .check()
          await page.getByRole('dialog').getByRole('button', { name: 'Share', exact: true }).click()
        }
        const path = join(
          (await eva.status()).downloads,
          into === 'an album' ? 'Films/node0' : 'dropped',
          'film.bin'
        )
        const saved = await eventually(() => readFile(path), within)
        assert.ok(saved.length === size && saved.every((byte, i) => byte === i % period))
        assert.ok(
          offsets.some(offset => offset > 0) && offsets.filter(offset => offset === 0).length === 1,
          String(offsets)
        )
      })

    it('adds files to the open album by drag and drop, preserving their modification times and creating no duplicates', async () => {
      await using page = await openPage(browser, eva, faults)
      const own = await openAlbum(page, 'Beach')
      const drop = async (...names: string[]): Promise<void> => {
        const dataTransfer = await page.evaluateHandle(`(() => {
          const dropped = new DataTransfer()
          for (const name of ${JSON.stringify(names)}) dropped.items.add(new File([name], name, { lastModified: 1e12 }))
          return dropped
        })()`)
        await page.locator('main').dispatchEvent('drop', { dataTransfer })
      }
      await drop('a.heic', '.DS_Store')
      await page.getByText('1 file added to Beach. Hidden or system files left out: 1.').waitFor()
      await page.getByRole('button', { name: 'a.heic' }).waitFor()
      await drop('a.heic', 'b.heic')
      await page.getByText('2 files added to Beach.').waitFor()
      await drop('diary.txt', '.p2pignore')
      await page.getByText('Nothing was added').waitFor()
      assert.deepEqual((await readdir(own)).sort(), ['a.heic', 'b.heic'])
      assert.equal((await stat(join(own, 'a.heic'))).mtimeMs, 1e12)
      await page.goto(`${eva.api}/#/`)
      await page.getByRole('button', { name: 'a.heic' }).waitFor({ state: 'detached' })
      await drop('diary.txt')
      await page.getByRole('heading', { name: 'Who may see diary.txt?' }).waitFor()
    })

    it(`shows an HEVC video's date, and plays it or explains why it cannot${hasHevc ? '' : ' [skipped: needs ffmpeg with libx265]'}`, async function () {
      if (!hasHevc) this.skip()
      await using page = await openPage(browser, eva, faults)
      const film = join(eva.folder, 'film.mp4')
      const options = `-f lavfi -i testsrc=s=160x120:d=1 -f lavfi -i sine=d=1 -pix_fmt yuv420p -c:v libx265 -tag:v hvc1
        -movflags use_metadata_tags -metadata com.apple.quicktime.creationdate=2022-06-15T12:00:00+0100`
      execFileSync('ffmpeg', [...options.split(/\s+/), film], { stdio: 'ignore' })
      await writeFiles(await openAlbum(page, 'Videos'), { 'film.mp4': await readFile(film) })
      await page.getByRole('button', { name: 'film.mp4' }).click()
      const viewer = page.getByRole('dialog')
      await eventually(() => page.evaluate('document.querySelector("video")?.readyState > 0'))
      const width = await page.evaluate('document.querySelector("video").videoWidth')
      if (width === 0) await viewer.getByRole('alert').waitFor()
      const text = await viewer.innerText()
      assert.deepEqual([/cannot decode the picture/.test(text), /Jun 2022/.test(text)], [width === 0, true])
      await audit(page, 'hevc')
    })
  })
})
