/**
 * Tests that files matched by `.p2pignore` are not shared, whatever the rules, the file's encoding or its
 * location.
 */

import assert from 'node:assert/strict'
import { rename, rm, symlink } from 'node:fs/promises'
import { Scanner } from '../../../../src/adapters/files/index.ts'
import { requires } from '../../../support/platform.ts'
import { ShareFixture } from '../../share-fixture.ts'
import { type TemporaryFolder, temporaryFolder } from '../temporary.ts'

const signal = new AbortController().signal

async function shared(folder: TemporaryFolder, inside = ''): Promise<string[]> {
  const files: string[] = []
  for await (const found of new Scanner().scan(folder.path, { signal, inside }))
    if (found.kind === 'file') files.push(found.path)
  return files.sort()
}

async function errors(folder: TemporaryFolder): Promise<string[]> {
  const messages: string[] = []
  for await (const found of new Scanner().scan(folder.path, { signal }))
    if (found.kind === 'error') messages.push(`${found.path}: ${found.message}`)
  return messages
}

const utf16 = (text: string): Buffer => Buffer.from(text, 'utf16le')
const latin1 = (text: string): Buffer => Buffer.from(text, 'latin1')

describe('.p2pignore files', () => {
  const rules = 'secret.txt\r\nMüller.txt\r\n'
  const saved: Record<string, Uint8Array> = {
    'in UTF-8': Buffer.from(rules),
    'in UTF-8 with a byte-order mark': Buffer.from(`\ufeff${rules}`),
    'by PowerShell': utf16(`\ufeff${rules}`),
    'in big-endian UTF-16': utf16(`\ufeff${rules}`).swap16(),
    'on an old Mac': Buffer.from(rules.replaceAll('\r\n', '\r')),
    'on a Mac, with a decomposed umlaut': Buffer.from(rules.normalize('NFD')),
    'by joining two files with byte-order marks': Buffer.from('\ufeffsecret.txt\n\ufeffMüller.txt')
  }
  for (const [how, bytes] of Object.entries(saved)) {
    it(`exclude matching files when saved ${how}`, async () => {
      await using folder = await temporaryFolder()
      for (const name of ['secret.txt', 'Müller.txt', 'Meier.txt', 'public.txt']) await folder.write(name)
      await folder.write('.p2pignore', bytes)
      assert.deepEqual(await shared(folder), ['Meier.txt', 'public.txt'])
    })
  }

  it('match file names with decomposed accents, as a Mac writes them', async () => {
    await using folder = await temporaryFolder()
    for (const name of ['résumé.pdf', 'clients/é/a']) await folder.write(name.normalize('NFD'))
    await folder.write('.p2pignore', 'résumé.pdf\n')
    await folder.write('clients/é/.p2pignore'.normalize('NFD'), 'a')
    assert.deepEqual(await shared(folder), [])
  })

  const unreadable: Record<string, Uint8Array> = {
    'is in Windows-1252': latin1(rules),
    'is in Shift JIS': Buffer.from('835c83748367', 'hex'),
    'is in UTF-16 without a byte-order mark': utf16('secret.txt\r\n'),
    'was UTF-8 before an old editor appended to it': Buffer.concat([Buffer.from('ß\n'), latin1('ü\n')]),
    'mixes two encodings, as after `echo` from two shells': Buffer.concat([
      utf16('\ufeffa\r\n'),
      Buffer.from('bc\r\n')
    ]),
    'was UTF-8 before PowerShell appended to it': Buffer.concat([Buffer.from('ab\r\n'), utf16('c\r\n')]),
    'is a picture': Buffer.from('89504e470d0a1a0a0000000d49484452', 'hex'),
    'is larger than 1 MiB': Buffer.alloc(1024 ** 2 + 1, 'x')
  }
  for (const [how, bytes] of Object.entries(unreadable)) {
    it(`exclude the whole folder, and cause an error, if the ignore file ${how}`, async () => {
      await using folder = await temporaryFolder()
      await folder.write('a')
      await folder.write('.p2pignore', bytes)
      assert.deepEqual(await shared(folder), [])
      assert.match(
        (await errors(folder))[0] ?? '',
        /^: nothing in this folder is shared while \.p2pignore cannot be read: it is/
      )
    })
  }

  it('say how to save a file that is in another encoding', async () => {
    await using folder = await temporaryFolder()
    await folder.write('.p2pignore', latin1(rules))
    assert.deepEqual(await errors(folder), [
      ': nothing in this folder is shared while .p2pignore cannot be read: it is not valid UTF-8; open it in a text editor and save it with the encoding UTF-8'
    ])
  })

  it('apply to their own folder, and override the rules of parent folders', async () => {
    await using folder = await temporaryFolder()
    const files = [
      'clients/contract.txt',
      'clients/old/contract.txt',
      'clients/old/a.log',
      'contract.txt',
      'a.log'
    ]
    for (const name of [...files, 'clients/tmp/x', 'tmp/x', 'clients/[x]/y']) await folder.write(name)
    await folder.write('.p2pignore', '*.log\n/clients/old/contract.txt\n')
    await folder.write('clients/.p2pignore', 'contract.txt\n/tmp\n')
    await folder.write('clients/old/.p2pignore', '!a.log\n')
    await folder.write('clients/[x]/.p2pignore', '/y\n')
    const expected = ['clients/old/a.log', 'contract.txt', 'tmp/x']
    assert.deepEqual(await shared(folder), expected)
    for (const name of expected) assert.deepEqual(await shared(folder, name), [name])
    assert.deepEqual(await shared(folder, 'clients/contract.txt'), [])
  })

  it('have no effect inside an ignored folder', async () => {
    await using folder = await temporaryFolder()
    await folder.write('private/x')
    await folder.write('private/.p2pignore', '!x\n')
    await folder.write('.p2pignore', 'private\n')
    assert.deepEqual(await shared(folder), [])
  })

  it('exclude everything in their own folder, but nothing outside it, when they are unreadable', async () => {
    await using folder = await temporaryFolder()
    for (const name of ['a/x', 'b/y', 'b/sub/z']) await folder.write(name)
    await folder.write('b/.p2pignore', Buffer.from([0x61, 0x62, 0]))
    assert.deepEqual(await shared(folder), ['a/x'])
    assert.deepEqual(await shared(folder, 'b/sub/z'), [])
    assert.match((await errors(folder))[0] ?? '', /^b: nothing in this folder is shared while/)
  })

  it('also apply when named .p2pignore.txt, as Notepad saves them', async () => {
    await using folder = await temporaryFolder()
    for (const name of ['secret.txt', 'public.txt']) await folder.write(name)
    await folder.write('.p2pignore.txt', 'secret.txt\r\n')
    assert.deepEqual(await shared(folder), ['public.txt'])
  })

  it('take effect in subfolders as soon as they are created, changed or deleted', async () => {
    await using net = await ShareFixture.start()
    for (const name of ['a', 'b']) await net.folder.write(`s/sub/${name}`)
    await net.shares.share(net.folder.join('s'))
    await net.scan()
    await net.folder.write('s/sub/.p2pignore', 'a')
    await net.until(() => net.paths.join() === 's/sub/b')
    await net.folder.write('s/new', 'b')
    await rename(net.folder.join('s/new'), net.folder.join('s/sub/.p2pignore'))
    await net.until(() => net.paths.includes('s/sub/a') && !net.paths.includes('s/sub/b'))
    await rm(net.folder.join('s/sub/.p2pignore'))
    await net.until(() => net.paths.includes('s/sub/b'))
  })
})

