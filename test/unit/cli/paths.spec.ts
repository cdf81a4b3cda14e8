import assert from 'node:assert/strict'
import { mkdirSync, mkdtempSync, rmSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join, resolve, sep } from 'node:path'
import { typedOutput, typedPath } from '../../../src/cli/input/paths.ts'
import { requires } from '../../support/platform.ts'

describe('a typed path', () => {
  let cwd: string
  const typist = () => ({ cwd, home: '/home/$&', platform: 'linux' as const })

  before(() => {
    cwd = mkdtempSync(join(tmpdir(), 'p2pnode-paths-'))
  })

  after(() => rmSync(cwd, { recursive: true }))

  /** What somebody types, and the absolute path, or the one below the current folder, that it means. */
  const cases: [string, string][] = [
    ['/music', '/music'],
    ['my files/a b', 'my files/a b'],
    ['~', '/home/$&'],
    ['~/a', '/home/$&/a'],
    ['~ana/a', '~ana/a'],
    ['a~', 'a~'],
    ['/music\r', '/music'],
    ['~/a\r\n', '/home/$&/a'],
    ['"/my files"', '/my files'],
    [`'/my files/'`, '/my files'],
    [`'/ana'\\''s files'`, `/ana's files`],
    ['"~/a"\r', '/home/$&/a'],
    [`'tis.txt`, `'tis.txt`],
    ['/My\\ Music\\ \\(1\\)/a\\\\b', '/My Music (1)/a\\b'],
    ['a\\b', 'a\\b'],
    ['file:///My%20Music/caf%C3%A9', '/My Music/café'],
    ['file://localhost/a', '/a'],
    ['file:/a', '/a']
  ]
  for (const [text, path] of cases) {
    it(`${JSON.stringify(text)} means ${path}`, () => {
      assert.equal(typedPath('path', text, typist()), resolve(cwd, path))
    })
  }

  for (const name of ['~', 'a\r', '"a b"', 'a\\ b']) {
    it(`means a file that is really called ${JSON.stringify(name)}`, function () {
      if (name !== '~') requires(this, 'POSIX file names')
      mkdirSync(join(cwd, name))
      assert.equal(typedPath('path', name, typist()), join(cwd, name))
      rmSync(join(cwd, name), { recursive: true })
    })
  }

  it('parts folders with a backslash on Windows', () => {
    const windows = { cwd: '/', home: '/home', platform: 'win32' as const }
    assert.match(typedPath('path', '"C:\\My Music\\(1)"', windows), /C:\\My Music\\\(1\)$/)
  })

  it('is refused when it is empty or on another machine, with the flag that it stands behind', () => {
    for (const text of ['', '\r', '""', ' ']) {
      assert.throws(() => typedPath('--data', text, typist()), { code: 'bad-input', field: 'data' })
    }
    assert.throws(
      () => typedPath('--share', 'file://nas/a', typist()),
      /--share must be a path on this machine/
    )
  })

  it('keeps the slash that makes it a folder', () => {
    assert.equal(typedOutput('--output', 'music/', typist()), join(cwd, 'music/'))
    assert.equal(typedOutput('--output', '"~/My Music/"', typist()), resolve(cwd, '/home/$&/My Music') + sep)
    assert.equal(typedOutput('--output', '../a.txt', typist()), join(tmpdir(), 'a.txt'))
    assert.equal(typedOutput('--output', '/', typist()), resolve(cwd, '/'))
  })
})
