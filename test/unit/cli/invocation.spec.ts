import assert from 'node:assert/strict'
import { mkdir, mkdtemp, rm, symlink, writeFile } from 'node:fs/promises'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { commandFor, invocation, PROGRAM } from '../../../src/cli/invocation.ts'
import { aWorld } from '../../support/cli-world.ts'
import { requires } from '../../support/platform.ts'

describe('invocation', () => {
  let home: string

  before(async () => {
    home = await mkdtemp(join(tmpdir(), 'p2pnode-invocation-'))
  })

  after(() => rm(home, { recursive: true }))

  /** The words for the program `path`, typed in `cwd`, both below the home folder. */
  const words = (cwd: string, path: string, env: Record<string, string> = {}) =>
    invocation({ env, cwd: join(home, cwd), platform: 'linux', home }, join(home, path))

  it('is the path of a checkout, from where it was called', function () {
    requires(this, 'POSIX paths')
    assert.equal(words('p2pnode', 'p2pnode/bin/p2pnode'), 'bin/p2pnode')
    assert.equal(words('p2pnode/bin', 'p2pnode/bin/p2pnode'), './p2pnode')
    assert.equal(words('elsewhere', 'p2pnode/bin/p2pnode'), join(home, 'p2pnode/bin/p2pnode'))
    assert.equal(words('p2pnode', "p2pnode/ana's own/bin/p2pnode"), "'ana'\\''s own/bin/p2pnode'")
  })

  it('is the bare name where the shell finds it, which is not where npm alone does', async function () {
    requires(this, 'symbolic links')
    for (const folder of ['usr/bin', 'checkout/node_modules/.bin']) {
      await mkdir(join(home, folder), { recursive: true })
      await symlink(PROGRAM, join(home, folder, 'p2pnode'))
    }
    const program = 'checkout/bin/p2pnode'
    assert.equal(words('checkout', program, { PATH: `/nothing:${join(home, 'usr/bin')}` }), 'p2pnode')
    const ofNpm = { PATH: join(home, 'checkout/node_modules/.bin') }
    assert.equal(words('checkout', program, ofNpm), 'bin/p2pnode')
  })

  it('goes through npx in a project that has it installed, and nowhere else', function () {
    requires(this, 'POSIX paths')
    const program = 'project/node_modules/p2pnode/bin/p2pnode'
    assert.equal(words('project', program), 'npx p2pnode')
    assert.equal(words('project/src', program), 'npx p2pnode')
    assert.equal(words('elsewhere', program), join(home, program))
  })

  it('names what npx fetched', async () => {
    const folder = join(home, '.npm/_npx/0123456789abcdef')
    await mkdir(folder, { recursive: true })
    await writeFile(join(folder, 'package.json'), '{"_npx":{"packages":["github:ana/p2pnode"]}}')
    const program = '.npm/_npx/0123456789abcdef/node_modules/p2pnode/bin/p2pnode'
    assert.equal(words('elsewhere', program), 'npx github:ana/p2pnode')
  })

  it('goes through Docker to a node in a container', () => {
    const env = { P2PNODE_IMAGE: 'p2pnode', P2PNODE_DATA: '/data', HOSTNAME: '4f1c' }
    const world = aWorld({ env, cwd: '/app' })
    assert.equal(commandFor(world, '/data', 'stop'), 'docker exec 4f1c bin/p2pnode stop')
  })

  it('names the data folder unless it is the usual one', function () {
    requires(this, 'POSIX paths')
    const world = aWorld({ cwd: join(PROGRAM, '../..') })
    assert.equal(commandFor(world, '/home/ana/.local/share/p2pnode', 'stop'), 'bin/p2pnode stop')
    assert.equal(commandFor(world, '/my data', 'stop'), "bin/p2pnode stop --data '/my data'")
  })
})
