import assert from 'node:assert/strict'
import { chmod, mkdir, mkdtemp, readFile, rm, stat, writeFile } from 'node:fs/promises'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { serveSameUserRedirect } from '../../../src/cli/browser/same-user-redirect.ts'
import { eventually } from '../../../src/testnet/index.ts'
import { startCliNode } from '../../support/cli-node.ts'
import { requires } from '../../support/platform.ts'

const codeIn = (text: string): string | undefined => /#([\w-]{22})/.exec(text)?.[1]

describe('the `open` command', () => {
  it('prints a URL with a login code', async () => {
    await using cli = await startCliNode()
    const { code, out } = await cli.command('open --print')
    assert.equal(code, 0)
    assert.match(out, /^http:\/\/127\.0\.0\.1:\d+\/#[\w-]{22}\n$/)
  })

  it('passes the login URL to the browser inside an owner-only file, not as a command-line argument', async function () {
    requires(this, 'a POSIX shell')
    await using cli = await startCliNode()
    const folder = await mkdtemp(join(tmpdir(), 'p2pnode-open-'))
    try {
      const seen = join(folder, 'seen')
      await writeFile(
        join(folder, 'xdg-open'),
        `#!/bin/sh\nprintf %s "$*" > ${seen}.new && mv ${seen}.new ${seen}\n`
      )
      await chmod(join(folder, 'xdg-open'), 0o755)
      const env = { PATH: `${folder}:/usr/bin:/bin`, DISPLAY: ':0' }
      const { code, out } = await cli.command('open', { env, platform: 'linux', home: folder })
      assert.equal(code, 0)
      const opened = await eventually(() => readFile(seen, 'utf8'), { what: 'the browser is called' })
      assert.equal((await stat(opened)).mode & 0o777, 0o600)
      const page = await readFile(opened, 'utf8')
      assert.ok(codeIn(out))
      assert.equal(codeIn(page), codeIn(out))
    } finally {
      await rm(folder, { recursive: true })
    }
  })

  it('passes a Snap-packaged browser a loopback redirect URL that does not contain the login code', async function () {
    requires(this, 'Linux')
    await using cli = await startCliNode()
    const seen = join(cli.data, 'seen')
    await mkdir(join(cli.data, 'snap'))
    const script = `#!/bin/sh\nprintf %s "$*" > ${seen}.new && mv ${seen}.new ${seen}\n`
    await writeFile(join(cli.data, 'xdg-open'), script, { mode: 0o755 })
    const env = { PATH: `${cli.data}:/usr/bin:/bin`, DISPLAY: ':0' }
    const opening = cli.command('open', { env, platform: 'linux', home: cli.data })
    const opened = await eventually(() => readFile(seen, 'utf8'), { what: 'the browser' })
    assert.match(opened, /^http:\/\/127\.0\.0\.1:\d+\/[0-9a-f]{32}$/)
    assert.equal((await fetch(`${opened}0`, { redirect: 'manual' })).status, 403)
    const { headers } = await fetch(opened, { redirect: 'manual' })
    assert.equal(`${headers.get('location')}\n`, (await opening).out)
    await assert.rejects(fetch(opened, { redirect: 'manual' }))
  })

  it('responds with 403 when another local user requests the redirect to the login URL', async function () {
    requires(this, 'Linux')
    using redirect = await serveSameUserRedirect('http://127.0.0.1/#code', (process.getuid?.() ?? 0) + 1)
    const { status, headers } = await fetch(redirect.url, { redirect: 'manual' })
    assert.deepEqual([status, headers.get('location')], [403, null])
  })

  it('opens no browser without a display', async () => {
    await using cli = await startCliNode()
    const { out } = await cli.command('--json open', { env: {}, platform: 'linux' })
    assert.equal(JSON.parse(out).opened, false)
  })
})
