import assert from 'node:assert/strict'
import { readFile } from 'node:fs/promises'
import { noSourceError } from '../../../src/node/api/errors.ts'
import { CLI_COMMAND_PATTERN, withoutCliCommands } from '../../../src/page/ui/commands.ts'

describe('a node message shown in the web interface', () => {
  const cases = {
    'a is blocked on this node; see: p2pnode blocks': 'a is blocked on this node',
    'Ben already has an invitation; choose another label, or revoke it with: p2pnode group remove Ben':
      'Ben already has an invitation; choose another label',
    'this node may hold the last copy of a (hand it over with: p2pnode leave); to proceed anyway, use --force':
      'this node may hold the last copy of a',
    'nobody is sending with this code: check its number, and that `p2pnode send` is still running':
      'nobody is sending with this code: check its number',
    'the update removes 30 files. Nothing was changed. To confirm, add --yes; for a followed folder, see: p2pnode follows':
      'the update removes 30 files. Nothing was changed',
    '/a is a followed folder; choose another folder with -o': '/a is a followed folder',
    '--update cannot be combined with --on-exists': ''
  }
  for (const [message, shown] of Object.entries(cases))
    it(`omits the suggested CLI command in “${message}”`, () =>
      assert.equal(withoutCliCommands(message), shown))

  it('is unchanged if it mentions p2pnode only in a path or an ordinary sentence', () => {
    for (const message of [
      '/home/ana/Downloads/p2pnode share is not a folder',
      'its older p2pnode ignores private modes; a--b.txt (2) stays'
    ])
      assert.equal(withoutCliCommands(message), message)
  })

  it('names the file, and contains no CLI command or flag, when it reports that a download has no source', () => {
    for (const problem of ['not-dialled', 'behind-router', 'relay-used-up'] as const) {
      const shown = withoutCliCommands(noSourceError('a.txt', problem).message)
      assert.match(shown, /a\.txt/)
      assert.doesNotMatch(shown, /p2pnode|--/)
    }
  })

  it('contains no CLI command in the English or Spanish UI strings', async () => {
    for (const file of ['en.ts', 'es.ts', 'es-causes.ts']) {
      const text = await readFile(new URL(`../../../src/page/words/${file}`, import.meta.url), 'utf8')
      assert.doesNotMatch(text.replace(/[“«]/g, ' '), CLI_COMMAND_PATTERN, file)
    }
  })
})
