/**
 * Nodes that each have a home folder, and their pages in Chromium.
 */
import assert from 'node:assert/strict'
import { mkdir, mkdtemp, realpath, rm } from 'node:fs/promises'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import type { Page } from 'playwright-core'
import { en } from '../../src/page/words/en.ts'
import { es } from '../../src/page/words/es.ts'
import { eventually } from '../../src/testnet/index.ts'
import { launchChromium } from './chromium.ts'
import { button, inspect, SOON } from './group-pages.ts'
import { type Daemon, startDaemon } from './running-daemon.ts'

/** `P2PNODE_PAGE_LANGUAGE=es` runs a test in Spanish. */
const locale = process.env.P2PNODE_PAGE_LANGUAGE ?? 'en'
export const w = locale === 'es' ? es : en
export const [DELETE, UNDO] = locale === 'es' ? ['Eliminar', 'Deshacer'] : ['Delete', 'Undo']

export async function laptops(chromium: string, resources: AsyncDisposableStack) {
  const root = await realpath(await mkdtemp(join(tmpdir(), 'p2pnode-laptops-')))
  resources.defer(() => rm(root, { recursive: true, force: true, maxRetries: 5 }))
  const browser = resources.use(await launchChromium(chromium))
  const faults: string[] = []
  const start = async (folder: string, name?: string): Promise<Daemon> => {
    const home = join(root, folder)
    await mkdir(home)
    return resources.use(
      await startDaemon(home, { downloads: join(home, 'downloads'), ...(name && { name }) })
    )
  }
  /** Opens a node's page, with the folder picker starting in `root`. */
  const open = async ({ ready, client }: Daemon): Promise<Page> => {
    const page = await browser.newPage({ locale, reducedMotion: 'reduce', bypassCSP: true })
    page.setDefaultTimeout(SOON.within)
    page.on('pageerror', error => faults.push(error.message))
    await page.route(/v1\/folders\??$/, route =>
      route.continue({ url: new URL(`?${new URLSearchParams({ path: root })}`, route.request().url()).href })
    )
    await page.goto(`${ready.api}/#${(await client.request('POST /login/codes')).code}`)
    return page
  }
  /** Starts two nodes: Ben creates a group with an album, and Ana joins both. */
  const family = async () => {
    const [ana, ben] = await Promise.all([start('ana', 'Ana'), start('ben', 'Ben')])
    await ben.node.group.create('García')
    await ana.node.group.join((await ben.node.group.invite('Ana')).link)
    const atBen = (await ben.node.groupFolders.create('Holiday')).path!
    const atAna = (await eventually(() => ana.node.groupFolders.join('Holiday'), SOON)).path!
    return { ana, ben, atAna, atBen }
  }
  return { root, faults, start, open, family }
}

export const press = (page: Page, name: string) => button(page, name).last().press('Enter')
export const visit = (page: Page, name: string) => page.getByRole('link', { name }).first().press('Enter')
export const see = (page: Page, text: string) => page.getByText(text).first().waitFor()
export const pick = (page: Page, name: string) =>
  page.locator('dialog .files button', { hasText: name }).press('Enter')

export function shows(page: Page, ...names: string[]): Promise<void> {
  return eventually(
    async () => assert.deepEqual((await page.locator('.tile .unseen').allTextContents()).sort(), names),
    SOON
  )
}

/** Runs `inspect` only if screenshots are requested, because it is slow. */
export async function inspectIfRequested(page: Page, view: string): Promise<void> {
  if (process.env.P2PNODE_SCREENSHOTS) await inspect(page, `${view}-${locale}`)
}
