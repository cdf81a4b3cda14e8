/**
 * Tests the web page without a mouse: each view is reached and used by keyboard alone, and audited with axe.
 */
import assert from 'node:assert/strict'
import { mkdir, readFile, writeFile } from 'node:fs/promises'
import { createRequire } from 'node:module'
import { join } from 'node:path'
import type { AxeResults } from 'axe-core'
import type { Page } from 'playwright-core'
import { eventually, line, type ProcessNode, Testnet } from '../../src/testnet/index.ts'
import { findChromium, launchChromium } from '../support/chromium.ts'
import { picture, sound, writeFiles } from '../support/page-samples.ts'
import { perTest } from '../support/per-test.ts'
import { finishedDownloads } from '../support/transfers-page.ts'

const WITHIN_MS = 30_000
/** Exceeds the number of tab stops in any view. */
const MAX_TABS = 60

describe('the web UI, used by keyboard', () => {
  const test = perTest()

  it('finds and downloads a file, and shows every view without accessibility violations', async function () {
    const chromium = await findChromium()
    if (chromium === undefined) {
      if (this.test) this.test.title += ' [skipped: no chromium, chromium-browser or google-chrome in PATH]'
      return this.skip()
    }
    const net = test.use(
      await Testnet.start({
        nodes: 2,
        node: { pledge: { size: 1e6, forAll: false, peers: [] } },
        topology: line,
        isolation: 'process'
      })
    )
    const [sharer, downloader] = net.nodes as [ProcessNode, ProcessNode]
    const folder = join(sharer.folder, 'Summer')
    await mkdir(folder)
    await writeFile(join(folder, 'cold lake.txt'), 'and clear')
    await writeFile(join(folder, 'cold shore.txt'), 'and wet')
    await writeFiles(folder, {
      'pier.png': picture(1),
      'port.png': picture(2),
      'waves.wav': sound(1, 60_000)
    })
    await sharer.share(folder)
    const browser = test.use(await launchChromium(chromium))
    // The page's Content Security Policy would block injected scripts such as axe.
    const context = await browser.newContext({ locale: 'en-GB', reducedMotion: 'reduce', bypassCSP: true })
    await context.addInitScript(
      await readFile(createRequire(import.meta.url).resolve('axe-core/axe.min.js'), 'utf8')
    )
    const page = await context.newPage()
    page.setDefaultTimeout(WITHIN_MS)
    const { objects } = await downloader.cli('open', '--print')
    await page.goto((objects[0] as unknown as { url: string }).url)
    await page.locator('.net[aria-description="1 online"]').waitFor()
    await audit(page, 'first page')

    await press(page, 'Send once')
    await page.getByRole('button', { name: 'Send text' }).waitFor()
    await audit(page, 'send')
    await press(page, 'Receive from a phone')
    await page.getByRole('img', { name: 'QR code for a phone' }).waitFor()
    await audit(page, 'receive')
    await press(page, 'Stop receiving')
    await press(page, 'Send once')
    await page.getByRole('button', { name: 'Send text' }).waitFor()
    await press(page, 'Send text')
    await page.getByRole('textbox').waitFor()
    await audit(page, 'text')
    await page.keyboard.press('Escape')

    await press(page, 'node0')
    await page.getByRole('link', { name: 'Summer' }).waitFor()
    await press(page, 'Summer')
    await page.getByLabel('Select pier.png').waitFor()
    await tabTo(page, 'Select pier.png')
    await page.keyboard.press('Space')
    await page.getByText('1 selected').waitFor()
    await press(page, 'waves.wav')
    await page.getByText('1 of 1').waitFor()
    await audit(page, 'folder and player')
    await press(page, 'Stop')
    await tabTo(page, 'List')
    await page.keyboard.press('ArrowRight')
    await page.locator('.tiles img').nth(1).waitFor()
    await audit(page, 'pictures')
    await press(page, 'pier.png')
    await press(page, 'Next')
    await page.getByRole('img', { name: 'port.png' }).waitFor()
    await audit(page, 'viewer')
    await page.keyboard.press('Escape')
    await page.getByRole('dialog').waitFor({ state: 'detached' })
    assert.equal(await focused(page), 'pier.png')
    await press(page, 'Home')

    await tabTo(page, 'Search, or enter a code')
    await page.keyboard.type('cold')
    await page.keyboard.press('Enter')
    await page.locator('.hit').nth(1).waitFor()
    await tabTo(page, 'cold lake.txt')
    await page.keyboard.press('Enter')
    await page.getByText('and clear').waitFor()
    await audit(page, 'hits')
    await page.keyboard.press('Escape')
    await page.getByRole('dialog').waitFor({ state: 'detached' })
    await tabTo(page, 'Download cold shore.txt')
    await page.keyboard.press('Enter')
    const path = join(downloader.folder, 'downloads/cold shore.txt')
    const isDownloaded = async (): Promise<boolean> => (await readFile(path, 'utf8').catch(() => '')) !== ''
    await eventually(isDownloaded, { within: WITHIN_MS, what: 'the file' })

    await goTo(page, 'Transfers')
    await finishedDownloads(page).first().waitFor()
    await audit(page, 'transfers')
    await Promise.all([
      sharer.put({ path: folder, replicas: 1 }),
      downloader.put({ path: await noteOf(downloader), replicas: 1 })
    ])
    await goTo(page, 'My shares')
    await page.getByText('1 of 1 replica').waitFor()
    await tabTo(page, 'Share a folder')
    await page.keyboard.press('Enter')
    await page.getByRole('dialog').waitFor()
    await tabTo(page, 'Cancel')
    await page.keyboard.press('Escape')
    await page.getByRole('dialog').waitFor({ state: 'detached' })
    assert.equal(await focused(page), 'Share a folder', 'the focus is back where it was')
    await page.keyboard.press('Enter')
    await page.getByRole('dialog').waitFor()
    await audit(page, 'choice of a folder')
    await page.keyboard.press('Escape')
    await audit(page, 'shares')

    await goTo(page, 'Map')
    await page.getByRole('img', { name: 'Map: you and 1 computer around you.' }).waitFor()
    await audit(page, 'map')
    await page.getByRole('radio', { name: 'Map' }).press('ArrowRight')
    await page.getByRole('columnheader', { name: 'Latency' }).waitFor()
    await audit(page, 'table')
    await page.keyboard.press('ArrowRight')
    await tabTo(page, 'Query all nodes')
    await page.keyboard.press('Enter')
    await page.getByText(/^on \d computers?\./).waitFor()
    await audit(page, 'numbers')
    await goTo(page, 'Settings')
    await page.getByText('Locked by --name at startup.').waitFor()
    await audit(page, 'folded settings')
    await press(page, 'Advanced')
    await tabTo(page, 'Reshare downloads')
    await page.keyboard.press('Space')
    await page.getByRole('button', { name: 'Restart now' }).waitFor()
    await press(page, 'Access')
    await tabTo(page, /^Peer name, PeerId/)
    await page.keyboard.type('node0')
    await page.keyboard.press('Enter')
    await page.getByRole('button', { name: 'Unblock: node0' }).waitFor()
    await audit(page, 'settings')
    await press(page, 'Unblock: node0')
    await page.getByText('Nobody is blocked.').waitFor()
    await press(page, 'More actions')
    await press(page, 'Stop the node')
    await page.getByRole('dialog').waitFor()
    await audit(page, 'question')
    await press(page, 'Stop the node')
    assert.equal((await downloader.run.ended).code, 0)
    await page.getByText('The node has stopped.').waitFor()
  })
})

