import assert from 'node:assert/strict'
import { readFileSync } from 'node:fs'
import { join } from 'node:path'
import { restoreTrailingBackslashes } from '../../../src/cli/input/argv.ts'
import { expandWildcards } from '../../../src/cli/input/wildcards.ts'
import {
  commandLineFor,
  PROGRAM_PATH,
  programInvocation,
  rewriteCommandHints
} from '../../../src/cli/invocation.ts'
import { temporaryFolder } from '../../disk/files/temporary.ts'
import { aProcessContext } from '../../support/cli-context.ts'
import { startCliNode } from '../../support/cli-node.ts'

const CHECKOUT = join(PROGRAM_PATH, '../..')
const windows = (env: Record<string, string> = {}) =>
  aProcessContext({ platform: 'win32', cwd: CHECKOUT, env })

describe('the command line on Windows', () => {
  describe('a command suggested in CLI output', () => {
    it('names the program in a form that both cmd and PowerShell can run', () => {
      assert.equal(programInvocation(windows()), 'bin\\p2pnode')
      assert.equal(programInvocation({ ...windows(), cwd: join(CHECKOUT, 'bin') }), '.\\p2pnode')
      assert.equal(programInvocation(windows(), join(CHECKOUT, 'a b/p2pnode')), 'node "a b\\p2pnode"')
    })

    it('has its paths in double quotes, or in single quotes if PowerShell would expand a $ in the path', () => {
      const powerShell = windows({ PSModulePath: 'C:\\Users\\ana\\Documents\\WindowsPowerShell\\Modules' })
      assert.equal(commandLineFor(windows(), "C:\\ana's $", 'stop'), `bin\\p2pnode stop --data "C:\\ana's $"`)
      assert.equal(commandLineFor(powerShell, 'C:\\a b', 'stop'), 'bin\\p2pnode stop --data "C:\\a b"')
      assert.equal(
        commandLineFor(powerShell, "C:\\ana's $", 'stop'),
        "bin\\p2pnode stop --data 'C:\\ana''s $'"
      )
    })

    it('is rewritten to include the program path and the data folder', () => {
      assert.equal(
        rewriteCommandHints('see: p2pnode shares', windows(), 'C:\\a b'),
        'see: bin\\p2pnode --data "C:\\a b" shares'
      )
    })

    it('is not detected in ordinary prose that merely contains the word "p2pnode"', () => {
      for (const text of [
        'p2pnode: failed',
        'p2pnode has arrived',
        'its p2pnode drops',
        'in: C:\\p2pnode is'
      ])
        assert.equal(rewriteCommandHints(text, windows()), text)
    })
  })

  describe('a quoted path with a trailing backslash', () => {
    const cases: [typed: string, received: string[], restored: string[]][] = [
      ['"A B\\"', ['A B"'], ['A B\\']],
      ['"A B\\" --to lan', ['A B" --to lan'], ['A B\\', '--to', 'lan']],
      ['"A B\\" "C D\\" --yes', ['A B" C', 'D"', '--yes'], ['A B\\', 'C D\\', '--yes']],
      ['"A B\\" "C D E" --yes', ['A B" C', 'D', 'E --yes'], ['A B\\', 'C D E', '--yes']]
    ]
    for (const [typed, received, restored] of cases)
      it(`is restored from the misparsed arguments of ${typed}`, () =>
        assert.deepEqual(restoreTrailingBackslashes(received), restored))

    it('is not confused with a quoted phrase in a search query', () => {
      const argv = ['search', '"blue danube" waltz', 'waltz "blue danube"', '']
      assert.deepEqual(restoreTrailingBackslashes(argv), argv)
    })
  })

  describe('wildcards', () => {
    it('match names in any case, but no dotfiles, and only on Windows', async () => {
      await using folder = await temporaryFolder()
      for (const name of ['d/a.md', 'd/B.MD', 'd/.c.md', 'd/[x].txt', 'e/a.md', 'e/bare'])
        await folder.write(name)
      const proc = aProcessContext({ platform: 'win32', cwd: folder.path })
      const check = async (pattern: string, names: string[]): Promise<void> =>
        assert.deepEqual(
          await expandWildcards([pattern], proc),
          names.map(name => folder.join(name))
        )
      await check('d/*.md', ['d/B.MD', 'd/a.md'])
      await check('?/a.md', ['d/a.md', 'e/a.md'])
      await check('d/[x].*', ['d/[x].txt'])
      await check('d/.*', ['d/.c.md'])
      await check('e/*.*', ['e/a.md', 'e/bare'])
      assert.deepEqual(await expandWildcards(['none/*', '-'], proc), ['none/*', '-'])
      assert.deepEqual(await expandWildcards(['d/*'], { ...proc, platform: 'linux' }), ['d/*'])
    })

    it('are expanded by send, share and unshare', async () => {
      await using folder = await temporaryFolder()
      await using cli = await startCliNode()
      const paths = [await folder.write('a.md'), await folder.write('b.md')]
      const proc = { platform: 'win32' as const, cwd: folder.path }
      await cli.command('send *.md', proc)
      assert.deepEqual(cli.node.calls, [['send', { paths, keep: false }]])
      await cli.command('share *.md', proc)
      assert.deepEqual(
        cli.node.shareList.map(({ path }) => path),
        paths
      )
      await cli.command('unshare *.md', proc)
      assert.deepEqual(cli.node.shareList, [])
    })
  })

  it('has npm scripts without POSIX shell syntax', () => {
    const { scripts } = JSON.parse(readFileSync(join(CHECKOUT, 'package.json'), 'utf8'))
    for (const script of Object.values<string>(scripts)) assert.doesNotMatch(script, /(^|&& )\w+=|['$;`]/)
  })
})
