/**
 * Runs the documented uses of the HTTP API against a real node.
 */

import assert from 'node:assert/strict'
import { execFile, spawnSync } from 'node:child_process'
import { readFile } from 'node:fs/promises'
import { join } from 'node:path'
import { promisify } from 'node:util'
import { type ProcessNode, Testnet } from '../../src/testnet/index.ts'
import { findChromium, launchChromium } from '../support/chromium.ts'
import { perTest } from '../support/per-test.ts'
import { requires } from '../support/platform.ts'

const WITHIN_MS = 30_000

describe('the HTTP API', () => {
  const test = perTest()

  const start = async (): Promise<ProcessNode> =>
    test.use(await Testnet.start({ nodes: 1, isolation: 'process', node: { dht: true } }))
      .nodes[0] as ProcessNode

  it('runs the shell examples in docs/reference/api.md', async function () {
    requires(this, 'a POSIX shell')
    if (spawnSync('curl', ['--version']).status !== 0) {
      ;(this.test as { title: string }).title += ' [skipped: no curl]'
      this.skip()
    }
    const node = await start()
    const friend = test
      .use(await Testnet.start({ nodes: 1, node: { dht: true, listen: ['/ip4/127.0.0.1/tcp/0'] } }))
      .node(0)
    const text = await readFile('docs/reference/api.md', 'utf8')
    const lines = [...text.matchAll(/^```sh\n(.*?)^```$/gms)].map(([, block]) => block).join('echo\n')
    const env = { ...process.env, friend: friend.address, P2PNODE_DATA: join(node.folder, 'data') }
    const { stdout } = await promisify(execFile)('bash', ['-ec', lines], { cwd: node.folder, env })
    assert.equal(await readFile(join(node.folder, 'lake-copy.txt'), 'utf8'), 'cold and clear\n')
    assert.match(stdout, /"op":"sum","name":"temperature","value":"8.5"/)
    assert.match(stdout, /"content":"roses are red"/)
    for (const start of ['neighbors":[', 'predecessor":', 'successor":'])
      assert.ok(stdout.includes(`"${start}{"peerId":"${friend.peerId}"`), start)
    assert.equal((await node.run.ended).code, 0)
  }).timeout(120_000)

  it('can be called from its interactive documentation page in a browser', async function () {
    const chromium = await findChromium()
    if (chromium === undefined) {
      ;(this.test as { title: string }).title += ' [skipped: no chromium]'
      this.skip()
    }
    const node = await start()
    const browser = test.use(await launchChromium(chromium))
    const page = await browser.newPage()
    const faults: string[] = []
    page.on('pageerror', error => faults.push(error.message))
    page.on('console', message => message.type() === 'error' && faults.push(message.text()))
    page.setDefaultTimeout(WITHIN_MS)
    const { url } = (await node.cli('open', '--print')).objects[0] as unknown as { url: string }
    await page.goto(url.replace('/#', '/api#'))
    const call = (name: string) => page.locator('details', { has: page.getByText(name, { exact: true }) })
    await call('GET /api/v1/values').locator('summary').click()
    await call('POST /api/v1/values').locator('summary').click()
    await call('POST /api/v1/values').getByRole('button', { name: 'Send' }).click()
    await call('POST /api/v1/values').getByText('201 Created').waitFor()
    await call('GET /api/v1/values').getByRole('button', { name: 'Send' }).click()
    await call('GET /api/v1/values').getByText('"-3.5"').waitFor()
    assert.deepEqual(faults, [])
  }).timeout(120_000)
})
