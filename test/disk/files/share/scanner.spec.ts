import assert from 'node:assert/strict'
import { execFileSync } from 'node:child_process'
import { chmod, mkdir, symlink, writeFile } from 'node:fs/promises'
import { Scanner } from '../../../../src/adapters/files/index.ts'
import { requires } from '../../../support/platform.ts'
import { itUnprivileged } from '../../../support/unprivileged.ts'
import { temporaryFolder } from '../temporary.ts'

const signal = new AbortController().signal

async function scan(root: string, inside?: string): Promise<{ files: string[]; errors: string[] }> {
  const files: string[] = []
  const errors: string[] = []
  for await (const found of new Scanner().scan(root, { signal, inside })) {
    if (found.kind === 'file') files.push(found.path)
    else if (found.kind === 'error') errors.push(`${found.path}: ${found.message}`)
  }
  return { files: files.sort(), errors: errors.sort() }
}

describe('Scanner', () => {
  it('finds all files with their sizes, times and inodes', async () => {
    await using folder = await temporaryFolder()
    await folder.write('a.txt', 'four')
    await folder.write('sub/deeper/b.txt', '')
    const found = await Array.fromAsync(new Scanner().scan(folder.path, { signal }))
    assert.deepEqual(
      found.map(item => (item.kind === 'file' ? [item.path, item.file.size] : item)),
      [
        ['a.txt', 4],
        ['sub/deeper/b.txt', 0]
      ]
    )
    assert.deepEqual(found[0], {
      kind: 'file',
      path: 'a.txt',
      file: await new Scanner().metadata(folder.join('a.txt'))
    })
  })

  it('includes hidden and temporary files when the `everything` option is set, but still excludes and reports secrets and .p2pignore matches', async function () {
    requires(this, 'symbolic links')
    await using folder = await temporaryFolder()
    const kept = ['.env.example', '.git/HEAD', 'Thumbs.db', 'gear.part', 'venv/.env/python']
    const secrets = ['.env', '.env.local', '.netrc', 'app/.env~', 'id_rsa~']
    for (const name of [...kept, ...secrets, '.ssh/config', '.aws/credentials', 'a.log'])
      await folder.write(name, 'x')
    await folder.write('.p2pignore', '*.log')
    await symlink('.aws/credentials', folder.join('alias'))
    await symlink('nowhere', folder.join('broken'))
    const options = { signal, everything: true, leaveOutSecrets: true }
    const found = await Array.fromAsync(new Scanner().preview(folder.path, options))
    const paths = (kind: string): string[] =>
      found.flatMap(item => (item.kind === kind && 'path' in item ? item.path : [])).sort()
    assert.deepEqual(paths('file'), [...kept, '.p2pignore'].sort())
    assert.deepEqual(paths('error'), [...secrets, '.aws', '.ssh', 'alias', 'broken'].sort())
    assert.deepEqual(paths('ignored'), ['a.log'])
  })

  it('includes album and film titles that begin with three dots or end with a tilde', async () => {
    await using folder = await temporaryFolder()
    const titles = ['... and more.txt', '...And Quiet/01.mp3', '...Ñu.mp3', 'Harbour ~Second Season~/01.mkv']
    const others = ['..two', '....Four.swp', '...1', '...A.part', '...B/.c', 'backup~/a', 'file ~copy~']
    for (const name of [...titles, ...others]) await folder.write(name)
    assert.deepEqual(await scan(folder.path), { files: titles, errors: [] })
    for (const title of titles) assert.deepEqual((await scan(folder.path, title)).files, [title])
  })

  it('skips hidden, temporary and partial files', async () => {
    await using folder = await temporaryFolder()
    const names = [
      '.hidden',
      '.git/config',
      'a~',
      'b.TMP',
      '.c.txt.swp',
      'd.crdownload',
      'd.mp4.download/d.mp4',
      'e.mp4.0a1b2c3d.part',
      'f.!ut'
    ]
    for (const name of [...names, 'Thumbs.db', '.DS_Store', '~$letter.doc', 'kept.tmp.txt'])
      await folder.write(name)
    assert.deepEqual(await scan(folder.path), { files: ['kept.tmp.txt'], errors: [] })
  })

  it('includes ordinary files whose names only look temporary', async () => {
    await using folder = await temporaryFolder()
    const names = ['Cargo.lock', 'macro.swp', 'page_files/jquery.js.download', 'yarn.lock']
    for (const name of names) await folder.write(name)
    assert.deepEqual(await scan(folder.path), { files: names, errors: [] })
  })

  it('applies .p2pignore as git applies .gitignore', async () => {
    await using folder = await temporaryFolder()
    await folder.write('.p2pignore', '# no\n*.log\n!keep.log\nprivate/\n/top.txt\n')
    for (const name of [
      'a.log',
      'keep.log',
      'x/b.log',
      'private/c.txt',
      'x/private/d',
      'top.txt',
      'x/top.txt'
    ]) {
      await folder.write(name)
    }
    assert.deepEqual((await scan(folder.path)).files, ['keep.log', 'x/top.txt'])
    assert.deepEqual((await scan(folder.path, 'private')).files, [])
    assert.deepEqual((await scan(folder.path, 'private/c.txt')).files, [])
  })

  it('shares nothing while .p2pignore is a named pipe', async function () {
    requires(this, 'POSIX tools')
    await using folder = await temporaryFolder()
    await folder.write('a')
    execFileSync('mkfifo', [folder.join('.p2pignore')])
    const errors = [': nothing in this folder is shared while .p2pignore cannot be read: it is not a file']
    assert.deepEqual(await scan(folder.path), { files: [], errors })
  })

  it('scans only the given subpath, and never a path outside the share', async function () {
    requires(this, 'symbolic links')
    await using folder = await temporaryFolder()
    for (const name of ['share/a', 'share/sub/b', 'share/sub/c', 'outside']) await folder.write(name)
    const root = folder.join('share')
    assert.deepEqual((await scan(root, 'sub')).files, ['sub/b', 'sub/c'])
    assert.deepEqual((await scan(root, 'sub/c')).files, ['sub/c'])
    await symlink('..', folder.join('share/link'))
    for (const inside of ['nothing', 'link/outside', 'a/b', '../outside', '..', 'sub/../../outside']) {
      assert.deepEqual((await scan(root, inside)).files, [], inside)
    }
  })

  it('accepts a single-file share, whatever its name', async () => {
    await using folder = await temporaryFolder()
    assert.deepEqual((await scan(await folder.write('.secret.tmp'))).files, [''])
  })

  it('follows symlinks only within the share, and not to ignored paths or in loops', async function () {
    requires(this, 'symbolic links')
    await using folder = await temporaryFolder()
    await folder.write('outside/secret')
    await folder.write('share/real/file')
    await folder.write('share/.hidden/file')
    const links = [
      ['real/file', 'good'],
      ['real', 'again'],
      ['..', 'real/up'],
      ['.', 'self'],
      ['../outside', 'out'],
      ['../outside/secret', 'out-file'],
      ['.hidden/file', 'peek'],
      ['nowhere', 'broken']
    ] as const
    for (const [target, name] of links) await symlink(target, folder.join('share', name))
    const { files, errors } = await scan(folder.join('share'))
    assert.deepEqual(files, ['again/file', 'good', 'real/file'])
    const [toOutside, toParent] = [
      'a link that points outside the share',
      'a link to one of its parent folders'
    ]
    const reasons = {
      'again/up': toParent,
      'out-file': toOutside,
      out: toOutside,
      'real/up': toParent,
      self: toParent
    }
    assert.deepEqual(
      errors,
      Object.entries(reasons).map(([path, what]) => `${path}: ${what} is not followed`)
    )
  })

  it('follows only the alphabetically first symlink to a folder, and reports the other symlinks', async function () {
    requires(this, 'symbolic links')
    await using folder = await temporaryFolder()
    await folder.write('real/file')
    const names = Array.from({ length: 20 }, (_, i) => `v${i + 10}`)
    for (const name of names) await symlink('real', folder.join(name))
    const { files, errors } = await scan(folder.path)
    assert.deepEqual(files, ['real/file', 'v10/file'])
    const others = names.slice(1)
    assert.deepEqual(
      errors,
      others.map(name => `${name}: a link to a folder that is already shared as v10`)
    )
  })

  it('reports an entry that is neither a file nor a folder', async function () {
    requires(this, 'POSIX tools')
    await using folder = await temporaryFolder()
    execFileSync('mkfifo', [folder.join('pipe')])
    assert.deepEqual(await scan(folder.path), { files: [], errors: ['pipe: neither a file nor a folder'] })
    assert.equal(await new Scanner().inspect(folder.join('pipe')), 'special')
  })

  it('reports paths that peers would reject: invalid UTF-8 or nested too deeply', async function () {
    requires(this, 'file names that are not UTF-8')
    await using folder = await temporaryFolder()
    await writeFile(Buffer.concat([Buffer.from(`${folder.path}/bad`), Buffer.from([0xff])]), 'x')
    await mkdir(folder.join(...Array.from({ length: 31 }, () => 'd')), { recursive: true })
    await folder.write(`${'d/'.repeat(31)}deep`)
    await folder.write(`${'d/'.repeat(30)}fits`)
    const { files, errors } = await scan(folder.path)
    assert.deepEqual(files, [`${'d/'.repeat(30)}fits`])
    assert.equal(errors.length, 2)
    assert.match(errors[0]!, /bad.*not valid UTF-8/)
    assert.match(errors[1]!, /folders deep/)
  })

  it('returns paths in NFC, without duplicates', async function () {
    requires(this, 'distinct NFC and NFD names')
    await using folder = await temporaryFolder()
    await folder.write('cafe\u0301')
    await folder.write('caf\u00e9')
    const { files, errors } = await scan(folder.path)
    assert.deepEqual(files, ['caf\u00e9'])
    assert.equal(errors.length, 1)
  })

  itUnprivileged('reports a permission error for an unreadable folder', async () => {
    await using folder = await temporaryFolder()
    await folder.write('closed/a')
    await chmod(folder.join('closed'), 0)
    assert.deepEqual(await scan(folder.path), { files: [], errors: ['closed: permission denied'] })
    await chmod(folder.join('closed'), 0o700)
  })

  it('resolves a symlink passed to inspect() to the type and real path of its target', async function () {
    requires(this, 'symbolic links')
    await using folder = await temporaryFolder()
    const scanner = new Scanner()
    await symlink(await folder.write('a'), folder.join('link'))
    const inspected = await scanner.inspect(folder.join('link'))
    assert.ok(typeof inspected === 'object')
    assert.deepEqual([inspected.kind, inspected.real], ['file', folder.join('a')])
    assert.equal(await scanner.inspect(folder.join('b')), 'missing')
    assert.equal(await scanner.metadata(folder.path), undefined)
  })
})
