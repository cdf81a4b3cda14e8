/**
 * The main flow of the page in the system's Firefox.
 */
import assert from 'node:assert/strict'
import { spawnSync } from 'node:child_process'
import { once } from 'node:events'
import { createServer, request } from 'node:http'
import type { AddressInfo } from 'node:net'
import { join } from 'node:path'
import { setTimeout as sleep } from 'node:timers/promises'
import { firefox } from 'playwright-core'
import { eventually, type ProcessNode, Testnet } from '../../src/testnet/index.ts'
import { LAPTOP, post, searchFor } from '../support/chromium.ts'
import { writeFiles } from '../support/page-samples.ts'

const executablePath = spawnSync('sh', ['-c', 'command -v firefox-esr || command -v firefox'])
  .stdout?.toString()
  .trim()
const PREFERENCES = {
  'media.autoplay.default': 0,
  'media.cubeb.force_mock_context': true,
  'network.dns.disabled': true
}
/** A silent MP3 frame of 320 kbit/s, which lasts 26 ms. */
const FRAME = Buffer.concat([Buffer.from('fffbe064', 'hex')], 1_044)
const BUFFERED_BYTES = 350 * FRAME.length

/** A proxy that stalls a track after nine seconds of sound, until it has been cut once. */
async function startLine(node: ProcessNode) {
  let isCut = false
  let hasRecovered = false
  const server = createServer((incoming, outgoing) => {
    if (isCut) return void incoming.socket.resetAndDestroy()

    const { method, url = '' } = incoming
    const headers = { ...incoming.headers, host: new URL(node.api).host, origin: node.api }
    const forwarded = request(node.api + url, { method, headers }, response => {
      outgoing.writeHead(response.statusCode!, response.headers)
      if (hasRecovered || response.headers['content-type'] !== 'audio/mpeg') response.pipe(outgoing)
      else
        void response.toArray().then(
          parts => outgoing.write(Buffer.concat(parts).subarray(0, BUFFERED_BYTES)),
          () => outgoing.destroy()
        )
    })
    incoming.pipe(forwarded.on('error', () => outgoing.destroy()))
  })
  await once(server.listen(0, '127.0.0.1'), 'listening')

  return {
    url: `http://127.0.0.1:${(server.address() as AddressInfo).port}`,
    async cutFor(ms: number) {
      isCut = true
      server.closeAllConnections()
      await sleep(ms)
      isCut = false
      hasRecovered = true
    },
    [Symbol.dispose]: () => server.close().closeAllConnections()
  }
}

describe(`The page in Firefox${executablePath ? '' : ' [skipped: no firefox in PATH]'}`, () => {
  it('searches, reads, downloads, and continues a track after an outage', async function () {
    if (!executablePath) return this.skip()
    await using net = await Testnet.start({ nodes: 2, isolation: 'process' })
    const [ana, ben] = net.nodes as [ProcessNode, ProcessNode]
    const track = Buffer.alloc(5_000 * FRAME.length, FRAME)
    const folder = await writeFiles(join(ana.folder, 'Course'), {
      'sheet.md': '# Tasks',
      'one.mp3': track,
      'two.mp3': track
    })
    await ana.share(folder)
    await eventually(() => ana.link(folder))

    using line = await startLine(ben)
    await using browser = await firefox.launch({
      channel: 'moz-firefox',
      executablePath,
      firefoxUserPrefs: PREFERENCES
    })
    // Firefox cannot emulate these preferences.
    const page = await browser.newPage({
      ...LAPTOP,
      colorScheme: null,
      reducedMotion: null,
      forcedColors: null,
      contrast: null
    })
    await page.goto(`${line.url}/#${(await post<{ code: string }>(ben, '/login/codes')).code}`)
    await searchFor(page, 'sheet')
    await page.getByRole('button', { name: 'sheet.md', exact: true }).click()
    await page.getByRole('heading', { name: 'Tasks' }).waitFor()
    await page.getByRole('button', { name: 'Get this document' }).click()
    await eventually(async () => (await ben.downloads())[0]?.state === 'done')

    await page.getByRole('dialog').getByRole('link', { name: 'Course' }).click()
    await page.getByRole('button', { name: 'Play all' }).click()
    const playsPast = (seconds: number) =>
      eventually(() => page.evaluate(`document.querySelector('audio')?.currentTime > ${seconds}`), {
        within: 60_000
      })
    await playsPast(1)
    await line.cutFor(15_000)
    assert.match(await page.locator('.player').innerText(), /one\.mp3/)
    await playsPast(10)
  })
})
