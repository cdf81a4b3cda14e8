import { once } from 'node:events'
import { createServer, request } from 'node:http'
import type { AddressInfo } from 'node:net'
import { join } from 'node:path'
import { setTimeout as sleep } from 'node:timers/promises'
import { eventually, type ProcessNode, Testnet } from '../../src/testnet/index.ts'
import { post } from '../support/chromium.ts'
import { FIREFOX, openFirefox } from '../support/firefox.ts'
import { writeFiles } from '../support/page-samples.ts'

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

describe(`The page in Firefox${FIREFOX ? '' : ' [skipped: no firefox in PATH]'}`, () => {
  it('searches, reads, downloads, and continues a track after an outage', async function () {
    if (!FIREFOX) return this.skip()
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
    await using resources = new AsyncDisposableStack()
    const { code } = await post<{ code: string }>(ben, '/login/codes')
    const page = await openFirefox(`${line.url}/#${code}`, join(ben.folder, 'firefox'), resources)
    await page.until(
      `Object.assign(document.querySelector('[type=search]'), { value: 'sheet' }).dispatchEvent(new Event('input'))`
    )
    await page.click('search button', '')
    await page.click('.lines button', 'sheet.md')
    await page.shows('.reader h3', 'Tasks')
    await page.click('dialog button', 'Download')
    await eventually(async () => (await ben.downloads())[0]?.state === 'done')

    await page.click('dialog a', 'Course')
    await page.click('button', 'Play all')
    await page.until(`document.querySelector('audio').currentTime > 1`)
    await line.cutFor(15_000)
    await page.until(`document.querySelector('audio').currentTime > 10`)
    await page.shows('.player', 'one.mp3')
  })
})
