/**
 * Real nodes (two by default) that are not yet connected, and their web pages in Chromium.
 */
import assert from 'node:assert/strict'
import { readFile } from 'node:fs/promises'
import { createRequire } from 'node:module'
import { join } from 'node:path'
import type { AxeResults } from 'axe-core'
import type { Browser, BrowserContextOptions, Locator, Page } from 'playwright-core'
import { en } from '../../src/page/words/en.ts'
import { eventually, type ProcessNode, Testnet } from '../../src/testnet/index.ts'
import { launchChromium } from './chromium.ts'

const axe = await readFile(createRequire(import.meta.url).resolve('axe-core/axe.min.js'), 'utf8')

export const SOON = { within: 30_000 }

export class GroupPages {
  /** Uncaught errors of the pages. */
  readonly faults: string[] = []
  /** Every URL that a page has requested or shown. */
  readonly urls: string[] = []
  readonly net: Testnet
  readonly #browser: Browser

  private constructor(net: Testnet, browser: Browser) {
    this.net = net
    this.#browser = browser
  }

  /** @param nodes - the options of each node */
  static async start(
    chromium: string,
    resources: AsyncDisposableStack,
    nodes: readonly Parameters<Testnet['add']>[1][] = [
      {},
      { dial: true, pledge: { size: 1e6, forAll: true, peers: [] } }
    ]
  ): Promise<GroupPages> {
    const net = resources.use(await Testnet.start({ nodes: 0, isolation: 'process' }))
    const addAll = async (): Promise<void> => {
      for (const options of nodes) await net.add([], options)
    }
    const [browser] = await Promise.all([
      launchChromium(chromium).then(launched => resources.use(launched)),
      addAll()
    ])
    return new GroupPages(net, browser)
  }

  path(node: number, ...parts: string[]): string {
    return join(this.net.node(node).folder, ...parts)
  }

  async open(node: number, options: BrowserContextOptions = {}): Promise<Page> {
    const page = await this.#browser.newPage({ locale: 'en-GB', reducedMotion: 'reduce', ...options })
    page.on('pageerror', error => this.faults.push(error.message))
    page.on('request', request => this.urls.push(request.url()))
    page.on('framenavigated', frame => this.urls.push(frame.url()))
    page.setDefaultTimeout(SOON.within)
    const { objects } = await (this.net.node(node) as ProcessNode).cli('open', '--print')
    await page.goto(String(objects[0]?.url))
    await page.locator('.node').waitFor({ state: 'attached' })
    return page
  }

  assertClean(): void {
    assert.deepEqual(this.faults, [])
    assert.deepEqual(
      this.urls.filter(url => url.includes('p2pnode-group')),
      []
    )
  }
}

export function button(scope: Page | Locator, name: string): Locator {
  return scope.getByRole('button', { name, exact: true })
}

export async function enter(field: Locator, text: string): Promise<void> {
  await field.fill(text)
  await field.press('Enter')
}

/** Submits the invitation dialog of the group's page. @param w - the page's strings */
export async function invite(page: Page, name: string, w = en): Promise<void> {
  await button(page.locator('.title'), w.group.invite).click()
  await enter(page.getByLabel(w.group.label), name)
  await page.getByLabel(w.group.label).waitFor({ state: 'detached' })
}

/**
 * Checks a view's accessibility with axe, in a narrow and a wide viewport. Saves screenshots in the folder
 * `P2PNODE_SCREENSHOTS`, if set. The page must be opened with `bypassCSP`.
 */
export async function inspect(page: Page, view: string): Promise<void> {
  if (await page.evaluate('!window.axe')) await page.evaluate(axe)
  for (const [colorScheme, width] of [
    ['dark', 390],
    ['light', 1366]
  ] as const) {
    await page.emulateMedia({ colorScheme })
    await page.setViewportSize({ width, height: 800 })
    const folder = process.env.P2PNODE_SCREENSHOTS
    if (folder) await page.screenshot({ path: join(folder, `${view}-${width}.png`), fullPage: true })

    // The page may still be drawing itself again, so that axe sees the colours of both schemes.
    const isAccessible = async () => {
      const { violations } = await page.evaluate<AxeResults>('axe.run()')
      const found = violations.flatMap(({ id, nodes }) => nodes.map(({ html }) => `${id}: ${html}`))
      assert.deepEqual(found, [], `${view}, ${width} px`)
    }
    await eventually(isAccessible, { within: 30_000 })
    assert.ok(await page.evaluate(`document.documentElement.scrollWidth <= ${width}`), `${view} overflows`)
    assert.equal(await page.locator('img[src=x], bdi > i').count(), 0, 'a name became markup')
  }
}
