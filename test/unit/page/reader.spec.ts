import assert from 'node:assert/strict'
import { seededRandom } from '../../../src/base/random.ts'
import { decodeText } from '../../../src/page/reader/decode-text.ts'
import { highlight } from '../../../src/page/reader/highlight.ts'
import { markdownBlocks } from '../../../src/page/reader/markdown.ts'
import { parseRows } from '../../../src/page/reader/table.ts'
import { isNamedAfter, toWebVtt } from '../../../src/page/video/subtitles.ts'

describe('The reader', () => {
  it('decodes a text alike in every encoding and with all line ends', () => {
    const text = 'Lección 1\n\n¿año? 5 €\n'
    for (const end of ['\n', '\r\n', '\r']) {
      const saved = text.replaceAll('\n', end)
      const unicode = [saved, `\ufeff${saved}`].flatMap(each => [
        Buffer.from(each),
        Buffer.from(each, 'utf16le'),
        Buffer.from(each, 'utf16le').swap16()
      ])
      for (const bytes of [...unicode, Buffer.from(saved.replace('€', '\x80'), 'latin1')])
        assert.equal(decodeText(bytes), text)
    }
  })

  it('drops a character that the cut divides, and refuses binary data', () => {
    assert.equal(decodeText(Buffer.from('añ').subarray(0, 2), true), 'a')
    for (const bytes of [seededRandom(1).bytes(4_000), new Uint8Array(100)])
      assert.equal(decodeText(bytes), undefined)
  })

  it('reads a table alike with every separator', () => {
    const rows = [
      ['surname, name', 'mark'],
      ['Ruiz, Ana', '7,5'],
      ['"B"; a|b', 'two\nlines, here']
    ]
    for (const separator of ',;\t|')
      for (const hint of ['', `sep=${separator}\n`])
        for (const quoted of [/^/, new RegExp(`["\n${separator}]`)]) {
          const lines = rows.map(row =>
            row.map(cell => (quoted.test(cell) ? `"${cell.replaceAll('"', '""')}"` : cell)).join(separator)
          )
          assert.deepEqual(parseRows(hint + lines.join('\n'), false), rows)
        }
  })

  it('keeps the decimal commas of a single column', () => {
    assert.deepEqual(parseRows('nota\n7,5\n8,25\n', false), [['nota'], ['7,5'], ['8,25']])
  })

  it('shows neither merged nor truncated rows', () => {
    assert.throws(() => parseRows('a,"b\nc,d\n', false), SyntaxError)
    assert.deepEqual(parseRows('a,b\n1,"2', true), [['a', 'b']])
  })

  it('highlights code without changing it', () => {
    const code = `if a < b: print("</span>&lt;", '&')`
    const tokens = [...highlight(code, 'python')]
    assert.deepEqual([tokens[0], tokens.map(([text]) => text).join('')], [['if', 'hljs-keyword'], code])
  })

  it('refuses Markdown that is nested too deeply, instead of dropping its content', () => {
    for (const text of [`${'>'.repeat(200)} a`, `${'*'.repeat(200)}a${'*'.repeat(200)}`])
      assert.throws(() => markdownBlocks(text), RangeError)
  })
})

describe('Subtitles', () => {
  it('keep only their times and text', () => {
    const files = [
      '1\n00:00:01,500 --> 0:00:03,000\n{\\an8}<font color="red">a < b</font>\n2\n01:00:00,000 --> 01:00:01,000\n<i>7</i>',
      'WEBVTT\n\nSTYLE\n::cue { color: red }\n\n00:01.500 --> 00:03.000 line:0\n<v Ana>a &lt; b\n\nNOTE x\n\nid\n01:00:00.000 --> 01:00:01.000\n<i>7</i>\n'
    ]
    for (const text of files)
      assert.equal(
        toWebVtt(text)?.vtt,
        'WEBVTT\n\n00:00:01.500 --> 00:00:03.000\na &lt; b\n\n01:00:00.000 --> 01:00:01.000\n<i>7</i>\n'
      )
  })

  it('report that a long cue or simultaneous cues were cut', () => {
    const cue = (length: number) => `00:01.000 --> 00:02.000\n${'a'.repeat(length)}\n\n`
    assert.deepEqual(
      [cue(1_000).repeat(8), cue(1_001), cue(1).repeat(9)].map(text => toWebVtt(text)?.isCut),
      [false, true, true]
    )
  })

  it("belong to a video only if they have the video's name", () => {
    const own = ['Talk 1.srt', 'talk 1.es-MX.VTT', 'Talk 1_en.srt']
    assert.deepEqual(
      [...own, 'Talk 10.srt', 'Talk 1.2.srt', 'Talk 1b.srt'].filter(name => isNamedAfter('Talk 1.mp4', name)),
      own
    )
  })
})
