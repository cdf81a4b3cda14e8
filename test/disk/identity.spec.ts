import assert from 'node:assert/strict'
import { execFile } from 'node:child_process'
import { readdir, readFile, stat } from 'node:fs/promises'
import { fileURLToPath } from 'node:url'
import { promisify } from 'node:util'
import { loadIdentity } from '../../src/adapters/libp2p/host/identity.ts'
import { IS_WINDOWS, requires } from '../support/platform.ts'
import { temporaryFolder } from './files/temporary.ts'

describe('The identity key', () => {
  it('is made once, for the owner only', async () => {
    await using folder = await temporaryFolder()
    const key = await loadIdentity(folder.join('key'))
    assert.ok(key.equals(await loadIdentity(folder.join('key'))))
    assert.deepEqual(await readdir(folder.path), ['key'])
    if (!IS_WINDOWS) assert.equal((await stat(folder.join('key'))).mode & 0o777, 0o600)
  })

  it('with one wrong bit never makes another node, and stays as it is', async () => {
    await using folder = await temporaryFolder()
    const key = await loadIdentity(folder.join('key'))
    const right = await readFile(folder.join('key'))
    for (let bit = 0; bit < right.length * 8; bit += 7) {
      const wrong = Buffer.from(right)
      wrong[bit >> 3]! ^= 1 << (bit & 7)
      await folder.write('key', wrong)
      await loadIdentity(folder.join('key')).then(
        // Some bits around the key say nothing of it.
        read => assert.ok(read.equals(key), `bit ${bit} makes another node`),
        error => assert.match(error.message, /key is damaged: restore it/)
      )
      assert.deepEqual(await readFile(folder.join('key')), wrong)
    }
  })

  it('that was cut off while it was written is none, and the next start makes a whole one', async function () {
    requires(this, 'a POSIX shell')
    await using folder = await temporaryFolder()
    const module = fileURLToPath(new URL('../../src/adapters/libp2p/host/identity.ts', import.meta.url))
    const script = `const { loadIdentity } = await import(${JSON.stringify(module)}); await loadIdentity('key')`
    // A process that may write no byte into a file, as on a full disk.
    const shell = ['-c', 'ulimit -f 0; exec "$0" "$@"', process.execPath, '--input-type=module', '-e', script]
    await assert.rejects(promisify(execFile)('sh', shell, { cwd: folder.path }), /cannot be written/)
    await loadIdentity(folder.join('key'))
    assert.deepEqual(await readdir(folder.path), ['key'])
  })
})
