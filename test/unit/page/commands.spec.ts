import assert from 'node:assert/strict'
import { readFile } from 'node:fs/promises'
import { noSourceError } from '../../../src/node/api/errors.ts'
import { CLI_COMMAND_PATTERN, withoutAdvice } from '../../../src/page/ui/commands.ts'
import { en } from '../../../src/page/words/en.ts'
import { es } from '../../../src/page/words/es.ts'

describe('a node message shown in the web interface', () => {
  it('is recognised if it advises a command or a flag', () => {
    for (const message of [
      'a is blocked on this node; see: p2pnode blocks',
      'nobody is sending with this code: check its number, and that `p2pnode send` is still running',
      '/a is a followed folder; choose another folder with -o',
      '--update cannot be combined with --on-exists'
    ])
      assert.match(message, CLI_COMMAND_PATTERN)
  })

  it('advises no command if it mentions p2pnode only in a path or an ordinary sentence', () => {
    for (const message of [
      '/home/ana/Downloads/p2pnode share is not a folder',
      'its p2pnode ignores private modes; a--b.txt (2) stays'
    ])
      assert.doesNotMatch(message, CLI_COMMAND_PATTERN)
  })

  it('has a cause without a command when it reports that a download has no source', () => {
    for (const problem of ['not-dialled', 'behind-router', 'relay-used-up'] as const)
      assert.ok(en.causeOf(noSourceError('a.txt', problem).reason ?? ''), problem)
  })

  it('keeps its cause when its advice is removed', () => {
    const cases = [
      ['a.txt already exists; try again', ''],
      ['/a; b is a followed folder', '; choose another folder with -o, or run: p2pnode unfollow NAME'],
      ['this node is not in a group', '; first create one (p2pnode group create NAME)'],
      ['the update removes 30 files', '. To apply it, add --yes'],
      ['Ana has two invitations', ' (see: p2pnode group members)'],
      ['no other node has Notes', ' (restore it with: p2pnode replicas get); to proceed, use --force'],
      ['it is trusted because of the --trust-lan option', '; restart the node without that option'],
      ['it was started with --no-dht', '']
    ]
    for (const [cause, advice] of cases) assert.equal(withoutAdvice(`${cause}${advice}`), cause)
  })

  it('is introduced as temporary only if its code always is', () => {
    for (const { errors } of [en, es]) {
      const temporary = Object.entries(errors).filter(([, text]) =>
        /\b(now|later|ahora|más tarde)\b/i.test(text)
      )
      assert.deepEqual(
        temporary.map(([code]) => code),
        ['too-many-tries', 'busy']
      )
    }
  })

  it('contains no CLI command in the English or Spanish UI strings', async () => {
    for (const file of ['en.ts', 'en-causes.ts', 'es.ts', 'es-causes.ts']) {
      const text = await readFile(new URL(`../../../src/page/words/${file}`, import.meta.url), 'utf8')
      assert.doesNotMatch(text.replace(/[“«]/g, ' '), CLI_COMMAND_PATTERN, file)
    }
  })
})
