/**
 * Sends that take minutes: a suspended sender, many arguments, and archives that need ZIP64.
 */

import assert from 'node:assert/strict'
import { randomBytes } from 'node:crypto'
import { writeSync } from 'node:fs'
import { mkdtempDisposable, open, readdir, readFile } from 'node:fs/promises'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { setTimeout as wait } from 'node:timers/promises'
import { zipOf } from '../../src/adapters/http/web-send/zip.ts'
import { EXIT_CODES } from '../../src/client/exit-codes.ts'
import { getSent } from '../network/send-nodes.ts'
import { codeOf, SOON_MS, sendCommands } from '../support/send-commands.ts'
import { zipEntries } from '../support/zip-entries.ts'

describe('a long-running `send` transfer', () => {
  it('survives a sender that is suspended for two minutes', async () => {
    await using commands = await sendCommands()
    const { nodes, run } = commands
    const content = randomBytes(12 * 1024 * 1024)
    const sending = run('ann', ['send', '--json', await nodes.write('film', content)], {
      env: { P2PNODE_UPLOAD_RATE: '2MiB' }
    })
    const getting = run('bob', ['get', '--json', await codeOf(sending)])
    await getting.line(({ bytesDone }) => Number(bytesDone) > 0, SOON_MS)
    process.kill(sending.pid, 'SIGSTOP')
    await Promise.all([wait(120_000), getting.line(({ waiting }) => waiting !== undefined, SOON_MS)])
    process.kill(sending.pid, 'SIGCONT')
    for (const side of [getting, sending]) assert.equal((await side.ended).code, EXIT_CODES.done, side.stderr)
    assert.ok(content.equals(await readFile(join(nodes.folder, 'bob/downloads/film'))))
  })

  it('accepts 10,000 file arguments', async () => {
    await using commands = await sendCommands()
    const { nodes, hub, run } = commands
    const names = Array.from({ length: 10_000 }, (_, i) => `IMG_${i}.jpg`)
    for (const name of names) await nodes.write(name, name)
    const sending = run('ann', ['send', '--json', ...names], { cwd: nodes.folder })
    const { path } = await getSent(hub, await codeOf(sending), SOON_MS)
    assert.deepEqual((await readdir(path)).sort(), names.sort())
    assert.equal((await sending.ended).code, EXIT_CODES.done)
  })
})

describe('the ZIP archive for browser downloads', () => {
  it('holds more than 65,535 files and more than 4 GiB', async () => {
    await using folder = await mkdtempDisposable(join(tmpdir(), 'p2pnode-zip-'))
    const zeros = Buffer.alloc(2 ** 24)
    const items = Array.from({ length: 66_000 }, (_, i) => {
      const size = i === 5 ? 2 ** 32 + 1 : 3
      async function* read({ start = 0, end = size } = {}) {
        for (let at = start; at < end; at += zeros.length) yield zeros.subarray(0, end - at)
      }
      return {
        path: `many/${i}`,
        mode: 0o644,
        modified: 0,
        content: { cid: `${i}`, name: `${i}`, size, read }
      }
    })
    const archive = join(folder.path, 'many.zip')
    await using file = await open(archive, 'w')
    let at = 0
    for await (const bytes of (await zipOf(items, 'many', Date.now())).read()) {
      // Skip the zeros, so that the file stays sparse.
      if (bytes.buffer !== zeros.buffer) writeSync(file.fd, bytes, 0, bytes.length, at)
      at += bytes.length
    }
    const entries = await zipEntries(archive)
    assert.deepEqual([Object.keys(entries).length, entries['many/5']?.size], [66_000, 2 ** 32 + 1])
  })
})
