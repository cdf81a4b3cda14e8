/**
 * Tests which hidden files a negated ignore rule includes, and the limits of ignore files.
 */

import assert from 'node:assert/strict'
import { rm, symlink } from 'node:fs/promises'
import { Scanner } from '../../../../src/adapters/files/index.ts'
import type { ScanOptions } from '../../../../src/node/files/share/share-ports.ts'
import { requires } from '../../../support/platform.ts'
import { ShareFixture } from '../../share-fixture.ts'
import { type TemporaryFolder, temporaryFolder } from '../temporary.ts'

const signal = new AbortController().signal
const KEY = '-----BEGIN OPENSSH PRIVATE KEY-----'

async function folderWith(files: Record<string, string>): Promise<TemporaryFolder> {
  const folder = await temporaryFolder()
  for (const [path, text] of Object.entries(files)) await folder.write(path, text)
  return folder
}

async function scan(
  folder: TemporaryFolder,
  options: Partial<ScanOptions> & { inside?: string } = {},
  scanner = new Scanner()
): Promise<{ files: string[]; notes: string[] }> {
  const found = await Array.fromAsync(scanner.scan(folder.path, { signal, ...options }))
  return {
    files: found.flatMap(item => (item.kind === 'file' ? item.path : [])).sort(),
    notes: found.flatMap(item => (item.kind === 'file' ? [] : item.message)).sort()
  }
}

