/**
 * End-to-end tests of the web page in Chromium, on real nodes.
 */
import assert from 'node:assert/strict'
import { mkdir, mkdtemp, readdir, readFile, rm, writeFile } from 'node:fs/promises'
import { homedir, tmpdir } from 'node:os'
import { dirname, join, sep } from 'node:path'
import type { Browser, Locator, Page } from 'playwright-core'
import { createNode } from '../../src/index.ts'
import { eventually, line, type ProcessNode, ProgramRun, runCli, Testnet } from '../../src/testnet/index.ts'
import { agree, findChromium, launchChromium, pressInHeader, searchFor } from '../support/chromium.ts'
import { freePort } from '../support/free-port.ts'
import { perTest } from '../support/per-test.ts'
import { finishedDownloads, listRow, pressInMenu } from '../support/transfers-page.ts'

const WITHIN_MS = 30_000
/** Names that the page must only display, never interpret. A name cannot contain `/`. */
const HOSTILE = [
  'summer <img src=x onerror=alert(1)>.txt',
  'summer "><script>alert(1)<%2fscript>.html',
  'javascript:alert(1) summer',
  `summer ${'long '.repeat(48)}.txt`,
  'summer \u202egnp.exe',
  'summer مرحبا.txt'
]
const SCRIPT_IN_SVG =
  '<svg xmlns="http://www.w3.org/2000/svg" onload="alert(1)"><script>alert(1)</script></svg>'

