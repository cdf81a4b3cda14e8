/**
 * Sends that take minutes: a sleeping sender, many arguments, and archives that need ZIP64.
 */
import assert from 'node:assert/strict'
import { randomBytes } from 'node:crypto'
import { readdir, readFile, truncate, writeFile } from 'node:fs/promises'
import { dirname, join } from 'node:path'
import { setTimeout as wait } from 'node:timers/promises'
import { EXIT } from '../../src/client/exit-codes.ts'
import { getSent } from '../network/send-nodes.ts'
import { codeOf, SOON_MS, sendCommands } from '../support/send-commands.ts'
import { zipEntries } from '../support/zip-entries.ts'

describe('a long send', () => {
  it('survives a sender that sleeps for two minutes', async () => {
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
    for (const side of [getting, sending]) assert.equal((await side.ended).code, EXIT.done, side.stderr)
    assert.ok(content.equals(await readFile(join(nodes.folder, 'bob/downloads/film'))))
  })

  it('takes 10,000 arguments', async () => {
    await using commands = await sendCommands()
    const { nodes, hub, run } = commands
    const names = Array.from({ length: 10_000 }, (_, i) => `IMG_${i}.jpg`)
    for (const name of names) await nodes.write(name, name)
    const sending = run('ann', ['send', '--json', ...names], { cwd: join(nodes.folder, 'files') })
    const { path } = await getSent(hub, await codeOf(sending), SOON_MS)
    assert.deepEqual((await readdir(path)).sort(), names.sort())
    assert.equal((await sending.ended).code, EXIT.done)
  })

  it('gives a browser more than 65,535 files and more than 4 GiB, then exits', async () => {
    await using commands = await sendCommands()
    const { nodes, run } = commands
    const large = await nodes.write('many/5.large', '')
    await truncate(large, 2 ** 32 + 1)
    for (let i = 0; i < 66_000; i++) await writeFile(join(dirname(large), `${i}`), `${i}`)
    const sending = run('ann', ['send', '--json', '--web', dirname(large)])
    const { url } = await sending.line<{ url: string }>(({ type }) => type === 'web', SOON_MS)
    const archive = join(nodes.folder, 'many.zip')
    await writeFile(archive, (await fetch(`${url}/file`)).body ?? '')
    const entries = await zipEntries(archive)
    assert.deepEqual([Object.keys(entries).length, entries['many/5.large']?.size], [66_001, 2 ** 32 + 1])
    assert.equal((await sending.ended).code, EXIT.done)
  })
})