describe('The diagnostic report on .p2pignore rules', () => {
  async function remarks(folder: TemporaryFolder): Promise<string[]> {
    const found = await Array.fromAsync(new Scanner().scan(folder.path, { signal }))
    return found.flatMap(item => (item.kind === 'remark' ? item.message : []))
  }

  it('lists rules that match nothing, such as typos and paths relative to another folder', async () => {
    await using folder = await temporaryFolder()
    for (const name of ['secret.txt', 'sub/deep/x', 'sub/a b', 'private/x', 'é']) await folder.write(name)
    const good = 'secret.txt\n/secret.txt\ndeep/\n/sub/deep/x\na b  \nprivate/x\né\nprivate/\n'
    const boilerplate = '# none\n\n*.tmp\n.DS_Store\nThumbs.db\n**/deep\nprivate/nothing\n!open.txt\n'
    const wrong = 'secrt.txt\nhome/ana/secret.txt\nsub\\x\nsecret.txt/\n'
    await folder.write('.p2pignore', good + boilerplate + wrong)
    await folder.write('sub/.p2pignore', 'a b\nsecret.txt\n')
    assert.deepEqual(await remarks(folder), [
      '.p2pignore, line 17, matches nothing: secrt.txt',
      '.p2pignore, line 18, matches nothing: home/ana/secret.txt (paths are relative to the folder that contains this file)',
      '.p2pignore, line 19, matches nothing: sub\\x (use / as the path separator)',
      '.p2pignore, line 20, matches nothing: secret.txt/',
      'sub/.p2pignore, line 2, matches nothing: secret.txt'
    ])
  })

  const FILES = ['#1 Hits/a', '!Urgent/a', 'Diary/a', 'Live 2/a', 'Live [2019]/a', 'sub/Diary/a', 'tax/a.log']

  async function folderWith(rules: string, path = '.p2pignore'): Promise<TemporaryFolder> {
    const folder = await temporaryFolder()
    for (const name of FILES) await folder.write(name)
    await folder.write(path, rules)
    return folder
  }

  const relative: Array<[rules: string, excluded: string, path?: string]> = [
    ['./Diary', 'Diary/a'],
    ['././Diary/', 'Diary/a'],
    ['.\\sub\\Diary\\', 'sub/Diary/a'],
    ['Diary\n!./Diary', 'sub/Diary/a'],
    ['./Diary', 'sub/Diary/a', 'sub/.p2pignore']
  ]
  for (const [rules, excluded, path] of relative)
    it(`is empty for ${JSON.stringify(rules)}, which excludes only ${excluded}`, async () => {
      await using folder = await folderWith(rules, path)
      assert.deepEqual(await shared(folder), FILES.filter(name => name !== excluded).sort())
      assert.deepEqual(await remarks(folder), [])
    })

  const mistyped = [
    './Dairy',
    '../Diary',
    '..\\Diary',
    '.\\*.log',
    '/home/ana/.local/Diary',
    '"Diary"',
    ' Diary'
  ]
  for (const rule of [...mistyped, 'Diary\t', 'Diary/.', 'Taxes*/', 'Dairy/*', 'Dairy/**/*', '*.pdf'])
    it(`lists ${JSON.stringify(rule)}`, async () => {
      await using folder = await folderWith(rule)
      const [remark = ''] = await remarks(folder)
      assert.ok(remark.startsWith(`.p2pignore, line 1, matches nothing: ${rule}`), remark)
    })

  for (const [name, escaped] of [
    ['Live [2019]', 'Live \\[2019]/'],
    ['#1 Hits', '\\#1 Hits/'],
    ['!Urgent', '\\!Urgent/']
  ])
    it(`shows a rule that works for the existing name ${name}`, async () => {
      await using folder = await folderWith(`${name}/`)
      assert.deepEqual(await remarks(folder), [
        `.p2pignore, line 1, does not exclude ${name}; write it as: ${escaped}`
      ])

      await folder.write('.p2pignore', `${name}/\n${escaped}`)
      assert.deepEqual(await remarks(folder), [])
      assert.ok(!(await shared(folder)).includes(`${name}/a`))
    })

  it('omits wildcards that match, even if they overlap, and rules for what is left out anyway', async () => {
    await using folder = await folderWith('*.log\na.l?g\n!a.log\nDia*/\nDiary/*\n*~\n._*\n.idea/*\n#2 Hits/')
    assert.deepEqual(await remarks(folder), [])
  })

  it('lists a mistyped hidden name if hidden files are included, as in a send', async () => {
    await using folder = await folderWith('.DS_Store\n*.tmp\n.notes')
    const found = await Array.fromAsync(new Scanner().inventory(folder.path, { signal, everything: true }))
    assert.deepEqual(
      found.flatMap(item => (item.kind === 'remark' ? item.message : [])),
      ['.p2pignore, line 3, matches nothing: .notes']
    )
  })

  it('is limited in length, however many rules match nothing', async () => {
    await using folder = await temporaryFolder()
    await folder.write('.p2pignore', Array.from({ length: 100 }, (_, i) => `typo${i}`).join('\n'))
    const messages = await remarks(folder)
    assert.deepEqual(
      [messages.length, messages.at(-1)],
      [11, 'similar warnings are omitted for 90 more rules']
    )
  })

  it("appears in the share's status until the user corrects the rule that matches nothing", async () => {
    await using net = await ShareFixture.start()
    await net.folder.write('s/secret.txt')
    await net.folder.write('s/.p2pignore', 'secrt.txt')
    await net.shares.share(net.folder.join('s'))
    await net.scan()
    assert.deepEqual(net.shares.list()[0]?.remarks, ['.p2pignore, line 1, matches nothing: secrt.txt'])
    await net.folder.write('s/.p2pignore', 'secret.txt')
    await net.until(() => net.shares.list()[0]?.remarks.length === 0)
    assert.deepEqual(net.paths, [])
  })
})

