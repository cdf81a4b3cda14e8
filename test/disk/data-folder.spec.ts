/**
 * Tests opening a data folder, including one whose LevelDB peer store is damaged.
 */

import assert from 'node:assert/strict'
import { execFile } from 'node:child_process'
import { mkdir, readdir, readFile, rm, writeFile } from 'node:fs/promises'
import { join } from 'node:path'
import { promisify } from 'node:util'
import { Key } from 'interface-datastore'
import { openDataFolder, toOpenError } from '../../src/adapters/system/data-folder.ts'
import { upgradeData } from '../support/old-data.ts'
import { IS_WINDOWS } from '../support/platform.ts'
import { type TemporaryFolder, temporaryFolder } from './files/temporary.ts'

const KEY = new Key('/peers/ann')

/** Creates a peer store with data in both a table and the log, and returns its path. */
async function createFilledStore(folder: TemporaryFolder): Promise<string> {
  for (let round = 0; round < 2; round++) {
    const { datastore, close } = await openDataFolder(folder.path)
    await datastore.put(KEY, new Uint8Array(1_000))
    await close()
  }
  return folder.join('peers')
}

describe('openDataFolder', () => {
  const corruptions: Record<string, (path: string) => Promise<void>> = {
    'truncated by half': async path => {
      const bytes = await readFile(path)
      await writeFile(path, bytes.subarray(0, bytes.length >> 1))
    },
    empty: path => writeFile(path, ''),
    'overwritten with garbage': async path =>
      writeFile(path, Buffer.alloc((await readFile(path)).length, 'x\n')),
    gone: path => rm(path)
  }
  const files = { 'CURRENT file': /^CURRENT$/, manifest: /^MANIFEST-/, table: /\.ldb$/ }
  for (const [what, file] of Object.entries(files)) {
    for (const [harm, corrupt] of Object.entries(corruptions)) {
      // Without a CURRENT file, LevelDB treats the folder as a new database.
      if (harm === 'gone' && what === 'CURRENT file') continue
      it(`moves a LevelDB store aside and creates an empty store if the ${what} is ${harm}`, async () => {
        await using folder = await temporaryFolder()
        const store = await createFilledStore(folder)
        const name = (await readdir(store)).find(name => file.test(name)) as string
        await corrupt(join(store, name))
        const {
          datastore,
          damage: [damage],
          close
        } = await openDataFolder(folder.path)
        assert.equal(damage?.path, `${store}.corrupt-1`)
        assert.ok((await readdir(damage.path)).some(name => name.endsWith('.ldb') || name.endsWith('.log')))
        assert.equal(await datastore.has(KEY), false)
        await datastore.put(KEY, new Uint8Array(1))
        await close()
        const again = await openDataFolder(folder.path)
        assert.deepEqual(again.damage, [])
        assert.equal(await again.datastore.has(KEY), true)
        await again.close()
      })
    }
  }

  it('refuses a folder that another node is using, without treating its databases as damaged', async () => {
    await using folder = await temporaryFolder()
    const first = await openDataFolder(folder.path)
    await assert.rejects(openDataFolder(folder.path), /another node uses the data folder/)
    assert.deepEqual(await readdir(folder.path), ['.gitignore', 'datastore', 'group-datastore', 'peers'])
    await first.close()
  })

  it('reports why LevelDB cannot open its lock file, without treating the database as damaged', async () => {
    await using folder = await temporaryFolder()
    const store = await createFilledStore(folder)
    await rm(join(store, 'LOCK'))
    await mkdir(join(store, 'LOCK'))
    // On Windows, LevelDB reports every failure to open its lock file as a held lock.
    const reason = IS_WINDOWS ? /another node uses/ : /cannot be used: .*LOCK: Is a directory/
    await assert.rejects(openDataFolder(folder.path), reason)
    assert.deepEqual(await readdir(folder.path), ['.gitignore', 'datastore', 'group-datastore', 'peers'])
  })

  it('fails on Windows on ARM, and advises installing the x64 version of Node.js', async () => {
    await using folder = await temporaryFolder()
    const program = `import('${import.meta.resolve('../../src/adapters/system/data-folder.ts')}').then(m => {
      Object.defineProperties(process, { platform: { value: 'win32' }, arch: { value: 'arm64' } })
      return m.openDataFolder(process.argv[1])
    }).catch(error => console.log(error.message))`
    // node-gyp-build selects the binary by these variables.
    const env = { ...process.env, npm_config_platform: 'win32', npm_config_arch: 'arm64' }
    const { stdout } = await promisify(execFile)(process.execPath, ['-e', program, folder.path], { env })
    assert.match(stdout, /Windows on ARM: install the x64 version of Node\.js/)
  })

  it('advises choosing a local disk, instead of blaming another node, if the disk does not support file locks', async () => {
    // LevelDB's message is simulated, because no disk on a test machine causes this error.
    const message = 'IO error: lock /home/ann/data/datastore/LOCK: No locks available'
    const { fault } = await toOpenError(
      '/home/ann/data',
      Object.assign(new Error(message), { code: 'LEVEL_LOCKED' })
    )
    assert.equal(fault.code, 'disk')
    assert.match(fault.message, /No locks available; choose a folder on a local disk with --data/)
  })
})

describe('An unreadable format.json in a data folder', () => {
  it('prevents the folder from opening, instead of being treated as a missing file', async () => {
    await using folder = await temporaryFolder()
    await mkdir(folder.join('format.json'))
    await assert.rejects(upgradeData(folder.path), /cannot be used: .*format\.json/)
    assert.deepEqual(await readdir(folder.path), ['format.json'])
  })
})
