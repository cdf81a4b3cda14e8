/**
 * Tests how the Spanish web UI shows the most common errors. The messages come from real nodes.
 */
import assert from 'node:assert/strict'
import { rm, writeFile } from 'node:fs/promises'
import { join } from 'node:path'
import type { Browser, Page } from 'playwright-core'
import { eventually, line, type ProcessNode, Testnet } from '../../src/testnet/index.ts'
import { findChromium, launchChromium, openPage, pressInHeader, searchFor } from '../support/chromium.ts'
import { writeFiles } from '../support/page-samples.ts'
import { listRow } from '../support/transfers-page.ts'

const chromium = await findChromium()

describe(`the Spanish web UI${chromium === undefined ? ' [skipped: no chromium in PATH]' : ''}`, () => {
  const resources = new AsyncDisposableStack()
  const faults: string[] = []
  let browser: Browser
  let own: ProcessNode
  let peer: ProcessNode
  let page: Page

  before(async function () {
    if (chromium === undefined) this.skip()
    const net = resources.use(await Testnet.start({ nodes: 2, topology: line, isolation: 'process' }))
    ;[own, peer] = net.nodes as [ProcessNode, ProcessNode]
    browser = resources.use(await launchChromium(chromium))
  })
  beforeEach(async () => {
    page = await openPage(browser, own, faults, { locale: 'es-ES' })
  })
  afterEach(async () => {
    for (const context of browser.contexts()) await context.close()
    assert.deepEqual(faults.splice(0), [])
  })
  after(() => resources.disposeAsync())

  /** Asserts that a message states its cause in Spanish, and shows the English `detail` only on request. */
  const shows = async (detail: RegExp, cause: RegExp): Promise<void> => {
    const closed = { name: 'Detalles en inglés', expanded: false }
    const message = page.getByRole('button', closed).locator('..').filter({ hasText: cause }).first()
    assert.doesNotMatch(await message.innerText(), detail)
    await message.getByRole('button', closed).click()
    assert.equal(await page.getByText(detail).first().getAttribute('lang'), 'en')
  }

  it('explains invalid share links and transfer codes', async () => {
    await searchFor(page, 'p2p:abc')
    await shows(/not a content id/, /^El enlace no es válido/)
    await searchFor(page, 'p2pe:abc')
    await shows(/key is missing/, /^El enlace no es válido/)
    await searchFor(page, '4821-apricot-fox-qqqqq')
    await shows(/not a valid code word/, /^Una palabra del código/)
    const sender = await openPage(browser, peer, faults)
    await pressInHeader(sender, 'Send')
    await sender.getByRole('button', { name: 'Send text' }).click()
    await sender.getByRole('textbox').fill('hola')
    await sender.getByRole('button', { name: 'Get a code' }).click()
    const words = (await sender.locator('.spoken').innerText()).split(/\W+/)
    await searchFor(page, words.with(3, words[3] === 'fox' ? 'violin' : 'fox').join('-'))
    await shows(/code is wrong/, /^El código es incorrecto/)
  })

  it('explains bad and unreachable addresses', async () => {
    await page.locator('.sidebar .net').click()
    await page.getByRole('button', { name: /^Conectar/ }).click()
    const connect = async (address: string): Promise<void> => {
      await page.locator('[name=address]').fill(address)
      await page.locator('[name=address]').press('Enter')
    }
    await connect('no way')
    await shows(/must be HOST:PORT/, /^La dirección no es válida/)
    await connect(new URL(peer.api).host)
    await shows(/cannot connect/, /^No se pudo conectar con esa dirección/)
  })

  it('explains invalid settings and the results of diagnostic checks', async () => {
    await page.goto(`${own.api}/#/settings`)
    await page.getByText('Red, discos y carpetas').click()
    await shows(/data: .*GB free/, /^(Se puede escribir|Queda poco espacio)/)
    await shows(/^\/ip4\//, /^Este equipo acepta/)
    await page.getByPlaceholder('Sin límite').first().fill('1')
    await page.keyboard.press('Enter')
    await shows(/must be a rate/, /^La velocidad debe ser de al menos 8 KiB\/s/)
  })

  it('explains a missing folder', async () => {
    await page.goto(`${own.api}/#/browse?at=shares&path=gone`)
    await shows(/was not found/, /^El archivo o la carpeta no existe/)
  })

  it('explains why a download cannot be saved', async () => {
    await peer.share(await writeFiles(join(peer.folder, 'Notes'), { 'note.txt': 'note' }))
    await eventually(async () => (await own.search('note ext:txt')).hits.length > 0, { within: 30_000 })
    await searchFor(page, 'note')
    const downloads = join(own.folder, 'downloads')
    await rm(downloads, { recursive: true, force: true })
    await writeFile(downloads, '')
    await page.getByRole('button', { name: 'Descargar note.txt' }).click()
    await page.getByRole('link', { name: 'Error', exact: true }).click()
    await listRow(page, 'note.txt').locator('.chip.bad').waitFor()
    await shows(/not a folder/, /La ruta no es una carpeta/)
  })
})