describe('Symlinks to ignored paths', () => {
  const cases: Array<{
    name: string
    links: Array<[target: string, path: string]>
    ignored: string
    hidden: string[]
  }> = [
    {
      name: 'a file',
      links: [['secret.txt', 'innocent.txt']],
      ignored: 'secret.txt',
      hidden: ['innocent.txt', 'secret.txt']
    },
    {
      name: 'a file, linked from another folder',
      links: [['../secret.txt', 'sub/link']],
      ignored: '/secret.txt',
      hidden: ['secret.txt', 'sub/link']
    },
    {
      name: 'a folder',
      links: [['../keys', 'sub/again']],
      ignored: 'keys/',
      hidden: ['keys/a', 'keys/b', 'sub/again/a', 'sub/again/b']
    },
    {
      name: 'a folder that contains an ignored file',
      links: [['../keys', 'sub/again']],
      ignored: '/keys/a',
      hidden: ['keys/a', 'sub/again/a']
    },
    {
      name: 'a link that is ignored itself',
      links: [
        ['keys/b', 'middle'],
        ['middle', 'end']
      ],
      ignored: 'middle',
      hidden: ['end', 'middle']
    },
    {
      name: 'a file behind an ignored link',
      links: [
        ['keys', 'middle'],
        ['middle/b', 'end']
      ],
      ignored: 'middle',
      hidden: ['end', 'middle/a', 'middle/b']
    },
    {
      name: 'a folder whose symlink matches a folder-only rule',
      links: [['keys', 'private']],
      ignored: 'private/',
      hidden: ['private/a', 'private/b']
    }
  ]
  for (const { name, links, ignored, hidden } of cases) {
    it(`are excluded like their target: ${name}`, async function () {
      requires(this, 'symbolic links')
      await using folder = await temporaryFolder()
      for (const path of ['secret.txt', 'keys/a', 'keys/b', 'sub/open']) await folder.write(path)
      for (const [target, path] of links) await symlink(target, folder.join(path))
      const all = await shared(folder)
      assert.deepEqual(
        hidden.filter(path => !all.includes(path)),
        []
      )
      await folder.write('.p2pignore', ignored)
      assert.deepEqual(
        await shared(folder),
        all.filter(path => !hidden.includes(path))
      )
      for (const path of hidden) assert.deepEqual(await shared(folder, path), [], path)
    })
  }

  it("are not shared even if the .p2pignore file is in the target's folder rather than the symlink's folder", async function () {
    requires(this, 'symbolic links')
    await using folder = await temporaryFolder()
    await folder.write('keys/a')
    await symlink('keys/a', folder.join('link'))
    await folder.write('keys/.p2pignore', 'a')
    assert.deepEqual(await shared(folder), [])
  })
})
