/**
 * `p2pnode receive` as a process: signals, real disks, memory, and its page in a phone-sized browser.
 */
import assert from 'node:assert/strict'
import { execFileSync, spawnSync } from 'node:child_process'
import { once } from 'node:events'
import { mkdir, mkdtemp, readdir, readFile, rm, stat, writeFile } from 'node:fs/promises'
import { request } from 'node:http'
import { createRequire } from 'node:module'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { pipeline } from 'node:stream/promises'
import { readApiFile } from '../../src/adapters/http/index.ts'
import { openClient } from '../../src/client/client.ts'
import { eventually, ProgramRun } from '../../src/testnet/index.ts'
import { findChromium, launchChromium } from '../support/chromium.ts'
import { perTest } from '../support/per-test.ts'
import { requires } from '../support/platform.ts'
import { beginUpload, resultOf, upload, uploadUrl, zeros } from '../support/uploads.ts'

const SOON_MS = 120_000
const MB = 1_000_000
const LARGE_BYTES = 2 * 1024 ** 3

describe('p2pnode receive', function () {
  requires(this, 'Linux')
  const test = perTest()
  let root: string
  let folder: string
  beforeEach(async () => {
    root = await mkdtemp(join(tmpdir(), 'p2pnode-receive-'))
    folder = join(root, 'inbox')
    await mkdir(folder)
  })
  afterEach(() => rm(root, { recursive: true, force: true, maxRetries: 5 }))

  function run(args: string[], prefix: string[] = []): ProgramRun {
    const env = {
      P2PNODE_DATA: join(root, 'data'),
      P2PNODE_DOWNLOADS: join(root, 'downloads'),
      P2PNODE_LISTEN: '/ip4/127.0.0.1/tcp/0',
      P2PNODE_API: '127.0.0.1:0',
      P2PNODE_NO_LAN: '1',
      P2PNODE_NAME: 'ana'
    }
    return test.use(new ProgramRun([...args, '--json'], { env, prefix }))
  }
  const event = (program: ProgramRun, wanted: string): Promise<Record<string, string>> =>
    program.line(({ type }) => type === wanted, SOON_MS)
  async function receive(prefix: string[] = []): Promise<{ receiving: ProgramRun; url: string }> {
    const receiving = run(['receive', folder], prefix)
    return { receiving, url: (await event(receiving, 'ready')).url as string }
  }
  const hasFiles = (count: number, path = folder): Promise<unknown> =>
    eventually(async () => (await readdir(path)).length === count, {
      within: SOON_MS,
      what: `${count} files`
    })

  it('prints its totals and exits with 0 on Ctrl-C', async () => {
    const { receiving, url } = await receive()
    await upload(url, 'a.txt', 'hello')
    await event(receiving, 'received')
    assert.equal((await receiving.end('SIGINT')).code, 0)
    const last = (await Array.fromAsync(receiving.printed())).at(-1)
    assert.deepEqual(last, { type: 'done', files: 1, bytes: 5, refused: 0 })
  })

  it('reports and deletes an upload that Ctrl-C interrupts', async () => {
    const { receiving, url } = await receive()
    beginUpload(uploadUrl(url, 'film.mp4'))
    await event(receiving, 'progress')
    assert.equal((await receiving.end('SIGINT')).code, 130)
    assert.match((await event(receiving, 'error')).message as string, /film\.mp4/)
    assert.deepEqual(await readdir(folder), [])
  })

  it('leaves a partial file after kill -9, which the node deletes at its next start', async () => {
    const { receiving, url } = await receive()
    beginUpload(uploadUrl(url, 'film.mp4'))
    await hasFiles(1)
    await receiving.end('SIGKILL')
    assert.match(String(await readdir(folder)), /^film\.mp4\..*\.part$/)
    run(['start'])
    await hasFiles(0)
  })

  it('aborts an upload that stalls for 60 s', async () => {
    const { receiving, url } = await receive()
    const target = uploadUrl(url, 'film.mp4')
    beginUpload(target)
    assert.equal((await event(receiving, 'refused')).message, 'no data arrived for 60 s')
    assert.deepEqual(await resultOf(target), { failure: 'broken' })
    assert.deepEqual(await readdir(folder), [])
  })

  const canMount = spawnSync('unshare', ['-rm', 'mount', '-t', 'tmpfs', 'none', tmpdir()]).status === 0
  const onSmallDisk = (): string[] => [
    'unshare',
    '-rm',
    'sh',
    '-c',
    'mount -t tmpfs -o size=24m none "$0" && exec "$@"',
    folder
  ]

  it(`refuses an upload and reports the cause when the destination disk is full or unmounted${canMount ? '' : ' [skipped: needs mount namespaces]'}`, async function () {
    if (!canMount) this.skip()
    const { receiving, url } = await receive(onSmallDisk())
    const disk = `/proc/${receiving.pid}/root${folder}`
    const refusal = (pattern: RegExp): Promise<unknown> =>
      receiving.line(({ type, message }) => type === 'refused' && pattern.test(String(message)), SOON_MS)

    const announced = uploadUrl(url, 'announced')
    beginUpload(announced, 100 * MB)
    await refusal(/not enough space/)
    assert.deepEqual(await resultOf(announced), { failure: 'full' })

    // Without a Content-Length there is no check in advance, so the write itself fails.
    const chunked = uploadUrl(url, 'chunked')
    await put(chunked, 40 * MB).catch(() => undefined)
    await refusal(/the disk is full/)
    assert.deepEqual(await resultOf(chunked), { failure: 'full' })
    assert.deepEqual(await readdir(disk), [])
    assert.deepEqual(await upload(url, 'small', 'fits'), { name: 'small' })

    const cut = uploadUrl(url, 'cut')
    const sending = beginUpload(cut, 12)
    await hasFiles(2, disk)
    execFileSync('nsenter', [
      '-t',
      String(receiving.pid),
      '-U',
      '-m',
      '--preserve-credentials',
      'umount',
      '-l',
      folder
    ])
    sending.end('!')
    await refusal(/is not mounted/)
    assert.deepEqual(await resultOf(cut), { failure: 'unmounted' })
    assert.deepEqual(await upload(url, 'later', 'x'), { failure: 'unmounted' })
    assert.deepEqual(await readdir(folder), [])
  })

  async function assertLittleMemory({ pid }: ProgramRun, work: () => Promise<unknown>): Promise<void> {
    const bytesOf = async (field: string): Promise<number> =>
      1024 *
      Number(new RegExp(`${field}:\\s+(\\d+)`).exec(await readFile(`/proc/${pid}/status`, 'utf8'))?.[1])
    // Resets the process's peak RSS (VmHWM).
    await writeFile(`/proc/${pid}/clear_refs`, '5')
    const before = await bytesOf('VmRSS')
    await work()
    const added = (await bytesOf('VmHWM')) - before
    console.log(`      peak memory: ${Math.round(before / MB)} MB + ${Math.round(added / MB)} MB`)
    assert.ok(added < 64 * MB, `${added} bytes were added`)
  }

  it("adds less than 64 MB to the node's memory for a 2 GB upload", async () => {
    const node = run(['start'])
    await event(node, 'ready')
    const { url } = await receive()
    await assertLittleMemory(node, () => put(uploadUrl(url, 'film.mp4'), LARGE_BYTES))
    assert.equal((await stat(join(folder, 'film.mp4'))).size, LARGE_BYTES)
  })

  it("adds less than 64 MB to the node's memory for a 2 GB file dropped on the web UI", async () => {
    const node = run(['start'])
    await event(node, 'ready')
    const { url, token } = (await readApiFile(join(root, 'data'))) ?? assert.fail()
    const client = await openClient(join(root, 'data'), new AbortController().signal)
    for await (const { id } of client.events('POST /drops')) {
      const headers = { authorization: `Bearer ${token}`, 'content-type': 'application/octet-stream' }
      await assertLittleMemory(node, () =>
        put(`${url}/api/v1/drops/${id}/files?path=film.mp4`, LARGE_BYTES, headers)
      )
      break
    }
  })

  for (const [locale, saved, full, lost, send] of [
    ['en-GB', /Saved/, /computer's disk is full/, /stopped receiving/, 'Send text'],
    ['es-ES', /Guardado/, /está lleno/, /dejó de recibir/, 'Enviar texto']
  ] as const)
    it(`serves an upload page for phones in ${locale} (needs Chromium and mount namespaces)`, async function () {
      const chromium = await findChromium()
      if (chromium === undefined || !canMount) return this.skip()
      const { receiving, url } = await receive(onSmallDisk())
      await using browser = await launchChromium(chromium)
      const page = await browser.newPage({ locale, viewport: { width: 390, height: 844 }, isMobile: true })
      const violations: string[] = []
      page.on('console', line => /Content Security/.test(line.text()) && violations.push(line.text()))
      await page.goto(url)
      const hostile = `<img src=x>${'long'.repeat(15)}.jpg`
      const sizes = { 'IMG_2041.jpg': MB, 'film.mp4': 30 * MB, [hostile]: 3 }
      const files = Object.keys(sizes).map(name => join(root, name))
      for (const [name, size] of Object.entries(sizes)) await writeFile(join(root, name), Buffer.alloc(size))
      const [chooser] = await Promise.all([
        page.waitForEvent('filechooser'),
        page.keyboard.press('Tab').then(() => page.locator('#choose').press('Enter'))
      ])
      await chooser.setFiles(files)
      await page.getByRole('textbox').fill('¿café?')
      await page.getByRole('button', { name: send }).click()
      await page.getByText(saved).nth(2).waitFor()
      await page.getByText(full).waitFor()
      const disk = `/proc/${receiving.pid}/root${folder}`
      assert.equal((await readdir(disk)).length, 3)
      assert.equal(await readFile(join(disk, 'text.txt'), 'utf8'), '¿café?')
      assert.equal(await page.getByText(hostile, { exact: true }).count(), 1)
      assert.equal(await page.evaluate('document.documentElement.scrollWidth'), 390)
      assert.deepEqual(violations, [])
      if (process.env.SCREENSHOTS)
        await page.screenshot({ path: join(process.env.SCREENSHOTS, `receive-${locale}.png`) })
      await page.evaluate(
        await readFile(createRequire(import.meta.url).resolve('axe-core/axe.min.js'), 'utf8')
      )
      assert.deepEqual(
        await page.evaluate('axe.run().then(({ violations }) => violations.map(({ id }) => id))'),
        []
      )

      await receiving.end('SIGINT')
      await page.getByRole('button', { name: /film\.mp4/ }).click()
      await page.getByText(lost).waitFor()
    })
})

async function put(url: string, size: number, headers: Record<string, string> = {}): Promise<void> {
  const sending = request(url, { method: 'PUT', headers })
  const [[response]] = await Promise.all([once(sending, 'response'), pipeline(zeros(size), sending)])
  assert.ok(response.resume().statusCode < 300, `status ${response.statusCode}`)
}
