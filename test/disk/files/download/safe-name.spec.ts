import assert from 'node:assert/strict'
import * as fc from 'fast-check'
import { mimeType, numberedName, safeName } from '../../../../src/adapters/files/index.ts'

describe('safeName', () => {
  const cases: Array<[given: string, safe: string]> = [
    ['film.mp4', 'film.mp4'],
    ['.config', '.config'],
    ['naïve (1) 日本.txt', 'naïve (1) 日本.txt'],
    ['../../etc/passwd', '.._.._etc_passwd'],
    ['C:\\boot.ini', 'C__boot.ini'],
    ['a<b>c"d|e?f*g', 'a_b_c_d_e_f_g'],
    ['line\nbreak\u0000', 'line_break_'],
    ['CON', '_CON'],
    ['nul.txt', '_nul.txt'],
    ['com1.tar.gz', '_com1.tar.gz'],
    ['console.log', 'console.log'],
    ['trailing. . ', 'trailing'],
    ['  leading', 'leading'],
    ['..', 'unnamed'],
    ['', 'unnamed'],
    ['photo\u202Egnp.exe', 'photo_gnp.exe'],
    ['-rf', '_-rf'],
    [' --help.txt', '_--help.txt'],
    ['con .txt', '_con .txt'],
    [' nul', '_nul'],
    ['in\u00advoice.pdf', 'in_voice.pdf'],
    ['a\u200d\u200d.txt', 'a_.txt'],
    ['1\u200c.txt', '1_.txt'],
    ['\u3164.txt', '_.txt'],
    ['a\u{e0041}.txt', 'a_.txt'],
    ['می\u200cخواهم.txt', 'می\u200cخواهم.txt'],
    ['👨\u200d👩\u200d👧 ❤\ufe0f 1\ufe0f\u20e3.png', '👨\u200d👩\u200d👧 ❤\ufe0f 1\ufe0f\u20e3.png'],
    [`${'x'.repeat(300)}.tar.gz`, `${'x'.repeat(248)}.tar.gz`],
    [`${'é'.repeat(200)}.mp3`, `${'é'.repeat(125)}.mp3`],
    ['e\u0301', '\u00e9']
  ]
  for (const [given, safe] of cases) {
    it(`returns ${JSON.stringify(safe.slice(0, 30))} for ${JSON.stringify(given.slice(0, 30))}`, () =>
      assert.equal(safeName(given), safe))
  }

  it('is idempotent, and returns a safe name of at most 255 bytes for any input', async () => {
    await fc.assert(
      fc.property(fc.string({ unit: 'binary', maxLength: 400 }), given => {
        const name = safeName(given)
        assert.ok(name !== '' && Buffer.byteLength(name) <= 255 && !/[/\\:\n]|^-|^\.\.?$|[. ]$/.test(name))
        assert.equal(safeName(name), name)
      })
    )
  })

  it('inserts a number before the extension, within the length limit', () => {
    assert.equal(numberedName('a.tar.gz', 2), 'a (2).tar.gz')
    assert.equal(numberedName('README', 3), 'README (3)')
    assert.equal(Buffer.byteLength(numberedName(`${'x'.repeat(251)}.mp4`, 12)), 255)
  })
})

describe('mimeType', () => {
  it('is determined by the file extension', () => {
    assert.equal(mimeType('film.MP4'), 'video/mp4')
    assert.equal(mimeType('README'), 'text/plain')
    assert.equal(mimeType('core'), 'application/octet-stream')
  })
})
