/**
 * The text of a PDF is what a reader sees, however its characters are drawn.
 */
import assert from 'node:assert/strict'
import { PdfReader } from '../../src/adapters/files/text/pdf-text.ts'
import { OPTIONAL_BORDER, toOneLine } from '../../src/catalog/passages.ts'
import { ShareFixture } from './share-fixture.ts'
import { found, shareDocuments, textHits, textOf } from './text-fixture.ts'

interface PdfParts {
  font?: string
  /** Numbered from 6. */
  objects?: string[]
  pageKeys?: string
  catalogKeys?: string
}

const stream = (data: string): string => `<< /Length ${data.length} >>\nstream\n${data}\nendstream`
const utf16Of = (text: string): string => Buffer.from(text, 'utf16le').swap16().toString('hex')
const standardFont = (name: string, keys = ''): string =>
  `<< /Type /Font /Subtype /Type1 /BaseFont /${name} ${keys} >>`

/** A PDF of one page. PDFium rebuilds its missing cross-reference table. */
function pdf(text: string, parts: PdfParts = {}): Buffer {
  const { font = standardFont('Helvetica'), objects = [], pageKeys = '', catalogKeys = '' } = parts
  const resources = '/MediaBox [0 0 842 842] /Resources << /Font << /F 5 0 R >> >>'
  const body = [
    `<< /Type /Catalog /Pages 2 0 R ${catalogKeys} >>`,
    '<< /Type /Pages /Kids [3 0 R] /Count 1 >>',
    `<< /Type /Page /Parent 2 0 R ${resources} /Contents 4 0 R ${pageKeys} >>`,
    stream(`BT /F 12 Tf 14 TL 50 700 Td ${text} ET`),
    font,
    ...objects
  ].map((object, i) => `${i + 1} 0 obj\n${object}\nendobj\n`)

  return Buffer.from(`%PDF-1.5\n${body.join('')}trailer\n<< /Root 1 0 R >>\n%%EOF\n`, 'latin1')
}

