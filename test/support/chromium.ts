/**
 * Runs the system's Chromium in headless mode.
 */
import { access, constants, readFile } from 'node:fs/promises'
import { delimiter, join } from 'node:path'
import { type Browser, type BrowserContextOptions, chromium, type Locator, type Page } from 'playwright-core'
import type { ProcessNode } from '../../src/testnet/index.ts'

const NAMES = ['chromium', 'chromium-browser', 'google-chrome']

/** Returns the path of the first Chromium executable on PATH, or undefined if there is none. */
export async function findChromium(): Promise<string | undefined> {
  for (const folder of (process.env.PATH ?? '').split(delimiter)) {
    for (const name of NAMES) {
      const path = join(folder, name)
      const isExecutable = await access(path, constants.X_OK).then(
        () => true,
        () => false
      )
      if (isExecutable) return path
    }
  }
  return undefined
}

const DISABLED_FEATURES = [
  // The address bar's popups cost two seconds of CPU time per window, even in headless mode.
  'WebUIOmniboxPopup',
  'WebUIOmniboxAimPopup',
  'WebUIOmniboxFullPopup',
  // This list replaces Playwright's, so it repeats the features that disturb automation or use the network.
  'AimEnabled',
  'AvoidUnnecessaryBeforeUnloadCheckSync',
  'DestroyProfileOnBrowserClose',
  'HttpsFirstBalancedModeAutoEnable',
  'HttpsUpgrades',
  'LensOverlay',
  'MediaRouter',
  'NetworkTimeServiceQuerying',
  'OptimizationHints',
  'PaintHolding',
  'PreconnectToSearch',
  'SuppressFullscreenFromUnfocusedView'
]

export async function launchChromium(executablePath: string): Promise<Browser> {
  // Chromium's sandbox does not work as root, and containers have too little shared memory.
  const args = [
    '--no-sandbox',
    '--disable-dev-shm-usage',
    '--mute-audio',
    `--disable-features=${DISABLED_FEATURES.join()}`
  ]
  return await chromium.launch({ executablePath, args })
}

export const PHONE = { viewport: { width: 390, height: 844 }, hasTouch: true, isMobile: true } as const
export const LAPTOP = { viewport: { width: 1366, height: 657 } } as const

/** Opens the page of a node as its administrator. Uncaught errors of the page are added to `faults`. */
export async function openPage(
  browser: Browser,
  node: ProcessNode,
  faults: string[],
  options: BrowserContextOptions = LAPTOP
): Promise<Page> {
  const context = await browser.newContext({ locale: 'en-GB', ...options })
  context.setDefaultTimeout(30_000)
  context.on('weberror', error => faults.push(error.error().message))
  const page = await context.newPage()
  const { code } = await post<{ code: string }>(node, '/login/codes')
  await page.goto(`${node.api}/#${code}`)
  await page.locator('.node').waitFor()
  return page
}

/** Calls the API as the owner of the node. */
export async function post<Answer>(node: ProcessNode, path: string, body: object = {}): Promise<Answer> {
  const { token } = JSON.parse(await readFile(join(node.data, 'api.json'), 'utf8'))
  const response = await fetch(`${node.api}/api/v1${path}`, {
    method: 'POST',
    headers: { authorization: `Bearer ${token}`, 'content-type': 'application/json' },
    body: JSON.stringify(body)
  })
  if (!response.ok) throw new Error(await response.text())
  return (await response.json()) as Answer
}

export async function searchFor(page: Page, text: string): Promise<void> {
  await page.getByRole('searchbox').first().fill(text)
  await page.keyboard.press('Enter')
}

/** Presses *Share a folder* or *Send once*: in the header, or in the menu of a phone's bar. */
export async function pressInHeader(page: Page, action: 'Share' | 'Send'): Promise<void> {
  const opener = page.locator('.bottom-bar > .menu-button')
  if (await opener.isVisible()) await opener.click()
  await page
    .locator('.top, .bottom-bar')
    .locator(action === 'Share' ? 'button.main' : 'button[data-sends]')
    .click()
}

/** Agrees to the page's question. @returns its text */
export async function agree(page: Page): Promise<string> {
  const dialog = page.locator('dialog:has(.asked)')
  const question = await dialog.locator('.asked').innerText()
  await dialog.locator('button.main').click()
  await dialog.waitFor({ state: 'detached' })
  return question
}

/** Presses the button that saves through the browser. On the node's computer, it is in a menu. */
export async function saveToDevice(scope: Page | Locator): Promise<void> {
  await scope.locator('.menu-button:not(.place, .line *)').last().click()
  await scope.locator('.menu:popover-open button').last().click()
}
