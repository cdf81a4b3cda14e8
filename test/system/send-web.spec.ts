/**
 * Tests `send --web`, which lets a device without p2pnode download files in a browser.
 */
import assert from 'node:assert/strict'
import { execFile } from 'node:child_process'
import { mkdir, mkdtemp, readFile, rm, writeFile } from 'node:fs/promises'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { promisify } from 'node:util'
import { Lan, ProgramRun } from '../../src/testnet/index.ts'
import { ifLan, skipWithoutLan } from '../network/lan-nodes.ts'
import { perTest } from '../support/per-test.ts'

const SOON_MS = 60_000
const run = promisify(execFile)

describe(`sending to a phone on the LAN${ifLan}`, function () {
  this.timeout(120_000)
  const test = perTest()
  let folder: string
  let lan: Lan

  skipWithoutLan()
  beforeEach(async () => {
    folder = await mkdtemp(join(tmpdir(), 'p2pnode-e2e-web-'))
    lan = await Lan.create({ hosts: 2, number: 78 })
  })
  afterEach(async () => {
    await lan[Symbol.asyncDispose]()
    await rm(folder, { recursive: true, force: true, maxRetries: 5 })
  })

  const on = (host: number): string[] => ['ip', 'netns', 'exec', lan.hosts[host]?.namespace as string]

  const send = async (...paths: string[]): Promise<{ sending: ProgramRun; url: string }> => {
    const env = { P2PNODE_DATA: join(folder, 'data'), P2PNODE_DOWNLOADS: join(folder, 'got') }
    const sending = test.use(new ProgramRun(['send', '--web', '--json', ...paths], { prefix: on(0), env }))
    return { sending, url: (await sending.line<{ url: string }>(({ type }) => type === 'web', SOON_MS)).url }
  }

  /** Requests `url` with curl from the phone's host, and returns the status and body. */
  const phone = async (url: string, ...args: string[]): Promise<[status: string, body: Buffer]> => {
    const [command = '', ...prefix] = on(1)
    const path = join(folder, 'answer')
    const curl = ['curl', '-s', '-m', '60', '-o', path, '-w', '%{http_code}', ...args, url]
    const { stdout } = await run(command, [...prefix, ...curl])
    return [stdout, await readFile(path)]
  }

  it('serves a download page, serves the file only at its secret URL, and reports it as sent', async () => {
    const path = join(folder, 'lake <b>.jpg')
    const content = Buffer.alloc(5 * 1024 * 1024 + 7, 'lake')
    await writeFile(path, content)
    const { sending, url } = await send(path)
    assert.match(url, /^http:\/\/[\d.]+:4802\/[\w-]{22}$/)
    const [, page] = await phone(url, '-H', 'accept-language: es-ES')
    assert.match(page.toString(), /te envía<\/p>\s*<h1><bdi>lake &#60;b&#62;\.jpg</)
    const [, link = ''] = /href="([^"]+)"/.exec(page.toString()) ?? []
    assert.deepEqual((await phone(new URL('/file', url).href))[0], '404')
    assert.deepEqual((await phone(new URL(`/${'A'.repeat(22)}/file`, url).href))[0], '404')

    const file = new URL(link, url).href
    const [status, end] = await phone(file, '-r', '5242880-')
    assert.deepEqual([status, end], ['206', content.subarray(5242880)], 'its end alone is not all of it')
    assert.ok(content.equals((await phone(file))[1]))
    await sending.line(
      ({ receivers: [receiver] = [] }: { receivers?: { hasAll: boolean }[] }) => receiver?.hasAll === true,
      SOON_MS
    )
  })

  it('serves a folder as one ZIP archive, with range requests', async () => {
    const summer = join(folder, 'Summer')
    await mkdir(join(summer, 'Iceland'), { recursive: true })
    await writeFile(join(summer, 'Iceland', 'lago frío.txt'), 'cold')
    await writeFile(join(summer, 'empty.txt'), '')
    const { url } = await send(summer)
    const [, half] = await phone(`${url}/file`, '-r', '0-99')
    const [, rest] = await phone(`${url}/file`, '-r', '100-')
    const path = join(folder, 'summer.zip')
    await writeFile(path, Buffer.concat([half, rest]))
    const script =
      'import sys, zipfile; z = zipfile.ZipFile(sys.argv[1]); print(z.testzip(), {n: z.read(n).decode() for n in z.namelist()})'
    const { stdout } = await run('python3', ['-c', script, path])
    assert.equal(stdout, "None {'Summer/Iceland/lago frío.txt': 'cold', 'Summer/empty.txt': ''}\n")
  })
})
