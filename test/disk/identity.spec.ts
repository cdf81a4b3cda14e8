import assert from 'node:assert/strict'
import { execFile } from 'node:child_process'
import { readdir, readFile, stat } from 'node:fs/promises'
import { fileURLToPath } from 'node:url'
import { promisify } from 'node:util'
import { loadIdentity } from '../../src/adapters/libp2p/host/identity.ts'
import { IS_WINDOWS, requires } from '../support/platform.ts'
import { temporaryFolder } from './files/temporary.ts'

describe("The node's identity key file", () => {
  it('is created once, and is readable only by its owner', async () => {
    await using folder = await temporaryFolder()
    const key = await loadIdentity(folder.join('key'))
    assert.ok(key.equals(await loadIdentity(folder.join('key'))))
    assert.deepEqual(await readdir(folder.path), ['key'])
    if (!IS_WINDOWS) assert.equal((await stat(folder.join('key'))).mode & 0o777, 0o600)
  })

  it('either loads as the same key or is reported as damaged after a bit flip, and is never overwritten', async () => {
    await using folder = await temporaryFolder()
    const key = await loadIdentity(folder.join('key'))
    const original = await readFile(folder.join('key'))
    for (let bit = 0; bit < original.length * 8; bit += 7) {
      const corrupted = Buffer.from(original)
      corrupted[bit >> 3]! ^= 1 << (bit & 7)
      await folder.write('key', corrupted)
      await loadIdentity(folder.join('key')).then(
        // Some bits of the encoding do not affect the key.
        read => assert.ok(read.equals(key), `bit ${bit} makes another node`),
        error => assert.match(error.message, /key is damaged: restore it/)
      )
      assert.deepEqual(await readFile(folder.join('key')), corrupted)
    }
  })

  it('is not left half-written after a failed write, and is created at the next start', async function () {
    requires(this, 'a POSIX shell')
    await using folder = await temporaryFolder()
    const module = fileURLToPath(new URL('../../src/adapters/libp2p/host/identity.ts', import.meta.url))
    const script = `const { loadIdentity } = await import(${JSON.stringify(module)}); await loadIdentity('key')`
    // The file size limit of 0 makes every write fail, as on a full disk.
    const shell = ['-c', 'ulimit -f 0; exec "$0" "$@"', process.execPath, '--input-type=module', '-e', script]
    await assert.rejects(promisify(execFile)('sh', shell, { cwd: folder.path }), /cannot be written/)
    await loadIdentity(folder.join('key'))
    assert.deepEqual(await readdir(folder.path), ['key'])
  })
})
