import assert from 'node:assert/strict'
import { mkdtemp, rm, symlink } from 'node:fs/promises'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import type { InjectOptions } from 'fastify'
import { buildApi, Sessions } from '../../../../src/adapters/http/index.ts'
import type { Api } from '../../../../src/adapters/http/operations.ts'
import { revealCommand } from '../../../../src/adapters/os/file-manager.ts'
import { aDownload } from '../../../support/api-samples.ts'
import { FakeNode } from '../../../support/fake-node.ts'
import { writeFiles } from '../../../support/page-samples.ts'
import { requires } from '../../../support/platform.ts'

describe('Show in folder', () => {
  const sessions = new Sessions({ load: async () => [], save: async () => undefined })
  let root: string
  let api: Api

  before(async () => {
    root = await mkdtemp(join(tmpdir(), 'p2pnode-reveal-'))
    await writeFiles(root, { 'Course/a.txt': 'a', 'secret.txt': 'secret' })
    const node = new FakeNode()
    node.downloads = () => [aDownload({ id: 'd1', path: join(root, 'Course') })]
    api = buildApi({ node, token: 'a-token', host: '192.0.2.1', sessions })
  })
  after(async () => {
    await api.close()
    await rm(root, { recursive: true })
  })

  const reveal = (payload: object, { headers, ...options }: InjectOptions = {}) =>
    api.inject({
      method: 'POST',
      url: '/api/v1/reveal',
      payload,
      headers: { authorization: 'Bearer a-token', ...headers },
      ...options
    })
  const statusOf = async (...request: Parameters<typeof reveal>) => (await reveal(...request)).statusCode

  it('returns the path if there is no file manager', async function () {
    requires(this, 'Linux')
    const { DBUS_SESSION_BUS_ADDRESS: bus } = process.env
    process.env.DBUS_SESSION_BUS_ADDRESS = `unix:path=${root}/no-bus`
    const response = await reveal({ id: 'd1', path: 'a.txt' }).finally(() => {
      if (bus === undefined) delete process.env.DBUS_SESSION_BUS_ADDRESS
      else process.env.DBUS_SESSION_BUS_ADDRESS = bus
    })
    assert.deepEqual(response.json(), { path: join(root, 'Course/a.txt'), isShown: false })
  })

  it('refuses accounts, other computers and proxies', async () => {
    const { token } = await sessions.create({ user: 'ana', role: 'admin' })
    for (const options of [
      { headers: { authorization: `Bearer ${token}` } },
      { remoteAddress: '192.0.2.7' },
      { headers: { 'x-forwarded-for': '192.0.2.7' } }
    ])
      assert.equal(await statusOf({ id: 'd1' }, options), 403, JSON.stringify(options))
  })

  it('refuses unknown ids, and paths outside the download', async () => {
    assert.equal(await statusOf({ id: root }), 404)
    for (const path of ['../secret.txt', '../absent', join(root, 'secret.txt')])
      assert.equal(await statusOf({ id: 'd1', path }), 403, path)
  })

  it('refuses a link that leaves the download', async function () {
    requires(this, 'symbolic links')
    await symlink(root, join(root, 'Course/link'))
    assert.equal(await statusOf({ id: 'd1', path: 'link/secret.txt' }), 403)
  })

  it('selects the path on every system, and never opens it', () => {
    assert.deepEqual(revealCommand('/d/X.app', 'darwin'), ['open', ['-R', '/d/X.app']])
    assert.deepEqual(revealCommand('C:\\d\\a, b.exe', 'win32')[1], ['/select,"C:\\d\\a, b.exe"'])
    assert.deepEqual(revealCommand('/d/a, b.desktop', 'linux')[1].slice(-3), [
      'org.freedesktop.FileManager1.ShowItems',
      'array:string:file:///d/a%2C%20b.desktop',
      'string:'
    ])
  })
})