describe('the web interface', () => {
  const test = perTest()
  const resources = new AsyncDisposableStack()
  let browser: Browser
  let sharer: ProcessNode
  let downloader: ProcessNode

  before(async function () {
    this.timeout(120_000)
    const chromium = await findChromium()
    if (chromium === undefined) {
      for (const each of this.test?.parent?.tests ?? [])
        each.title += ' [skipped: no chromium, chromium-browser or google-chrome in PATH]'
      this.skip()
    }
    browser = resources.use(await launchChromium(chromium))
    const net = resources.use(await Testnet.start({ nodes: 2, topology: line, isolation: 'process' }))
    ;[sharer, downloader] = net.nodes as [ProcessNode, ProcessNode]
  })

  after(() => resources.disposeAsync())

  const share = async (node: ProcessNode, name: string, files: Record<string, string>): Promise<void> => {
    const folder = join(node.folder, name)
    for (const [name, text] of Object.entries(files)) {
      await mkdir(dirname(join(folder, name)), { recursive: true })
      await writeFile(join(folder, name), text)
    }
    await node.share(folder)
  }

  const addressOf = async (node: ProcessNode): Promise<string> => {
    const { objects } = await node.cli('open', '--print')
    return (objects[0] as unknown as { url: string }).url
  }

  /** Opens a node's page. Dialogs and errors, e.g. from an injected script, are collected in `faults`. */
  const open = async (node: ProcessNode, locale = 'en-GB'): Promise<{ page: Page; faults: string[] }> => {
    const faults: string[] = []
    const page = test.use(await browser.newPage({ locale }))
    page.on('dialog', dialog => void dialog.dismiss().finally(() => faults.push(dialog.message())))
    page.on('pageerror', error => faults.push(error.message))
    page.on('console', message => message.type() === 'error' && faults.push(message.text()))
    page.setDefaultTimeout(WITHIN_MS)
    await page.goto(await addressOf(node))
    return { page, faults }
  }

  /** Moves the open folder picker from the home folder to `path`. */
  const navigate = async (page: Page, verb: string, path: string): Promise<void> => {
    const picker = page.getByRole('dialog')
    for (const folder of homedir().split(sep).filter(Boolean).reverse()) {
      await picker.getByRole('button', { name: `${verb} ${folder}` }).waitFor()
      await picker.getByRole('button', { name: '↑ Up' }).click()
    }
    for (const name of path.split(sep).filter(Boolean))
      await picker
        .locator('.files')
        .getByRole('button')
        .filter({ has: page.getByText(name, { exact: true }) })
        .click()
  }

  /** Drops files on `target`. Each file's content is its name. */
  const drop = async (target: Locator, ...names: string[]): Promise<void> => {
    const dataTransfer = await target.page().evaluateHandle(`(() => {
      const dropped = new DataTransfer()
      for (const name of ${JSON.stringify(names)}) dropped.items.add(new File([name], name))
      return dropped
    })()`)
    await target.dispatchEvent('drop', { dataTransfer })
  }

  const shareWith = async (page: Page, audience: string): Promise<void> => {
    await page.getByRole('dialog').getByLabel(audience).check()
    await shareButton(page).click()
  }

  const shareButton = (page: Page): Locator =>
    page.getByRole('dialog').getByRole('button', { name: 'Share', exact: true })

  const audienceOf = async (name: string): Promise<unknown> =>
    (await sharer.shares()).find(each => each.name === name)?.to

  it('shows how many computers were searched, loads more results on request, and omits a query that resembles a secret from the URL', async () => {
    const net = test.use(await Testnet.start({ nodes: 2, isolation: 'process', node: { cachedEntries: 1 } }))
    const [owner, searcher] = net.nodes as [ProcessNode, ProcessNode]
    const names = ['banana-waffle.txt', ...Array.from({ length: 70 }, (_, i) => `${i}/waltz.txt`)]
    await share(owner, 'Music', Object.fromEntries(names.map(name => [name, name])))
    await eventually(
      async () => assert.equal((await searcher.search('size:>1GB')).done.coverage.filesCovered, 71),
      { within: WITHIN_MS }
    )
    const { page, faults } = await open(searcher)
    await searchFor(page, 'waltz')
    await page.getByText('50 files found.').waitFor()
    await page.getByRole('button', { name: 'Find more' }).click()
    await page.getByText('70 files found.').waitFor()
    await page.getByText('Searched file names on 1 computer.').waitFor()
    await searchFor(page, 'banana-waffle')
    await page.getByRole('button', { name: 'Send it anyway' }).click()
    await page.getByText('1 file found.').waitFor()
    assert.doesNotMatch(page.url(), /waffle/)
    assert.deepEqual(faults, [])
  })

  it('finds files that match a filter but are not on the first page of results', async () => {
    const names = [
      'the last slow polka of the night.jpg',
      ...Array.from({ length: 70 }, (_, i) => `${i}/polka.txt`)
    ]
    await share(sharer, 'Dances', Object.fromEntries(names.map(name => [name, name])))
    await eventually(async () => assert.equal((await downloader.search('polka night')).hits.length, 1), {
      within: WITHIN_MS
    })
    const { page, faults } = await open(downloader)
    await searchFor(page, 'polka')
    await page.getByText('50 files found.').waitFor()
    await page.getByText('Pictures', { exact: true }).click()
    await page.getByText('1 file found.').waitFor()
    await page.getByText('Video', { exact: true }).click()
    await page.getByText('No results match the filters.').waitFor()
    assert.equal(await page.getByText('No results for').count(), 0)
    assert.deepEqual(faults, [])
  })

  it('requires a login code, previews a file without saving or sharing it, and downloads another', async () => {
    await share(sharer, 'Lakes', { 'lake.txt': 'cold and <b>clear</b>', 'shore.txt': 'warm' })
    const { page, faults } = await open(downloader)
    await page.locator('.net[aria-description="1 online"]').waitFor()
    assert.ok(!page.url().includes('#'), page.url())

    await page.getByRole('searchbox').fill('lake')
    await page.keyboard.press('Enter')
    await page.getByRole('button', { name: 'lake.txt', exact: true }).click()
    await page.getByText('cold and <b>clear</b>').waitFor()
    await page.keyboard.press('Escape')
    await page.getByRole('dialog').waitFor({ state: 'detached' })

    await page.getByRole('searchbox').fill('shore')
    await page.keyboard.press('Enter')
    await page.getByRole('button', { name: 'Download shore.txt' }).click()
    await page.getByText('You have it').first().waitFor()
    assert.equal(await readFile(join(downloader.folder, 'downloads/shore.txt'), 'utf8'), 'warm')
    assert.deepEqual(await readdir(join(downloader.folder, 'downloads')), ['shore.txt'])
    assert.doesNotMatch(
      JSON.stringify([await downloader.shares(), await downloader.downloads()]),
      /lake\.txt/
    )
    assert.deepEqual(faults, [])

    const plain = test.use(await browser.newPage())
    await plain.goto(page.url())
    await plain.getByText(/p2pnode .*open/).waitFor()
  }).timeout(120_000)

  it('renders hostile names and files from peers as inert text', async () => {
    const files = Object.fromEntries(HOSTILE.map((name, i) => [name, `<script>alert(${i})</script>`]))
    await share(sharer, 'Summer', { ...files, 'summer.svg': SCRIPT_IN_SVG })
    const { page, faults } = await open(downloader)
    await page.getByRole('searchbox').fill('summer')
    await page.keyboard.press('Enter')
    const rows = page.locator('.hit')
    await page.getByRole('button', { name: 'Contents of Summer' }).click()
    // The folder has a row too.
    await eventually(async () => (await rows.count()) === HOSTILE.length + 2, {
      within: WITHIN_MS,
      what: 'all hits'
    })
    for (const row of (await rows.all()).slice(1)) {
      await row.locator('.name').click()
      await page.locator('dialog .reader section').waitFor()
      assert.equal(await page.locator('dialog script, dialog img[src=x]').count(), 0)
      await page.keyboard.press('Escape')
      await page.getByRole('dialog').waitFor({ state: 'detached' })
    }
    const titles = await page.locator('.hit .name').evaluateAll(names => names.map(name => name.title))
    for (const name of HOSTILE) assert.ok(titles.includes(name), name)
    assert.equal(await page.locator('.found script, .found img[src=x]').count(), 0)
    for (const width of [1440, 320]) {
      await page.setViewportSize({ width, height: 800 })
      assert.equal(
        await page.evaluate('document.documentElement.scrollWidth'),
        width,
        'nothing scrolls sideways'
      )
    }
    assert.deepEqual(faults, [])
  }).timeout(120_000)

  it('sends a folder from the folder picker with a transfer code, and lists the files that were left out @long', async () => {
    const path = join(sharer.folder, 'mail')
    await mkdir(path)
    await writeFile(join(path, 'letter.txt'), 'dear friend')
    await writeFile(join(path, '.env'), 'TOKEN=1')
    const { page: sending } = await open(sharer)
    const choose = sending.getByRole('button', { name: 'Send once', exact: true })
    const picker = sending.getByRole('dialog')
    await choose.click()
    await picker.getByRole('button', { name: '↑ Up' }).click()
    await sending.mouse.click(5, 5)
    await picker.waitFor({ state: 'detached' })
    await choose.click()
    await navigate(sending, 'Send', path)
    await picker.getByRole('button', { name: 'Send mail' }).click()
    await sending.getByText('mail/.env was left out because it may contain credentials.').waitFor()
    const code = (await sending.locator('.spoken').textContent()) ?? ''

    const { page: getting } = await open(downloader)
    // The download ends before the page has the response that describes its start.
    await getting.route('**/downloads', async route => {
      if (route.request().method() !== 'POST') return await route.continue()
      const response = await route.fetch()
      await getting.getByRole('link', { name: 'Transfers' }).click()
      await finishedDownloads(getting).getByText('11 B', { exact: true }).waitFor()
      await getting.getByRole('link', { name: 'Home' }).click()
      await route.fulfill({ response })
    })
    // Types the code as a user would who has only heard it.
    await getting.getByRole('searchbox').fill(code.replaceAll('-', ' ').toUpperCase())
    await getting.keyboard.press('Enter')
    await getting.waitForResponse(response => response.request().method() === 'POST')
    await getting.waitForURL(/transfers/)
    await finishedDownloads(getting).getByText('11 B', { exact: true }).waitFor()
    await sending.getByText('node1 received everything.').waitFor()
    assert.equal(await readFile(join(downloader.folder, 'downloads/mail/letter.txt'), 'utf8'), 'dear friend')
  }).timeout(120_000)

  it('downloads a sent file when the user pastes a `get` command whose --bootstrap address leads to the sender', async () => {
    const path = join(sharer.folder, 'far.txt')
    await writeFile(path, 'from afar')
    const [data, downloads] = [join(sharer.folder, 'far-data'), join(sharer.folder, 'far-downloads')]
    await using sender = await createNode({ data, downloads, lan: false, listen: '127.0.0.1:0' })
    const [address] = sender.node.status().addresses
    const { page } = await open(downloader)
    const signal = AbortSignal.timeout(WITHIN_MS)
    for await (const event of sender.node.send({ paths: [path] }, { signal })) {
      if (event.type !== 'code') continue
      await page.getByRole('searchbox').fill(`${event.command} --bootstrap ${address}`)
      await page.keyboard.press('Enter')
    }
    assert.equal(await readFile(join(downloader.folder, 'downloads/far.txt'), 'utf8'), 'from afar')
  })

  it('asks who may see files uploaded by drag and drop, and does not change the sharing of earlier uploads', async () => {
    const { page } = await open(sharer)
    await page.getByRole('link', { name: 'My shares' }).click()
    await drop(page.locator('.mine-here'), 'postcard.txt', 'payslip.txt')
    await page.getByText('Who may see postcard.txt and 1 more?').waitFor()
    assert.ok(await shareButton(page).isDisabled())
    assert.equal(await audienceOf('postcard.txt'), undefined)
    await shareWith(page, 'Everyone')
    await page.getByText('2 files copied and shared.').waitFor()
    await page.getByLabel('Visible to: postcard.txt').click()
    await shareWith(page, 'Local network')
    await pressInMenu(listRow(page, 'payslip.txt'), 'Stop sharing')
    assert.match(await agree(page), /The copy made for sharing stays in .*dropped.payslip\.txt/)
    await page.getByText('payslip.txt').waitFor({ state: 'detached' })

    await drop(page.locator('.mine-here'), 'fish.txt')
    await page.getByText('Who may see fish.txt?').waitFor()
    await drop(page.getByRole('dialog'), 'fish.txt', 'id_rsa')
    await shareWith(page, 'Everyone')
    await page.getByText('Who may see fish.txt and 1 more?').waitFor()
    await eventually(async () => (await downloader.search('fish')).hits.length === 1, { within: WITHIN_MS })
    assert.deepEqual([await audienceOf('postcard.txt'), await audienceOf('payslip.txt')], ['lan', undefined])
    await shareWith(page, 'Local network')
    await page.getByText('fish.txt: This file is already shared with everyone.').waitFor()
    await page.getByText('id_rsa was left out because it looks like a private key.').waitFor()

    await rm(join(sharer.folder, 'downloads/dropped/postcard.txt'))
    await sharer.cli('scan')
    await page.getByText('postcard.txt was left out. A file or folder is missing').waitFor()
  }).timeout(120_000)

  it('says that many loose files become one share, and shares them as one @long', async () => {
    const { page } = await open(sharer)
    await drop(page.locator('main'), ...Array.from({ length: 21 }, (_, i) => `scan ${i}.txt`))
    await page.getByText('More than 20 loose files are shared together').waitFor()
    await shareWith(page, 'Everyone')
    await eventually(
      async () => /Dropped \d{4}-/.test(JSON.stringify((await sharer.cli('shares')).objects)),
      { within: WITHIN_MS }
    )
  }).timeout(120_000)

  it('sends a drag-and-dropped file with a transfer code without making it searchable, then deletes the temporary upload', async () => {
    const { page } = await open(sharer, 'es-ES')
    await drop(page.locator('[data-sends]'), 'passport.txt')
    const target = (await page.locator('.spoken').textContent()) ?? ''
    await page.getByText('Solo para quien tenga su código.').waitFor()
    const [listed] = (await sharer.cli('shares')).objects
    assert.partialDeepStrictEqual(listed, { sends: [{ name: 'passport.txt' }] })
    assert.deepEqual((await downloader.search('passport')).hits, [])
    assert.equal(await readFile((await downloader.get({ target })).path, 'utf8'), 'passport.txt')
    const isDeleted = async (): Promise<boolean> =>
      (await readdir(join(sharer.folder, 'downloads'))).every(name => name === 'dropped')
    await eventually(isDeleted, { within: WITHIN_MS })
  }).timeout(120_000)

  it('asks for the audience of a folder before it shares it', async () => {
    const path = join(sharer.folder, 'Taxes')
    await mkdir(path)
    const { page } = await open(sharer)
    await pressInHeader(page, 'Share')
    await navigate(page, 'Share', path)
    await page.getByRole('button', { name: 'Share Taxes' }).click()
    await page.getByText('Who may see Taxes?').waitFor()
    assert.equal(await audienceOf('Taxes'), undefined)
    await shareWith(page, 'node1')
    await page.getByLabel('Visible to: Taxes').waitFor()
    assert.deepEqual(await audienceOf('Taxes'), [downloader.peerId])
  }).timeout(120_000)

  it('reports that the node has stopped, and reconnects automatically when it restarts @long', async () => {
    const folder = await mkdtemp(join(tmpdir(), 'p2pnode-page-'))
    test.use({ [Symbol.asyncDispose]: () => rm(folder, { recursive: true, force: true, maxRetries: 5 }) })
    const own = ['--data', join(folder, 'data'), '--downloads', join(folder, 'downloads')]
    const isolated = ['--listen', '/ip4/127.0.0.1/tcp/0', '--no-lan', '--no-dht', '--no-dial']
    const api = ['--api', `127.0.0.1:${await freePort()}`]
    const begin = async (): Promise<ProgramRun> => {
      const run = test.use(new ProgramRun(['start', '--json', '--name', 'ana', ...own, ...isolated, ...api]))
      await run.line(({ type }) => type === 'ready', WITHIN_MS)
      return run
    }
    const first = await begin()
    const { objects } = await runCli([], ['open', '--print', '--json', ...own.slice(0, 2)])
    const page = test.use(await browser.newPage({ locale: 'es-ES' }))
    page.setDefaultTimeout(WITHIN_MS)
    await page.goto((objects[0] as unknown as { url: string }).url)
    await page.getByText('Este nodo no busca personas en la red local').waitFor()
    await drop(page.locator('[data-sends]'), 'carta.txt')
    await page.locator('.spoken').waitFor()
    await first.end('SIGTERM')
    await page.getByText('El envío terminó porque el nodo se detuvo.').waitFor()
    await page.getByText('p2pnode no responde.').waitFor()
    await begin()
    await page.getByText('p2pnode no responde.').waitFor({ state: 'detached' })
  }).timeout(120_000)
})
