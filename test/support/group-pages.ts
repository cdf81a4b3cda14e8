/**
 * Two real nodes that do not know each other, and their pages in Chromium.
 */
import assert from 'node:assert/strict'
import { join } from 'node:path'
import type { Browser, BrowserContextOptions, Locator, Page } from 'playwright-core'
import { type ProcessNode, Testnet } from '../../src/testnet/index.ts'
import { launchChromium } from './chromium.ts'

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

  static async start(chromium: string, resources: AsyncDisposableStack): Promise<GroupPages> {
    const net = resources.use(await Testnet.start({ nodes: 0, isolation: 'process' }))
    const [browser] = await Promise.all([
      launchChromium(chromium).then(launched => resources.use(launched)),
      net.add([]).then(() => net.add([], { dial: true, pledge: { size: 1e6, forAll: true, peers: [] } }))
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
