import assert from 'node:assert/strict'
import { mkdirSync, mkdtempSync, rmSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join, resolve, sep } from 'node:path'
import { parseOutputPath, parsePathInput } from '../../../src/cli/input/paths.ts'
import { requires } from '../../support/platform.ts'

describe('a typed path', () => {
  let cwd: string
  const typist = () => ({ cwd, home: '/home/$&', platform: 'linux' as const })

  before(() => {
    cwd = mkdtempSync(join(tmpdir(), 'p2pnode-paths-'))
  })

  after(() => rmSync(cwd, { recursive: true }))

  /** The user's input and the path that it resolves to, either absolute or relative to the current folder. */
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
    it(`${JSON.stringify(text)} resolves to ${path}`, () => {
      assert.equal(parsePathInput('path', text, typist()), resolve(cwd, path))
    })
  }

  for (const name of ['~', 'a\r', '"a b"', 'a\\ b']) {
    it(`is taken literally if a file named ${JSON.stringify(name)} exists`, function () {
      if (name !== '~') requires(this, 'POSIX file names')
      mkdirSync(join(cwd, name))
      assert.equal(parsePathInput('path', name, typist()), join(cwd, name))
      rmSync(join(cwd, name), { recursive: true })
    })
  }

  it('treats a backslash as a separator on Windows', () => {
    const windows = { cwd: '/', home: '/home', platform: 'win32' as const }
    assert.match(parsePathInput('path', '"C:\\My Music\\(1)"', windows), /C:\\My Music\\\(1\)$/)
  })

  it('is refused if it is empty or on another machine, with an error that names the flag', () => {
    for (const text of ['', '\r', '""', ' ']) {
      assert.throws(() => parsePathInput('--data', text, typist()), { code: 'bad-input', field: 'data' })
    }
    assert.throws(
      () => parsePathInput('--share', 'file://nas/a', typist()),
      /--share must be a path on this machine/
    )
  })

  it('keeps a trailing slash, which marks a folder', () => {
    assert.equal(parseOutputPath('--output', 'music/', typist()), join(cwd, 'music/'))
    assert.equal(
      parseOutputPath('--output', '"~/My Music/"', typist()),
      resolve(cwd, '/home/$&/My Music') + sep
    )
    assert.equal(parseOutputPath('--output', '../a.txt', typist()), join(tmpdir(), 'a.txt'))
    assert.equal(parseOutputPath('--output', '/', typist()), resolve(cwd, '/'))
  })
})
