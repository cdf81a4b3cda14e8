import assert from 'node:assert/strict'
import { mkdir, mkdtemp, rm, symlink, writeFile } from 'node:fs/promises'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { commandLineFor, PROGRAM_PATH, programInvocation } from '../../../src/cli/invocation.ts'
import { aProcessContext } from '../../support/cli-context.ts'
import { requires } from '../../support/platform.ts'

describe('the command prefix returned by programInvocation', () => {
  let home: string

  before(async () => {
    home = await mkdtemp(join(tmpdir(), 'p2pnode-invocation-'))
  })

  after(() => rm(home, { recursive: true }))

  /**
   * Returns the invocation of the program at `path` from `cwd`. Both paths are relative to the home folder.
   */
  const invocationOf = (cwd: string, path: string, env: Record<string, string> = {}) =>
    programInvocation({ env, cwd: join(home, cwd), platform: 'linux', home }, join(home, path))

  it("is the program's path in a source checkout, written as a relative path if the program is under the current folder", function () {
    requires(this, 'POSIX paths')
    assert.equal(invocationOf('p2pnode', 'p2pnode/bin/p2pnode'), 'bin/p2pnode')
    assert.equal(invocationOf('p2pnode/bin', 'p2pnode/bin/p2pnode'), './p2pnode')
    assert.equal(invocationOf('elsewhere', 'p2pnode/bin/p2pnode'), join(home, 'p2pnode/bin/p2pnode'))
    assert.equal(invocationOf('p2pnode', "p2pnode/ana's own/bin/p2pnode"), "'ana'\\''s own/bin/p2pnode'")
  })

  it('is just "p2pnode" if the program is in a PATH folder other than node_modules/.bin', async function () {
    requires(this, 'symbolic links')
    for (const folder of ['usr/bin', 'checkout/node_modules/.bin']) {
      await mkdir(join(home, folder), { recursive: true })
      await symlink(PROGRAM_PATH, join(home, folder, 'p2pnode'))
    }
    const program = 'checkout/bin/p2pnode'
    assert.equal(invocationOf('checkout', program, { PATH: `/nothing:${join(home, 'usr/bin')}` }), 'p2pnode')
    const ofNpm = { PATH: join(home, 'checkout/node_modules/.bin') }
    assert.equal(invocationOf('checkout', program, ofNpm), 'bin/p2pnode')
  })

  it('uses npx only inside a project that has the package installed', function () {
    requires(this, 'POSIX paths')
    const program = 'project/node_modules/p2pnode/bin/p2pnode'
    assert.equal(invocationOf('project', program), 'npx p2pnode')
    assert.equal(invocationOf('project/src', program), 'npx p2pnode')
    assert.equal(invocationOf('elsewhere', program), join(home, program))
  })

  it('is "npx" followed by the package specifier if the program runs from the npx cache', async () => {
    const folder = join(home, '.npm/_npx/0123456789abcdef')
    await mkdir(folder, { recursive: true })
    await writeFile(join(folder, 'package.json'), '{"_npx":{"packages":["github:ana/p2pnode"]}}')
    const program = '.npm/_npx/0123456789abcdef/node_modules/p2pnode/bin/p2pnode'
    assert.equal(invocationOf('elsewhere', program), 'npx github:ana/p2pnode')
  })

  it('uses docker exec for a node in a container', () => {
    const env = { P2PNODE_IMAGE: 'p2pnode', P2PNODE_DATA: '/data', HOSTNAME: '4f1c' }
    const context = aProcessContext({ env, cwd: '/app' })
    assert.equal(commandLineFor(context, '/data', 'stop'), 'docker exec 4f1c bin/p2pnode stop')
  })

  it('includes --data unless the data folder is the default', function () {
    requires(this, 'POSIX paths')
    const context = aProcessContext({ cwd: join(PROGRAM_PATH, '../..') })
    assert.equal(commandLineFor(context, '/home/ana/.local/share/p2pnode', 'stop'), 'bin/p2pnode stop')
    assert.equal(commandLineFor(context, '/my data', 'stop'), "bin/p2pnode stop --data '/my data'")
  })
})
