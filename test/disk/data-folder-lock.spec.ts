/**
 * POSIX drops the locks of a process when it closes any descriptor of the file, so only another process can
 * tell whether a data folder is still locked.
 */
import assert from 'node:assert/strict'
import { execFile } from 'node:child_process'
import { once } from 'node:events'
import { cp, symlink } from 'node:fs/promises'
import { join } from 'node:path'
import { promisify } from 'node:util'
import { Worker } from 'node:worker_threads'
import { openDataFolder } from '../../src/adapters/system/data-folder.ts'
import { temporaryFolder } from './files/temporary.ts'

const MODULE = import.meta.resolve('../../src/adapters/system/data-folder.ts')
const REFUSED = /another node.* uses the data folder/

/**
 * Returns source code for a promise that resolves to the error message, or to `opened`. The code does not
 * close the folder.
 */
function openScript(path: string): string {
  return `import('${MODULE}').then(m => m.openDataFolder(${JSON.stringify(path)})).then(() => 'opened', e => e.message)`
}

async function inOtherProcess(code: string): Promise<string> {
  return (await promisify(execFile)(process.execPath, ['-e', `${code}.then(console.log)`])).stdout.trim()
}

async function inWorker(code: string): Promise<string> {
  const worker = new Worker(`${code}.then(said => require('worker_threads').parentPort.postMessage(said))`, {
    eval: true
  })
  const [message] = await once(worker, 'message')
  await worker.terminate()
  return message
}

describe('The lock on a data folder', () => {
  it('still excludes other processes after its own process has tried and failed to lock the folder again', async () => {
    await using folder = await temporaryFolder()
    const data = folder.join('data')
    const first = await openDataFolder(data)
    await symlink(data, folder.join('link'), 'junction')
    const copy: { openDataFolder: typeof openDataFolder } = await import(`${MODULE}?copy`)
    await assert.rejects(openDataFolder(data), REFUSED)
    await assert.rejects(openDataFolder(folder.join('link')), REFUSED)
    await assert.rejects(copy.openDataFolder(data), REFUSED)
    assert.match(await inWorker(openScript(data)), REFUSED)
    const level = `new (require('classic-level').ClassicLevel)(${JSON.stringify(join(data, 'peers'))})`
    assert.equal(await inOtherProcess(`${level}.open().catch(e => e.cause.code)`), 'LEVEL_LOCKED')
    await first.close()
    await (await openDataFolder(folder.join('link'))).close()
  })

  it('is granted to exactly one of two simultaneous attempts', async () => {
    await using folder = await temporaryFolder()
    await symlink(folder.path, folder.join('link'), 'junction')
    const attempts = await Promise.allSettled(
      [folder.path, folder.join('link')].map(path => openDataFolder(path))
    )
    const opened = attempts.flatMap(attempt => (attempt.status === 'fulfilled' ? attempt.value : []))
    for (const each of opened) await each.close()
    assert.equal(opened.length, 1)
  })

  it('survives a backup of the folder by the same process, and leaves the backup unlocked', async function () {
    if (process.platform !== 'linux') this.skip()
    await using folder = await temporaryFolder()
    const first = await openDataFolder(folder.join('data'))
    await cp(folder.join('data'), folder.join('backup'), { recursive: true })
    const both = `Promise.all([${openScript(folder.join('data'))}, ${openScript(folder.join('backup'))}]).then(String)`
    assert.match(
      await inOtherProcess(both),
      new RegExp(`^another node \\(process ${process.pid}\\).*,opened$`)
    )
    await first.close()
  })

  it('is released when its process or thread ends', async () => {
    await using folder = await temporaryFolder()
    assert.equal(await inOtherProcess(openScript(folder.path)), 'opened')
    assert.equal(await inWorker(openScript(folder.path)), 'opened')
    await (await openDataFolder(folder.path)).close()
  })

  it('can be acquired, and blocks a second attempt, even if the lock files contain garbage', async () => {
    await using folder = await temporaryFolder()
    for (const name of ['GUARD', 'OWNER']) await folder.write(`peers/${name}`, 'x'.repeat(4_096))
    const first = await openDataFolder(folder.path)
    await assert.rejects(openDataFolder(folder.path), REFUSED)
    await first.close()
  })
})
