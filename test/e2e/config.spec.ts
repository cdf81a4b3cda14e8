import assert from 'node:assert/strict'
import { writeFile } from 'node:fs/promises'
import { join } from 'node:path'
import { eventually, ProgramRun, Testnet } from '../../src/testnet/index.ts'
import { remoteApi } from '../../src/testnet/process-node.ts'
import { writeNoise } from '../support/noise-file.ts'

const WITHIN = { within: 30_000 }
const LISTEN = '/ip4/127.0.0.1/tcp/0'
const FIXED = [
  '[node]',
  'data = data',
  'downloads = got',
  '[network]',
  `listen = ${LISTEN}`,
  'api = 127.0.0.1:0',
  'lan = false'
]

describe("a node started with a .config file in Notepad's format (UTF-16, CRLF)", () => {
  it('applies edits to the file while running, and keeps its previous settings if an edit is invalid', async () => {
    await using net = await Testnet.start({ nodes: 1, node: { listen: [LISTEN] } })
    const path = join(net.folder, '.config')
    const save = (...lines: string[]) =>
      writeFile(path, `\ufeff${[...FIXED, ...lines].join('\r\n')}`, 'utf16le')
    await save('name = José', 'upload_rate = 100KB')
    await using run = new ProgramRun(['start', '--json', '--config', path])
    assert.equal((await run.line(({ type }) => type === 'ready', WITHIN.within)).nickname, 'José')
    const node = await remoteApi(run, join(net.folder, 'data'))

    await save('upload_rate = fast')
    await eventually(() => assert.match(run.stderr, /are unchanged: \.config, line 8/), WITHIN)
    assert.equal((await node.status()).rates.upload, 100_000)

    await writeNoise(join(net.folder, 'film.mov'), 20_000_000)
    await save('name = ana', 'share = film.mov', `bootstrap = ${net.node(0).address}`)
    await eventually(() => assert.match(run.stderr, /restart the node to apply: name\b/), WITHIN)
    await net.caughtUp(1)
    const [hit] = (await net.node(0).search('film')).hits
    // At the old rate this would outlast the test.
    assert.equal((await net.node(0).get({ target: hit?.cid as string })).bytesDone, 20_000_000)
  })
})