describe('the text of a PDF', () => {
  const reader = new PdfReader()
  before(() => reader.load())

  async function read(bytes: Buffer): Promise<string> {
    const pages = await Array.fromAsync(reader.pages(bytes), ({ text }) => toOneLine(text))
    return pages.join().replaceAll(OPTIONAL_BORDER, '^')
  }

  describe('with right-to-left letters', () => {
    /** The glyphs of right-to-left text, from left to right. Braces enclose a ligature. */
    const reversed = (text: string): string[] =>
      Array.from(text.matchAll(/\{(.+?)\}|./g), ([glyph, ligature]) => ligature ?? glyph).reverse()

    /** Chromium names each glyph with /ActualText, which stops PDFium from reversing its word. */
    function drawn(lines: string[][], { isNamed = false, matrix = '' } = {}): Buffer {
      const glyphs = [...new Set(lines.flat())].filter(glyph => glyph !== ' ')
      const codeOf = (glyph: string): string => (glyph === ' ' ? 32 : 65 + glyphs.indexOf(glyph)).toString(16)
      const pairs = [...glyphs, ' '].map(glyph => `<${codeOf(glyph)}> <${utf16Of(glyph)}>`)

      const named = (glyph: string): string =>
        glyph === ' '
          ? '( ) Tj'
          : `/Span << /ActualText <feff${utf16Of(glyph)}> >> BDC <${codeOf(glyph)}> Tj EMC`
      const draw = (line: string[]): string =>
        isNamed ? `/ReversedChars BMC ${line.map(named).join(' ')} EMC` : `<${line.map(codeOf).join('')}> Tj`

      return pdf(`${matrix} ${lines.map(draw).join(' T* ')}`, {
        font: standardFont('Courier', '/ToUnicode 6 0 R'),
        objects: [stream(`begincmap ${pairs.length} beginbfchar ${pairs.join(' ')} endbfchar endcmap`)]
      })
    }

    const cases: Record<string, [lines: string[][], expected: string]> = {
      'Hebrew lines': [[reversed('מערכות מבוזרות'), reversed('גדולות מאוד.')], 'מערכות מבוזרות גדולות מאוד.'],
      'Arabic ligatures': [[reversed('الس{لا}م {لا} ا{لم}وزعة')], 'السلام لا الموزعة'],
      'presentation forms': [
        [reversed('\ufe8d\ufedf\ufeb4\ufefc\ufee1 \ufecb\ufee0\ufef4\ufedc\ufee2 \ufdf2')],
        'السلام عليكم الله'
      ],
      'numbers and Latin words': [
        [[...reversed(' صفحة'), ...'3.14', ...reversed(' في '), ...'Chord DHT', ...reversed('كتاب عن ')]],
        'كتاب عن Chord DHT في 3.14 صفحة'
      ],
      'Arabic digits': [
        [[...reversed(' من الفصل'), ...'١٢٣', ...reversed('الصفحة ')]],
        'الصفحة ١٢٣ من الفصل'
      ],
      'a quotation in an English line': [
        [[...'They say ', ...reversed('בוקר טוב'), ...' every day'], [...'and more']],
        'They say בוקר טוב every day and more'
      ]
    }

    for (const [name, [lines, expected]] of Object.entries(cases))
      for (const isNamed of [false, true])
        it(`has ${name} in reading order${isNamed ? ', as a browser prints them' : ''}`, async () => {
          assert.equal((await read(drawn(lines, { isNamed }))).normalize('NFKC'), expected)
        })

    it('is in reading order on a rotated page', async () => {
      const lines = [reversed('מערכות מבוזרות')]
      assert.equal(await read(drawn(lines, { matrix: '0 1 -1 0 300 300 Tm' })), 'מערכות מבוזרות')
    })
  })

  describe('from TeX', () => {
    const accents = '/Encoding << /Differences [1 /caron /hungarumlaut /acute /cedilla] >>'
    const font = standardFont('Helvetica', accents)

    it('has accents on the letters that they are drawn over', async () => {
      const text = String.raw`[(Erd) -111 (\002) 444 (os and Dvo\001) 333 (rak, S) 500 (\004) -167 (ahin)] TJ`
      assert.equal(await read(pdf(text, { font })), 'Erdős and Dvořak, Şahin')
    })

    it('has the raised accent of a capital', async () => {
      const text = String.raw`(By) Tj 20 3 Td (\001) Tj -2 -3 Td (Cech and others) Tj`
      assert.equal(await read(pdf(text, { font })), 'By Čech and others')
    })

    it('has the stroke of ł, which is drawn with the code of a space', async () => {
      const stroked = standardFont('Helvetica', '/Encoding << /Differences [32 /hyphen] >> /ToUnicode 6 0 R')
      const objects = [stream('begincmap 1 beginbfchar <20> <0020> endbfchar endcmap')]
      assert.equal(
        await read(pdf('[(Pawe ) 333 (l) -400 (left)] TJ', { font: stroked, objects })),
        'Paweł left'
      )
    })

    it('has the letters of a bitmap font in the T1 encoding', async () => {
      const codes = Array.from({ length: 223 }, (_, i) => i + 33)
      const bitmapFont = `<< /Type /Font /Subtype /Type3 /FontBBox [0 0 500 700] /FontMatrix [.001 0 0 .001 0 0]
        /FirstChar 0 /LastChar 255 /Widths [${'500 '.repeat(256)}]
        /Encoding << /Differences [33 ${codes.map(code => `/a${code}`).join(' ')}] >>
        /CharProcs << ${codes.map(code => `/a${code} 6 0 R`).join(' ')} >> >>`
      const objects = [stream('500 0 0 0 500 700 d1 0 0 450 700 re f')]

      const text = '[(Gr\xf6\xffe) -500 (c\xf7ur) -500 (\x83ech) -500 (\x93ahin) -500 (20\xb0)] TJ'
      assert.equal(await read(pdf(text, { font: bitmapFont, objects })), 'Größe cœur Čech Şahin 20°')
    })

    it('keeps the same characters in a font with a Unicode table, and accents beside letters', async () => {
      const text = 'L\xffs a\xf7b \xabmot\xbb `ls` a\xafb'
      const windowsFont = standardFont('Helvetica', '/Encoding /WinAnsiEncoding')
      assert.equal(await read(pdf(`(${text}) Tj`, { font: windowsFont })), text)
    })
  })

  describe('with smaller characters', () => {
    const shifted = (text: string, rise: number): string => `/F 8 Tf ${rise} Ts (${text}) Tj /F 12 Tf 0 Ts`

    for (const [name, text, expected] of [
      [
        'ends a word at a raised number',
        `(consensus) Tj ${shifted('12', 4)} ( holds) Tj`,
        'consensus^12 holds'
      ],
      ['ends a word at a high letter', `(Lamport) Tj ${shifted('a', 7)}`, 'Lamport^a'],
      ['starts a word after a raised number', `${shifted('1', 4)} (Footnote) Tj`, '1^Footnote'],
      ['keeps a subscript in its word', `(H) Tj ${shifted('2', -2)} (O) Tj`, 'H2O'],
      ['joins a low subscript to its word', `(H) Tj ${shifted('2', -6)} (O) Tj`, 'H^2^O'],
      ['keeps small capitals in their word', `(S) Tj ${shifted('MALL', 0)}`, 'SMALL']
    ] as const)
      it(name, async () => {
        assert.equal(await read(pdf(text)), expected)
      })

    it('is found with and without its raised characters', async () => {
      await using fixture = await ShareFixture.start()
      const share = await shareDocuments(fixture, { 'a.pdf': pdf(`(area in km) Tj ${shifted('2', 4)}`) })

      for (const word of ['km', 'km2']) assert.deepEqual(found(textOf(fixture, share), word), ['a.pdf#1'])
    })
  })

  describe('with gaps instead of spaces', () => {
    const font = standardFont('Courier')
    /** Draws two letters as one string, whose gap PDFium does not see. Courier's letters are 7.2 wide. */
    const pair = (letters: string, gap: number): string => `${gap} Tc (${letters}) Tj 0 Tc ${14.4 + gap} 0 Td`
    const twoWords = (gap: number): string => `(villag) Tj 43.2 0 Td ${pair('ef', gap)} (air) Tj`

    for (const [name, text, expected] of [
      ['separates words at a wide gap', twoWords(3), 'village fair'],
      ['separates them in upright text', `0 1 -1 0 300 300 Tm ${twoWords(3)}`, 'village fair'],
      ['separates them in a tightly set line', twoWords(1.8), 'village fair'],
      ['marks a narrow gap', twoWords(1.1), 'village^fair'],
      ['ignores kerning', twoWords(0.5), 'villagefair'],
      ['keeps a spaced-out word whole', '3 Tc (HEADLINE) Tj', 'HEADLINE'],
      ['separates a word of one letter', `(i) Tj 7.2 0 Td 3 Tc (saf) Tj 0 Tc 27.6 0 Td (air) Tj`, 'is a fair']
    ] as const)
      it(name, async () => {
        assert.equal(await read(pdf(text, { font })), expected)
      })

    it('joins letters that touch, although a gap was drawn between them', async () => {
      assert.equal(
        await read(pdf('(su) Tj -6 Tc [(b) -500 (j)] TJ 0 Tc [-500 (ect)] TJ', { font })),
        'subject'
      )
    })

    it('is found both as one word and as two at a narrow gap', async () => {
      await using fixture = await ShareFixture.start()
      const share = await shareDocuments(fixture, { 'a.pdf': pdf(twoWords(1.1), { font }) })

      for (const words of ['villagefair', '"village fair"'])
        assert.deepEqual(found(textOf(fixture, share), words), ['a.pdf#1'])
    })
  })

  describe('with ligatures that its font maps wrongly', () => {
    const mapped = (text: string, characters: Record<string, string>): Buffer => {
      const pairs = Object.entries(characters).map(
        ([code, to]) => `<${utf16Of(code).slice(2)}> <${utf16Of(to)}>`
      )
      return pdf(`(${text}) Tj`, {
        font: standardFont('Courier', '/ToUnicode 6 0 R'),
        objects: [stream(`begincmap ${pairs.length} beginbfchar ${pairs.join(' ')} endbfchar endcmap`)]
      })
    }

    for (const [name, text, characters, expected] of [
      ['macOS', 'e1ect, o1 ba2e 1', { 1: '↵', 2: '✏' }, 'effect, off baffle ↵'],
      [
        'a bitmap font of TeX',
        'E1ect 2rst 3ow o4ce',
        { 1: '\v', 2: '\f', 3: '\r', 4: '\x0e' },
        'Effect first flow office'
      ],
      ['Calibri', '1me le2er so3 3taki', { 1: 'Ɵ', 2: 'Ʃ', 3: 'Ō' }, 'time letter soft Ōtaki']
    ] as const)
      it(`has the letters for ${name}`, async () => {
        assert.equal(await read(mapped(text, characters)), expected)
      })

    it('is found whichever ligature an unmapped glyph is', async () => {
      await using fixture = await ShareFixture.start()
      const share = await shareDocuments(fixture, { 'a.pdf': mapped('a di1cult 1eld ac1on', { 1: '\0' }) })

      for (const word of ['difficult', 'field', 'action'])
        assert.deepEqual(found(textOf(fixture, share), word), ['a.pdf#1'])
      assert.equal(textHits(textOf(fixture, share), 'difficult')[0]?.text, 'a difficult eld ac on')
    })
  })

  it('has the visible text that was typed onto it', async () => {
    const objects = [
      '/FreeText /F 4 /Contents (answer)',
      '/FreeText /F 2 /Contents (hidden)',
      '/Text /Contents (note)'
    ].map(keys => `<< /Type /Annot /Rect [0 0 99 20] /Subtype ${keys} >>`)

    const text = await read(pdf('(Question) Tj', { objects, pageKeys: '/Annots [6 0 R 7 0 R 8 0 R]' }))
    assert.equal(text, 'Question answer')
  })

  it('leaves out what lies outside the crop box, also on a rotated page', async () => {
    const at = (x: number, y: number, word: string): string => `1 0 0 1 ${x} ${y} Tm (${word}) Tj`
    const outside = [at(20, 300, 'left'), at(600, 300, 'right'), at(200, 600, 'top'), at(200, 20, 'bottom')]
    const text = [at(98, 300, 'Within'), ...outside].join(' ')

    for (const angle of [0, 90])
      assert.equal(
        await read(pdf(text, { pageKeys: `/CropBox [100 100 500 500] /Rotate ${angle}` })),
        'Within'
      )
  })

  it('has the labels of the chosen options, or the value that was typed instead', async () => {
    const options = '/Opt [[(es) (Spain)] [(pl) (Poland)] [(fr) (France)]]'
    const objects = ['/Ff 131072 /V (pl)', '/Ff 2097152 /V [(es) (fr)]', '/Ff 393216 /V (Peru)'].map(
      (keys, i) => `<< /Subtype /Widget /Rect [0 0 99 20] /FT /Ch /T (f${i}) ${options} ${keys} >>`
    )
    const fields = '[6 0 R 7 0 R 8 0 R]'
    const parts = { objects, pageKeys: `/Annots ${fields}`, catalogKeys: `/AcroForm << /Fields ${fields} >>` }

    assert.equal(await read(pdf('(Title) Tj', parts)), 'Title Poland Spain France Peru')
  })

  it('has the values that its form shows', async () => {
    const widget = (keys: string): string =>
      `<< /Type /Annot /Subtype /Widget /Rect [150 695 350 715] ${keys} >>`
    const objects = [
      widget('/FT /Tx /T (title) /V (Gossip overlays)'),
      widget(`/FT /Ch /Ff 131072 /T (city) /V <feff${utf16Of('Łódź')}>`),
      widget('/FT /Tx /T (empty)'),
      widget('/FT /Tx /T (hidden) /F 2 /V (solution)'),
      widget('/FT /Tx /T (password) /Ff 8192 /V (secret)'),
      widget('/FT /Btn /T (box) /V /Yes'),
      widget('/Parent 14 0 R'),
      '<< /Type /Annot /Subtype /Text /Rect [0 0 9 9] /Contents (comment) >>',
      '<< /FT /Tx /T (name) /V (Ana) /Kids [12 0 R] >>'
    ]
    const references = (...numbers: number[]): string => `[${numbers.map(n => `${n} 0 R`).join(' ')}]`
    const pageKeys = `/Annots ${references(6, 7, 8, 9, 10, 11, 12, 13)}`
    const catalogKeys = `/AcroForm << /Fields ${references(6, 7, 8, 9, 10, 11, 14)} >>`

    const text = await read(pdf('(Title) Tj', { objects, pageKeys, catalogKeys }))
    assert.equal(text, 'Title Gossip overlays Łódź Ana')
  })
})
