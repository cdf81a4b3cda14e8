/**
 * The page without a mouse: each view is reached and used by keyboard alone, and looked at by axe.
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

const WITHIN_MS = 30_000
/** More than any view has places to stop at. */
const MOST_TABS = 60

describe('the page by keyboard', () => {
  const test = perTest()

  it('finds and gets a file, shows every view, and nothing in them hinders a screen reader', async function () {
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
    const [sharer, getter] = net.nodes as [ProcessNode, ProcessNode]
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
    // The policy of the page keeps out scripts that are not its own, such as axe.
    const context = await browser.newContext({ locale: 'en-GB', reducedMotion: 'reduce', bypassCSP: true })
    await context.addInitScript(
      await readFile(createRequire(import.meta.url).resolve('axe-core/axe.min.js'), 'utf8')
    )
    const page = await context.newPage()
    page.setDefaultTimeout(WITHIN_MS)
    const { objects } = await getter.cli('open', '--print')
    await page.goto((objects[0] as unknown as { url: string }).url)
    await page.getByText(/^node0 shares \d items? with you\.$/).waitFor()
    await look(page, 'first page')

    await press(page, 'Show the QR code')
    await page.getByRole('img', { name: 'QR code for a phone' }).waitFor()
    await look(page, 'receive')
    await press(page, 'Stop receiving')
    await press(page, 'Send text')
    await page.getByRole('textbox').waitFor()
    await look(page, 'text')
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
    await look(page, 'folder and player')
    await press(page, 'Stop')
    await tabTo(page, 'List')
    await page.keyboard.press('ArrowRight')
    await page.locator('.tiles img').nth(1).waitFor()
    await look(page, 'pictures')
    await press(page, 'pier.png')
    await press(page, 'Next')
    await page.getByRole('img', { name: 'port.png' }).waitFor()
    await look(page, 'viewer')
    await page.keyboard.press('Escape')
    await page.getByRole('dialog').waitFor({ state: 'detached' })
    assert.equal(await focused(page), 'pier.png')
    await press(page, 'p2pnode')

    await tabTo(page, 'A word or a code')
    await page.keyboard.type('cold')
    await page.keyboard.press('Enter')
    await page.locator('.hit').nth(1).waitFor()
    await tabTo(page, 'cold lake.txt')
    await page.keyboard.press('Enter')
    await page.getByText('and clear').waitFor()
    await look(page, 'hits')
    await tabTo(page, 'Get cold shore.txt')
    await page.keyboard.press('Enter')
    const path = join(getter.folder, 'downloads/cold shore.txt')
    const isHere = async (): Promise<boolean> => (await readFile(path, 'utf8').catch(() => '')) !== ''
    await eventually(isHere, { within: WITHIN_MS, what: 'the file' })

    await goTo(page, 'Transfers')
    await page
      .getByText(/^Downloaded\./)
      .first()
      .waitFor()
    await look(page, 'transfers')
    await Promise.all([
      sharer.put({ path: folder, replicas: 1 }),
      getter.put({ path: await noteOf(getter), replicas: 1 })
    ])
    await goTo(page, 'My shares')
    await page.getByText('1 of 1 copy.').waitFor()
    await tabTo(page, 'Choose a folder')
    await page.keyboard.press('Enter')
    await tabTo(page, 'Cancel')
    await look(page, 'choice of a folder')
    await page.keyboard.press('Escape')
    await page.getByRole('dialog').waitFor({ state: 'detached' })
    assert.equal(await focused(page), 'Choose a folder', 'the focus is back where it was')
    await look(page, 'shares')

    await goTo(page, 'Network')
    await page.getByRole('img', { name: 'Map: you and 1 computer around you.' }).waitFor()
    await look(page, 'map')
    await tabTo(page, 'Map')
    await page.keyboard.press('ArrowRight')
    await page.getByRole('columnheader', { name: 'Latency' }).waitFor()
    await look(page, 'table')
    await page.keyboard.press('ArrowRight')
    await tabTo(page, 'Query all nodes')
    await page.keyboard.press('Enter')
    await page.getByText(/^on \d computers?\./).waitFor()
    await look(page, 'numbers')
    await tabTo(page, /^node1/)
    await page.keyboard.press('Enter')
    await page.getByText('Downloads are saved in').waitFor()
    await tabTo(page, 'Accounts')
    await page.keyboard.press('Enter')
    await tabTo(page, 'Add account')
    await look(page, 'this node')
    await press(page, 'Settings and checks')
    await page.getByText('Set with --name at startup.').waitFor()
    await tabTo(page, 'Reshare downloads')
    await page.keyboard.press('ArrowDown')
    await press(page, 'Save: Reshare downloads')
    await page.getByRole('button', { name: 'Restart now' }).waitFor()
    await tabTo(page, /^Peer name, PeerId/)
    await page.keyboard.type('node0')
    await page.keyboard.press('Enter')
    await page.getByRole('button', { name: 'Unblock: node0' }).waitFor()
    await look(page, 'settings')
    await press(page, 'Unblock: node0')
    await page.getByText('Nobody is blocked.').waitFor()
    page.once('dialog', dialog => void dialog.accept())
    await press(page, 'Stop the node')
    assert.equal((await getter.run.ended).code, 0)
    await page.getByText('The node has stopped.').waitFor()
  })
})

async function noteOf({ folder }: ProcessNode): Promise<string> {
  const path = join(folder, 'note.txt')
  await writeFile(path, 'keep this')
  return path
}

async function goTo(page: Page, place: string): Promise<void> {
  await tabTo(page, place)
  await page.keyboard.press('Enter')
  await page.getByRole('heading', { name: place, exact: true, level: 1 }).waitFor()
}

async function press(page: Page, name: string): Promise<void> {
  await tabTo(page, name)
  await page.keyboard.press('Enter')
}

async function tabTo(page: Page, name: string | RegExp): Promise<void> {
  const seen: string[] = []
  for (let i = 0; i < MOST_TABS; i++) {
    const now = await focused(page)
    if (typeof name === 'string' ? now === name : name.test(now)) return
    seen.push(now)
    await page.keyboard.press('Tab')
  }
  assert.fail(`Tab never comes to ${name}: ${seen.join(' > ')}`)
}

/** What the element with the focus says. */
async function focused(page: Page): Promise<string> {
  return await page.evaluate(`(() => {
    const { activeElement: at } = document
    return (at.ariaLabel ?? at.labels?.[0]?.textContent ?? at.textContent).trim().slice(0, 40)
  })()`)
}

/** In both colours, and as wide as a desk and a phone. */
async function look(page: Page, view: string): Promise<void> {
  for (const [colorScheme, width] of [
    ['dark', 390],
    ['light', 1280]
  ] as const) {
    await page.emulateMedia({ colorScheme })
    await page.setViewportSize({ width, height: 800 })
    const { violations } = await page.evaluate<AxeResults>('axe.run()')
    const told = violations.flatMap(({ id, impact, nodes }) =>
      nodes.map(({ html }) => `${impact} ${id}: ${html}`)
    )
    assert.deepEqual(told, [], `${view}, ${colorScheme}, ${width} px`)
  }
}
