import assert from 'node:assert/strict'
import { mkdtempDisposableSync, readdirSync, readFileSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { lockStore } from '../../src/adapters/system/store-guard.ts'
import { requires } from '../support/platform.ts'

describe('The lock on a datastore', function () {
  requires(this, 'Linux')

  it("is acquired even if the previous owner's process id now belongs to a thread of this process", () => {
    using folder = mkdtempDisposableSync(join(tmpdir(), 'p2pnode-guard-'))
    const thread = readdirSync('/proc/self/task').find(id => Number(id) !== process.pid)
    writeFileSync(join(folder.path, 'OWNER'), `${thread}\n`)
    using _guard = lockStore(folder.path)
    assert.equal(Number(readFileSync(join(folder.path, 'OWNER'), 'utf8')), process.pid)
  })
})