describe('A negated ignore rule', () => {
  const PATHS = ['.zarray', '.zattrs', 'a/.zarray', 'a/b/.zarray']
  const included: Array<[rules: Record<string, string>, paths: string[]]> = [
    [{ '.p2pignore': '!.zarray' }, ['.zarray', 'a/.zarray', 'a/b/.zarray']],
    [{ '.p2pignore': '!/.zarray' }, ['.zarray']],
    [{ '.p2pignore': '!*/.zarray' }, ['a/.zarray']],
    [{ 'a/.p2pignore': '!.zarray' }, ['a/.zarray', 'a/b/.zarray']],
    [{ '.p2pignore': '.*\n!.zattrs' }, ['.zattrs']],
    [{ '.p2pignore': '!.zarray\nb/', 'a/.p2pignore': '/.zarray' }, ['.zarray']],
    [{ '.p2pignore': '!.zarray\n.z*' }, []],
    [{ '.p2pignore': '!.z*\n!*\n!.zarra?\n!a/**\n!a\n!.zattrs/' }, []]
  ]
  for (const [rules, expected] of included)
    it(`includes the hidden files that it names, in a full and a partial scan: ${JSON.stringify(rules)}`, async () => {
      await using folder = await folderWith({
        ...Object.fromEntries(PATHS.map(path => [path, 'x'])),
        ...rules
      })
      assert.deepEqual((await scan(folder)).files, expected)
      for (const inside of PATHS)
        assert.equal((await scan(folder, { inside })).files.length, Number(expected.includes(inside)), inside)
    })

  const refused: Array<[rule: string, path: string, remark: RegExp, text?: string]> = [
    ['!.github', '.github/a', /\.github: a hidden folder/],
    ['!.github/', '.github/a', /\.github: a hidden folder/],
    ['!x/.config/a', 'x/.config/a', /x\/\.config: a hidden folder/],
    ['!.env', 'x/.env', /x\/\.env: it looks like a file of credentials/],
    ['!.id_rsa', '.id_rsa', /a private key/],
    ['!.deploy', '.deploy', /a private key/, KEY],
    ['!.p2pignore', 'a.tmp', /\.p2pignore: p2pnode's own/],
    ['!.p2pnode-trash', '.p2pnode-trash', /p2pnode's own/],
    ['!.git', '.git', /p2pnode's own/],
    ['!.a.0123abcd_x.part', '.a.0123abcd_x.part', /p2pnode's own/]
  ]
  for (const [rule, path, remark, text = 'x'] of refused)
    it(`is reported, and includes nothing, even in a share with secrets: ${rule}`, async () => {
      await using folder = await folderWith({ '.p2pignore': rule, [path]: text })
      for (const leaveOutSecrets of [true, false]) {
        const { files, notes } = await scan(folder, { leaveOutSecrets })
        assert.deepEqual(files, [])
        assert.match(notes[0] ?? '', /^\.p2pignore, line 1, does not include /)
        assert.match(notes[0] ?? '', remark)
      }
    })

  it('does not include a hidden secret or folder through a link', async function () {
    requires(this, 'symbolic links')
    const rules = '!.env\n!demo.txt\n!.link\n!.other'
    await using folder = await folderWith({ '.p2pignore': rules, '.env': 'x', id_rsa: 'x', 'sub/a': 'x' })
    await symlink('.env', folder.join('demo.txt'))
    await symlink('sub', folder.join('.link'))
    await symlink('id_rsa', folder.join('.other'))
    assert.deepEqual((await scan(folder, { leaveOutSecrets: true })).files, ['sub/a'])
  })

  it('changes nothing in a send, which has all hidden files but secrets', async () => {
    const files = { '.p2pignore': '!.env\n!.github/', '.env': 'x', '.zarray': 'x', '.github/a': 'x' }
    await using folder = await folderWith(files)
    assert.deepEqual(await scan(folder, { everything: true, leaveOutSecrets: true }), {
      files: ['.github/a', '.p2pignore', '.zarray'],
      notes: ['it looks like a file of credentials; to include it, use --with-secrets']
    })
  })

  it('treats the hidden attribute of Windows like a leading dot', async () => {
    const files = { '.p2pignore': '!a\n!demo.env\n!sub', a: 'x', b: 'x', 'demo.env': 'x', 'sub/a': 'x' }
    await using folder = await folderWith(files)
    const scanner = new Scanner(async () => ['a', 'b', 'demo.env', 'sub'].map(name => folder.join(name)))
    assert.deepEqual((await scan(folder, {}, scanner)).files, ['a'])
  })

  it('makes a share watch the hidden file, until the rule is removed', async () => {
    await using net = await ShareFixture.start()
    await net.folder.write('s/sub/.p2pignore', '!.zarray')
    await net.shares.share(net.folder.join('s'))
    await net.scan()

    await net.folder.write('s/sub/.zarray', 'x')
    await net.until(() => net.paths.includes('s/sub/.zarray'))
    await rm(net.folder.join('s/sub/.p2pignore'))
    await net.until(() => net.paths.length === 0)
  })
})

describe('Ignore files past a limit', () => {
  const lines = (count: number): string => '#\n'.repeat(count)
  const cases: Array<[files: Record<string, string>, problem: RegExp]> = [
    [{ 'sub/.p2pignore': lines(10_001) }, /it has more than 10000 lines$/],
    [{ 'sub/.p2pignore': `a\n${'*a'.repeat(100_000)}` }, /its line 2 is longer than 1024 characters$/],
    [{ '.p2pignore': lines(10_000), 'sub/.p2pignore': 'b' }, /those above it have more than 10000 lines$/]
  ]
  for (const [files, problem] of cases)
    it(`keep only their folder from being shared: ${problem.source}`, async () => {
      await using folder = await folderWith({ ...files, a: 'x', 'sub/a': 'x' })
      const found = await scan(folder)
      assert.deepEqual([found.files, found.notes.length], [['a'], 1])
      assert.match(found.notes[0] ?? '', problem)
      assert.deepEqual((await scan(folder, { inside: 'sub/a' })).files, [])
    })

  it('are counted over the whole share', async () => {
    const files = ['a', 'b', 'c'].flatMap(name => [
      [`${name}/.p2pignore`, lines(10_000)],
      [`${name}/file`, 'x']
    ])
    await using folder = await folderWith(Object.fromEntries(files))
    const found = await scan(folder)
    assert.equal(found.files.length, 2)
    assert.match(found.notes.join(), /the ignore files of the share have more than 20000 lines/)
  })
})
