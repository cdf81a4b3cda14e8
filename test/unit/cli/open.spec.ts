import assert from 'node:assert/strict'
import { chmod, mkdtemp, readFile, rm, stat, writeFile } from 'node:fs/promises'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { eventually } from '../../../src/testnet/index.ts'
import { startCliNode } from '../../support/cli-node.ts'
import { requires } from '../../support/platform.ts'

const codeIn = (text: string): string | undefined => /#([\w-]{22})/.exec(text)?.[1]

describe('open', () => {
  it('prints an address with a code', async () => {
    await using cli = await startCliNode()
    const { code, out } = await cli.command('open --print')
    assert.equal(code, 0)
    assert.match(out, /^http:\/\/127\.0\.0\.1:\d+\/#[\w-]{22}\n$/)
  })

  it('gives the browser a file that only its owner can read, and no address', async function () {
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
      const env = { PATH: `${folder}:${process.env.PATH}`, DISPLAY: ':0' }
      const { code, out } = await cli.command('open', { env, platform: 'linux' })
      assert.equal(code, 0)
      const opened = await eventually(() => readFile(seen, 'utf8'), {
        within: 10_000,
        what: 'the browser is called'
      })
      assert.equal((await stat(opened)).mode & 0o777, 0o600)
      const page = await readFile(opened, 'utf8')
      assert.ok(codeIn(out))
      assert.equal(codeIn(page), codeIn(out))
    } finally {
      await rm(folder, { recursive: true })
    }
  })

  it('opens no browser where there is no screen', async () => {
    await using cli = await startCliNode()
    const { out } = await cli.command('--json open', { env: {}, platform: 'linux' })
    assert.equal(JSON.parse(out).opened, false)
  })
})
