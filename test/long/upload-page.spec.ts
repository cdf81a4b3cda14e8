/**
 * Tests the upload page in Chromium over an unreliable connection.
 */

import assert from 'node:assert/strict'
import { randomBytes } from 'node:crypto'
import { once } from 'node:events'
import { mkdir, readdir, readFile, rm, stat, utimes } from 'node:fs/promises'
import { type AddressInfo, connect, createServer, type Socket } from 'node:net'
import { join } from 'node:path'
import type { Browser, Page } from 'playwright-core'
import { loadIdentity } from '../../src/adapters/libp2p/host/identity.ts'
import { LocalNodes } from '../network/local-nodes.ts'
import { findChromium, launchChromium, PHONE } from '../support/chromium.ts'
import { writeFiles } from '../support/page-samples.ts'

const MB = 1_000_000
const chromium = await findChromium()

/** A TCP proxy for the upload page that simulates an unreliable Wi-Fi link. */
class Wifi {
  sent = 0
  isDown = false
  /** The number of bytes sent at which the link goes down. */
  breaksAt = Infinity
  losesResponses = false
  readonly #sockets = new Set<Socket>()

  forward(phone: Socket, { hostname, port }: URL): void {
    if (this.isDown) return void phone.destroy()
    const computer = connect(Number(port), hostname)
    this.#sockets.add(phone)
    // These connections are meant to break.
    phone.on('error', () => undefined).on('close', () => computer.end())
    computer.on('error', () => phone.destroy()).on('end', () => phone.end())
    computer.on('data', data => (this.losesResponses ? this.#break() : phone.write(data)))
    phone.pipe(computer)
    phone.on('data', ({ length }) => {
      this.sent += length
      if (this.sent >= this.breaksAt) this.#break()
    })
  }

  #break(): void {
    Object.assign(this, { isDown: true, breaksAt: Infinity, losesResponses: false })
    for (const socket of this.#sockets) socket.destroy()
  }
}

describe(`the upload page${chromium === undefined ? ' [skipped: no chromium in PATH]' : ''}`, () => {
  let resources: AsyncDisposableStack
  let browser: Browser
  let page: Page
  let wifi: Wifi
  let inbox: string
  let phone: string

  before(async function () {
    if (chromium === undefined) this.skip()
    browser = await launchChromium(chromium)
  })
  after(() => browser?.close())
  afterEach(() => resources.disposeAsync())

  async function open(request: { expiresInMs?: number } = {}): Promise<void> {
    resources = new AsyncDisposableStack()
    const nodes = resources.use(await LocalNodes.inMemory())
    ;[inbox, phone] = [join(nodes.folder, 'inbox'), join(nodes.folder, 'phone')]
    const { node } = await nodes.start('ana')
    const events = node.receive({ folder: inbox, ...request }, { signal: new AbortController().signal })
    const url = new URL((await events[Symbol.asyncIterator]().next()).value.url)
    wifi = new Wifi()
    const server = createServer(socket => wifi.forward(socket, url)).listen(0, '127.0.0.1')
    resources.defer(() => void server.close())
    await once(server, 'listening')
    page = resources.use(await browser.newPage({ ...PHONE, locale: 'en-GB' }))
    await page.clock.install()
    await page.goto(`http://127.0.0.1:${(server.address() as AddressInfo).port}${url.pathname}`)
  }
  const pick = (...names: string[]): Promise<void> =>
    page.locator('#picker').setInputFiles(names.map(name => join(phone, name)))
  const shows = (text: string): Promise<void> => page.getByText(text).first().waitFor()
  const saved = async (): Promise<string[]> => (await readdir(inbox, { recursive: true })).sort()

  it('resumes a large file where it stopped, after an outage and after a reload', async () => {
    await open()
    const film = randomBytes(30 * MB)
    await writeFiles(phone, { 'film.mp4': film })
    wifi.breaksAt = 10 * MB
    await pick('film.mp4')
    await shows('The connection was lost')
    if (process.env.SCREENSHOTS) await page.screenshot({ path: join(process.env.SCREENSHOTS, 'outage.png') })
    // Polling can miss the short time between the two outages.
    await page.evaluate(`{
      const notice = document.querySelector('#notice')
      const record = () => notice.matches(':empty') && notice.setAttribute('data-was-cleared', '')
      new MutationObserver(record).observe(notice, { childList: true, characterData: true, subtree: true })
    }`)
    Object.assign(wifi, { isDown: false, breaksAt: 20 * MB })
    await page.locator('#notice[data-was-cleared]').waitFor({ state: 'attached' })
    await shows('The connection was lost')
    const url = page.url()
    page.on('dialog', dialog => dialog.accept())
    await page.goto('about:blank')
    wifi.isDown = false
    await page.goto(url)
    await pick('film.mp4')
    await shows('1 of 1 on the computer')
    assert.deepEqual(await saved(), ['film.mp4'])
    assert.ok(film.equals(await readFile(join(inbox, 'film.mp4'))))
    assert.ok(wifi.sent < 39 * MB, `${wifi.sent} bytes were sent`)
  })

  it('does not resume from the partial upload of a different file with the same name and size', async () => {
    await open()
    const url = page.url()
    await writeFiles(phone, { 'film.mp4': randomBytes(8 * MB) })
    wifi.breaksAt = 4 * MB
    await pick('film.mp4')
    await shows('The connection was lost')
    page.on('dialog', dialog => dialog.accept())
    await page.goto('about:blank')
    wifi.isDown = false
    await page.goto(url)
    const other = randomBytes(8 * MB)
    await writeFiles(phone, { 'film.mp4': other })
    await pick('film.mp4')
    await shows('1 of 1 on the computer')
    assert.ok(other.equals(await readFile(join(inbox, 'film.mp4'))))
  })

  it('creates no duplicate of a photo when the upload response is lost or the user selects the photo again', async () => {
    await open()
    await writeFiles(phone, { 'a.jpg': 'photo' })
    const taken = new Date(2020, 1, 2)
    await utimes(join(phone, 'a.jpg'), taken, taken)
    wifi.losesResponses = true
    await pick('a.jpg')
    await shows('The connection was lost')
    wifi.isDown = false
    await shows('✓ Saved')
    await pick('a.jpg')
    await shows('Already on the computer')
    assert.deepEqual(await saved(), ['a.jpg'])
    assert.deepEqual((await stat(join(inbox, 'a.jpg'))).mtime, taken)
  })

  it('uploads a picked or dropped folder, and reports the items that it skips', async () => {
    await open()
    const many = Object.fromEntries(Array.from({ length: 101 }, (_, i) => [`Trip/.git/${i}`, '']))
    await writeFiles(phone, { ...many, 'Trip/day 1/a.jpg': 'a', 'Trip/empty.txt': '', 'b.jpg': 'b' })
    await mkdir(join(phone, 'Trip/nothing'))
    await page.locator('#folder-picker').setInputFiles(join(phone, 'Trip'))
    await shows('2 of 2 on the computer. Left out: 1.')
    await page.reload()
    const session = await page.context().newCDPSession(page)
    const data = { items: [], files: ['Trip', 'b.jpg'].map(name => join(phone, name)), dragOperationsMask: 1 }
    for (const type of ['dragEnter', 'dragOver', 'drop'] as const)
      await session.send('Input.dispatchDragEvent', { type, x: 100, y: 50, data })
    await shows('3 of 3 on the computer. Left out: 2.')
    await shows('the folder is empty')
    if (process.env.SCREENSHOTS) await page.screenshot({ path: join(process.env.SCREENSHOTS, 'dropped.png') })
    assert.deepEqual(await saved(), ['Trip', 'Trip/day 1', 'Trip/day 1/a.jpg', 'Trip/empty.txt', 'b.jpg'])
  })

  it("leaves out a recycle bin and a node's state, and reports them", async () => {
    await open()
    await writeFiles(phone, { 'USB/$RECYCLE.BIN/a': 'a', 'USB/group.json': '{}', 'USB/b.jpg': 'b' })
    await loadIdentity(join(phone, 'USB/key'))

    await page.locator('#folder-picker').setInputFiles(join(phone, 'USB'))

    await shows('1 of 1 on the computer. Left out: 3.')
    assert.deepEqual(await saved(), ['USB', 'USB/b.jpg'])
  })

  it('reports a file that has become unreadable, and sends the next one', async () => {
    await open()
    await writeFiles(phone, { 'a.jpg': 'a', 'gone.jpg': 'b', 'c.jpg': 'c' })
    wifi.isDown = true
    await pick('a.jpg', 'gone.jpg', 'c.jpg')
    await shows('The connection was lost')
    await rm(join(phone, 'gone.jpg'))
    wifi.isDown = false
    await shows('2 of 2 on the computer. Left out: 1.')
    await shows('this item cannot be read')
    assert.deepEqual(await saved(), ['a.jpg', 'c.jpg'])
  })

  it('reports that its URL has expired and disables the file chooser once the expiry time passes', async () => {
    await open({ expiresInMs: 600_000 })
    await page.clock.fastForward(600_000)
    await shows('This address has expired')
    assert.ok(await page.getByRole('button', { name: 'Choose files' }).isDisabled())
  })
})
