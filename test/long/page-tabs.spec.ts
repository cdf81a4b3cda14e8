/**
 * Tests the web UI in many tabs, behind a proxy, with each role, and when a browser API or a request fails.
 */
import assert from 'node:assert/strict'
import { once } from 'node:events'
import { readFile } from 'node:fs/promises'
import { createServer, request } from 'node:http'
import type { AddressInfo } from 'node:net'
import { join } from 'node:path'
import type { Browser, Page } from 'playwright-core'
import { es } from '../../src/page/words/es.ts'
import { eventually, line, type ProcessNode, Testnet } from '../../src/testnet/index.ts'
import {
  findChromium,
  launchChromium,
  openPage,
  PHONE,
  post,
  pressInHeader,
  saveToDevice,
  searchFor
} from '../support/chromium.ts'
import { picture, writeFiles } from '../support/page-samples.ts'

const TABS = 10
const within = { within: 30_000 }
const chromium = await findChromium()

describe(`the web UI in a browser${chromium === undefined ? ' [skipped: no chromium in PATH]' : ''}`, () => {
  const resources = new AsyncDisposableStack()
  const faults: string[] = []
  let browser: Browser
  let own: ProcessNode
  let peer: ProcessNode

  before(async function () {
    if (chromium === undefined) this.skip()
    const node = { rates: { download: 100_000 } }
    const net = resources.use(await Testnet.start({ nodes: 2, topology: line, isolation: 'process', node }))
    ;[own, peer] = net.nodes as [ProcessNode, ProcessNode]
    browser = resources.use(await launchChromium(chromium))
    await peer.share(await writeFiles(join(peer.folder, 'Lakes'), { 'lake.png': picture(1) }))
  })
  afterEach(async () => {
    for (const context of browser.contexts()) await context.close()
    assert.deepEqual(faults.splice(0), [])
  })
  after(() => resources.disposeAsync())

  const tabAt = async (first: Page, hash: string): Promise<Page> => {
    const tab = await first.context().newPage()
    await tab.goto(`${own.api}/${hash}`)
    await tab.locator('.node').waitFor()
    return tab
  }
  /** Fakes a tab's visibility, because a headless browser treats all tabs as visible. */
  const setHidden = (tab: Page, value: boolean): Promise<unknown> =>
    tab.evaluate(`Object.defineProperty(document, 'hidden', { value: ${value}, configurable: true })
      document.dispatchEvent(new Event('visibilitychange'))`)
  const share = async (name: string): Promise<unknown> =>
    await own.share(await writeFiles(join(own.folder, name), { 'a.txt': name }))
  const sendText = async (tab: Page, text: string): Promise<void> => {
    await pressInHeader(tab, 'Send')
    await tab.getByRole('button', { name: 'Send text' }).click()
    await tab.getByRole('textbox').fill(text)
    await tab.getByRole('button', { name: 'Get a code' }).click()
  }

  /**
   * Opens the web UI without Web Locks, as over plain HTTP from another machine, which is not a secure
   * context.
   */
  const openWithoutLocks = async (): Promise<Page> => {
    const page = await openPage(browser, own, faults)
    await page.context().addInitScript('delete Navigator.prototype.locks')
    await page.reload()
    await page.locator('.node').waitFor()
    return page
  }

  it('keeps ten visible tabs up to date, even after the tab that holds the event stream closes or hangs', async () => {
    const first = await openWithoutLocks()
    const tabs: Page[] = []
    for (let i = 0; i < TABS; i++) tabs.push(await tabAt(first, '#/shares'))
    await searchFor(first, 'lake')
    await first.getByRole('button', { name: 'Download lake.png' }).waitFor()
    await share('Before')
    for (const tab of tabs) await tab.getByRole('link', { name: 'Before' }).waitFor()
    await first.close()
    await share('After')
    for (const tab of tabs) await tab.getByRole('link', { name: 'After' }).waitFor()

    const [leader, ...others] = tabs as [Page, ...Page[]]
    for (const tab of others) await setHidden(tab, true)
    await share('Alone')
    await leader.getByRole('link', { name: 'Alone' }).waitFor()
    for (const tab of others) await setHidden(tab, false)
    const debugging = await leader.context().newCDPSession(leader)
    await debugging.send('Debugger.enable')
    await debugging.send('Debugger.pause')
    await share('Hung')
    for (const tab of others) await tab.getByRole('link', { name: 'Hung' }).waitFor()
    await debugging.send('Debugger.disable')
    await share('Resumed')
    for (const tab of tabs) await tab.getByRole('link', { name: 'Resumed' }).waitFor()
  })

  it('updates a hidden tab when it becomes visible', async () => {
    const first = await openWithoutLocks()
    await first.goto(`${own.api}/#/shares`)
    let last = first
    for (let i = 1; i < TABS; i++) {
      await setHidden(last, true)
      last = await tabAt(first, '')
    }
    await searchFor(last, 'glacier')
    await last.getByRole('button', { name: 'Notify me' }).click()
    await peer.share(await writeFiles(join(peer.folder, 'Ice'), { 'glacier.txt': 'cold' }))
    await last.getByText('glacier.txt is now available.').waitFor()
    await share('Meanwhile')
    await setHidden(first, false)
    await first.getByRole('link', { name: 'Meanwhile' }).waitFor()
    await first.getByText('glacier.txt is now available.').waitFor()
  })

  it("sends text by transfer code from two tabs, and refuses a third transfer, which would occupy the browser's last free connection", async () => {
    const first = await openWithoutLocks()
    const [second, third] = [await tabAt(first, ''), await tabAt(first, '')]
    for (const tab of [first, second, third]) {
      await sendText(tab, 'hola <b>ñ</b>')
      await (tab === third ? tab.getByText('Too many sends are open') : tab.locator('.spoken')).waitFor()
    }
    await searchFor(third, 'lake')
    await third.getByRole('button', { name: 'Download lake.png' }).waitFor()
    const { path } = await peer.get({ target: await first.locator('.spoken').innerText() })
    assert.equal(await readFile(path, 'utf8'), 'hola <b>ñ</b>')
    await first.getByText('received everything').waitFor()
    await third.goBack()
    const choosing = third.waitForEvent('filechooser')
    await pressInHeader(third, 'Send')
    await third.getByRole('button', { name: 'Upload and send' }).click()
    await (await choosing).setFiles({ name: 'a.txt', mimeType: 'text/plain', buffer: Buffer.from('a') })
    await third.locator('.spoken').waitFor()
  })

  it('keeps all requests under the path prefix of a reverse proxy', async () => {
    const outside: string[] = []
    const proxy = createServer((incoming, outgoing) => {
      const path = incoming.url ?? ''
      if (!path.startsWith('/p2p/')) return void outgoing.writeHead(404).end(String(outside.push(path)))
      const headers = {
        ...incoming.headers,
        host: new URL(own.api).host,
        ...(incoming.headers.origin && { origin: own.api })
      }
      const forwarded = request(
        `${own.api}${path.slice(4)}`,
        { method: incoming.method, headers },
        response => response.pipe(outgoing.writeHead(response.statusCode ?? 502, response.headers))
      )
      outgoing.on('close', () => forwarded.destroy())
      incoming.pipe(forwarded.on('error', () => outgoing.destroy()))
    }).listen(0, '127.0.0.1')
    resources.defer(() => void proxy.close().closeAllConnections())
    await once(proxy, 'listening')
    const base = `http://127.0.0.1:${(proxy.address() as AddressInfo).port}/p2p/`
    const page = await browser.newPage({ locale: 'en-GB' })
    await page.goto(`${base}#${(await post<{ code: string }>(own, '/login/codes')).code}`)
    await page.locator('.company').getByRole('link', { name: 'node1' }).click()
    await page.getByRole('link', { name: 'Lakes' }).click()
    await page.getByRole('button', { name: 'lake.png' }).click()
    await page.getByRole('img', { name: 'lake.png' }).waitFor()
    await page.keyboard.press('Escape')
    const saving = page.waitForEvent('download')
    await saveToDevice(page)
    assert.ok((await readFile(await (await saving).path())).includes(picture(1)))
    await page.goto(base)
    await sendText(page, 'uploaded')
    await page.locator('.spoken').waitFor()
    await page.goto(`${base}api`)
    const status = page.locator('details', { hasText: /GET \S*\/status/ })
    await status.locator('summary').click()
    await status.getByRole('button', { name: 'Send' }).click()
    await status.getByText('200 OK').waitFor()
    await page.getByRole('link', { name: 'Back to the node' }).click()
    await page.getByRole('searchbox').waitFor()
    assert.deepEqual(outside, [])
  })

  it('shows each role only its permitted actions', async () => {
    const logIn = async (role: string): Promise<Page> => {
      await post(own, '/users', { name: role, password: 'blue danube', role })
      const page = await browser.newPage({ locale: 'en-GB', ...PHONE })
      await page.goto(own.api)
      await page.getByText('I have an account').click()
      await page.getByLabel('Name').fill(role)
      await page.getByLabel('Password').fill('blue danube')
      await page.keyboard.press('Enter')
      await page.locator('.company li').waitFor()
      return page
    }
    const statusOf = (page: Page, calls: string[]): Promise<number[]> =>
      page.evaluate(`Promise.all(${JSON.stringify(calls)}.map(async call => {
        const [method, path] = call.split(' ')
        const headers = { authorization: 'Bearer ' + localStorage.getItem('p2pnode-token') }
        return (await fetch('api/v1' + path, { method, headers })).status
      }))`)
    const forAdmins = [
      'GET /settings',
      'PUT /settings/name',
      'POST /restart',
      'POST /receives',
      'POST /downloads/pause'
    ]

    const user = await logIn('user')
    await user.locator('.bottom-bar > .menu-button').tap()
    const actions = user.locator('.menu:popover-open button')
    await actions.first().waitFor()
    assert.deepEqual(await actions.allTextContents(), ['Share'])
    const choosing = user.waitForEvent('filechooser')
    await actions.tap()
    await (await choosing).setFiles({ name: 'b.txt', mimeType: 'text/plain', buffer: Buffer.from('b') })
    await user.getByRole('radio', { name: 'Everyone' }).check()
    await user.getByRole('dialog').getByRole('button', { name: 'Share', exact: true }).tap()
    await user.getByText('1 file copied and shared.').waitFor()
    await user.getByText('1 file copied and shared.').waitFor({ state: 'detached' })
    await user.locator('.company').getByRole('link', { name: 'node1' }).tap()
    await user.getByRole('link', { name: 'Lakes' }).waitFor()
    await user.goto(`${own.api}/#/settings`)
    await user.getByLabel('Language').waitFor()
    assert.equal(await user.locator('main form').count(), 0)
    assert.deepEqual(new Set(await statusOf(user, forAdmins)), new Set([403]))

    const viewer = await logIn('viewer')
    assert.equal(await viewer.locator('main a, main button').count(), 0)
    await viewer.goto(`${own.api}/#/browse?at=shares`)
    await viewer.getByRole('heading', { name: 'You do not have permission for this' }).waitFor()
    const refused = [...forAdmins, 'GET /listing?place=shares', 'POST /archives']
    assert.deepEqual(new Set(await statusOf(viewer, refused)), new Set([403]))
  })

  it('navigates to a folder from the share list, a search hit, the map and the peer table', async () => {
    await share('Mine')
    const page = await openPage(browser, own, faults)
    const shows = (name: string): Promise<void> => page.getByRole('heading', { name, level: 1 }).waitFor()
    await searchFor(page, 'mine')
    await page.getByRole('link', { name: 'You have it' }).last().click()
    await shows('Mine')
    await page.goto(`${own.api}/#/shares`)
    await page.getByRole('link', { name: 'Mine' }).click()
    await page.getByRole('button', { name: 'a.txt', exact: true }).click()
    await page.getByRole('region', { name: 'a.txt' }).waitFor()
    await page.goto(`${own.api}/#/network`)
    await page.locator('circle[data-peer]').click()
    await shows('node1')
    await page.goBack()
    await page.getByText('Table', { exact: true }).click()
    await page.getByRole('main').getByRole('link', { name: 'node1' }).click()
    await page.getByRole('link', { name: 'Lakes' }).waitFor()
    await peer.share(await writeFiles(join(peer.folder, 'Later'), { 'later.txt': 'later' }))
    await page.getByRole('link', { name: 'Later' }).waitFor()
  })

  it('pauses and resumes all downloads', async () => {
    const folder = await writeFiles(join(peer.folder, 'Big'), {
      'a.bin': Buffer.alloc(2e7, 1),
      'b.bin': Buffer.alloc(2e7, 2)
    })
    await peer.share(folder)
    await eventually(async () => (await own.search('bin')).hits.length === 2, within)
    const page = await openPage(browser, own, faults)
    await searchFor(page, 'bin')
    for (const name of ['a.bin', 'b.bin'])
      await page.getByRole('button', { name: `Download ${name}` }).click()
    await page.getByRole('link', { name: /^Transfers/ }).click()
    await page.getByRole('button', { name: 'Pause: b.bin' }).waitFor()
    await page.getByRole('button', { name: 'Pause all' }).click()
    await page
      .getByRole('button', { name: /^Resume: / })
      .nth(1)
      .waitFor()
    await page.getByRole('button', { name: 'Resume all' }).click()
    await page
      .getByRole('button', { name: /^Pause: / })
      .nth(1)
      .waitFor()
  })

  it('reports a denied clipboard write, a failed logout and an invalid query, in Spanish', async () => {
    await share('Linked')
    await eventually(async () => (await own.shares()).every(({ cid }) => cid !== null), within)
    const page = await openPage(browser, own, faults, {
      locale: 'es-ES',
      permissions: ['clipboard-read', 'clipboard-write']
    })
    await searchFor(page, 'size:big')
    await page.getByText(/^La búsqueda falló\. Este dato no es válido\. Detalles/).waitFor()

    await page.goto(`${own.api}/#/shares`)
    const copy = page.getByRole('button', { name: 'Copiar enlace: Linked' })
    await copy.click()
    await page.getByText('Enlace copiado.').waitFor()
    assert.match(await page.evaluate('navigator.clipboard.readText()'), /^p2p:/)
    await page.evaluate("void (navigator.clipboard.write = () => Promise.reject(new Error('refused')))")
    const offered = page
      .waitForEvent('dialog')
      .then(dialog => dialog.dismiss().then(() => dialog.defaultValue()))
    await copy.click()
    assert.match(await offered, /^p2p:/)
    await page.getByText('Enlace copiado.').waitFor({ state: 'detached' })

    await page.route('**/logout', route => route.abort(), { times: 1 })
    await page.locator('.node').click()
    const logOut = page.getByRole('button', { name: es.leave })
    await logOut.click()
    await page.getByText('Tu sesión sigue abierta.').waitFor()
    await logOut.click()
    await page.getByText(/p2pnode .*open/).waitFor()
  })
})
