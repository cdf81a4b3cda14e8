/**
 * Tests a viewer account that opens a node's web UI remotely. A second loopback address stands in for another
 * machine.
 */
import assert from 'node:assert/strict'
import { mkdtemp, readFile, rm, writeFile } from 'node:fs/promises'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { ProgramRun } from '../../src/testnet/index.ts'
import { findChromium, launchChromium } from '../support/chromium.ts'
import { perTest } from '../support/per-test.ts'

const WITHIN_MS = 30_000
const ANA = { name: 'ana', password: 'blue danube', role: 'viewer' }
/** API requests that the web UI hides from a viewer. The test sends them anyway. */
const REFUSED = [
  ['GET', '/search?text=lake'],
  ['GET', '/folders'],
  ['PUT', '/files?path=a.txt'],
  ['POST', '/downloads'],
  ['POST', '/sends'],
  ['POST', '/receives'],
  ['POST', '/users'],
  ['POST', '/leave']
]

describe('a view-only account in the web UI', () => {
  const test = perTest()

  it("sees the node's shares without any action buttons, and receives HTTP 403 for API requests outside its role", async function () {
    const chromium = await findChromium()
    if (chromium === undefined) {
      if (this.test) this.test.title += ' [skipped: no chromium, chromium-browser or google-chrome in PATH]'
      return this.skip()
    }
    const folder = await mkdtemp(join(tmpdir(), 'p2pnode-viewer-'))
    test.use({ [Symbol.asyncDispose]: () => rm(folder, { recursive: true, force: true, maxRetries: 5 }) })
    await writeFile(join(folder, 'lake.txt'), 'cold')
    const own = ['--data', join(folder, 'data'), '--downloads', join(folder, 'downloads')]
    const isolated = ['--listen', '/ip4/127.0.0.1/tcp/0', '--no-lan', '--no-dht', '--no-dial']
    const share = ['--share', join(folder, 'lake.txt')]
    const run = test.use(
      new ProgramRun(['start', '--json', ...own, ...isolated, ...share, '--api', '127.0.0.2:0'])
    )
    const { api } = await run.line<{ api: string }>(({ type }) => type === 'ready', WITHIN_MS)
    const { token } = JSON.parse(await readFile(join(folder, 'data', 'api.json'), 'utf8'))
    const added = await fetch(`${api}/api/v1/users`, {
      method: 'POST',
      headers: { authorization: `Bearer ${token}`, 'content-type': 'application/json' },
      body: JSON.stringify(ANA)
    })
    assert.equal(added.status, 201)

    const browser = test.use(await launchChromium(chromium))
    const page = await browser.newPage({ locale: 'en-GB' })
    page.setDefaultTimeout(WITHIN_MS)
    await page.goto(api)
    await page.getByLabel('Name').fill(ANA.name)
    await page.getByLabel('Password').fill('red danube')
    await page.keyboard.press('Enter')
    await page.getByText('incorrect name or password').waitFor()
    await page.getByLabel('Password').fill(ANA.password)
    await page.keyboard.press('Enter')

    await page.getByRole('heading', { name: 'View-only access' }).waitFor()
    assert.equal(await page.getByRole('searchbox').count(), 0)
    await page.getByRole('link', { name: 'My shares' }).click()
    await page.getByText('lake.txt').waitFor()
    assert.deepEqual(await page.locator('main button:not(.menu-button)').allTextContents(), [])
    await page.getByText('Visible to: Everyone').waitFor()
    await page.evaluate(`{
      const dataTransfer = new DataTransfer()
      dataTransfer.items.add(new File([], 'a.txt'))
      dispatchEvent(new DragEvent('drop', { dataTransfer }))
    }`)
    await page.getByText('Your account is view-only.').waitFor()

    const statuses = await page.evaluate(async requests => {
      const headers = { authorization: `Bearer ${localStorage.getItem('p2pnode-token')}` }
      return await Promise.all(
        requests.map(
          async ([method = '', path]) => (await fetch(`/api/v1${path}`, { method, headers })).status
        )
      )
    }, REFUSED)
    assert.deepEqual(
      statuses,
      REFUSED.map(() => 403)
    )
  }).timeout(120_000)
})