async function noteOf({ folder }: ProcessNode): Promise<string> {
  const path = join(folder, 'note.txt')
  await writeFile(path, 'keep this')
  return path
}

async function goTo(page: Page, view: string): Promise<void> {
  await tabTo(page, view)
  await page.keyboard.press('Enter')
  await page.getByRole('heading', { name: view, exact: true, level: 1 }).waitFor()
}

async function press(page: Page, name: string): Promise<void> {
  await tabTo(page, name)
  await page.keyboard.press('Enter')
}

async function tabTo(page: Page, name: string | RegExp): Promise<void> {
  const seen: string[] = []
  for (let i = 0; i < MAX_TABS; i++) {
    const label = await focused(page)
    if (typeof name === 'string' ? label === name : name.test(label)) return
    seen.push(label)
    await page.keyboard.press('Tab')
  }
  assert.fail(`Tab never comes to ${name}: ${seen.join(' > ')}`)
}

/** Returns the label or text of the focused element. */
async function focused(page: Page): Promise<string> {
  return await page.evaluate(`(() => {
    const { activeElement: at } = document
    return (at.ariaLabel ?? (at.labels?.[0] ?? at.querySelector('summary b') ?? at).textContent).trim().slice(0, 40)
  })()`)
}

/** Runs axe on the current view, in dark mode at phone width and in light mode at desktop width. */
async function audit(page: Page, view: string): Promise<void> {
  for (const [colorScheme, width] of [
    ['dark', 390],
    ['light', 1280]
  ] as const) {
    await page.emulateMedia({ colorScheme })
    await page.setViewportSize({ width, height: 800 })
    const { violations } = await page.evaluate<AxeResults>('axe.run()')
    const problems = violations.flatMap(({ id, impact, nodes }) =>
      nodes.map(({ html }) => `${impact} ${id}: ${html}`)
    )
    assert.deepEqual(problems, [], `${view}, ${colorScheme}, ${width} px`)
  }
}
