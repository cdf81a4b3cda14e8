/**
 * A preview never reads as something that its document does not say.
 */
import assert from 'node:assert/strict'
import * as fc from 'fast-check'
import { documentSections } from '../../../src/adapters/files/text/formats/sections.ts'
import { binaryWord, relationships } from '../../support/documents.ts'
import { book, deck, formats, open, p, run, sheet, style, word } from '../../support/markup.ts'

async function previewOf(bytes: Buffer | string): Promise<string> {
  const sections = await Array.fromAsync(documentSections('doc', Buffer.from(bytes), true))
  const text = sections.map(section => section.text).join('\n')
  return text.replace('Resit candidates', '').replaceAll('\x1f', '').trim()
}

function itShows(expected: string, documents: Record<string, Buffer | string>): void {
  for (const [format, bytes] of Object.entries(documents))
    it(`shows ${JSON.stringify(expected)} in ${format}`, async () =>
      assert.equal(await previewOf(bytes), expected))
}

const tag = (name: string, ...content: string[]) => `<${name}>${content.join('')}</${name}>`

describe('the formatting of a run', () => {
  // Word often splits a run, as it does in the exponent here.
  const RUNS = [
    ['2'],
    ['1', 'up'],
    ['0', 'up'],
    [' H'],
    ['2', 'down'],
    ['O x'],
    ['A+', 'up'],
    ['B', 'up'],
    [' room '],
    ['1', 'out'],
    ['4 5 '],
    ['m', 'sign'],
    ['g']
  ] as const
  const each = (looks: Record<string, string>, write: (text: string, look: string) => string) =>
    RUNS.map(([text, look = '']) => write(text, looks[look] ?? '')).join('')
  const office = (font: string) => ({
    ...{ up: '<w:vertAlign w:val="superscript"/>', down: '<w:vertAlign w:val="subscript"/>' },
    ...{ out: '<w:strike/>', sign: font }
  })
  const CSS = {
    up: 'vertical-align:super',
    down: 'vertical-align:sub',
    out: 'text-decoration:line-through',
    sign: "font-family:'Symbol'"
  }
  const OPEN = {
    up: 's:text-position="super 58%"',
    down: 's:text-position="-33% 58%"',
    out: 's:text-line-through-type="single"',
    sign: 's:font-name="Symbol1"'
  }

  itShows('2¹⁰ H₂O x^(A+B) room ~~1~~4 5 μg', {
    docx: word(each(office('<w:rFonts w:ascii="Symbol"/>'), run)),
    xlsx: sheet(`<sheetData><c t="inlineStr">${each(office('<rFont val="Symbol"/>'), run)}</c></sheetData>`),
    pptx: deck([
      each(
        {
          up: 'baseline="30000">',
          down: 'baseline="-25000">',
          out: 'strike="sngStrike">',
          sign: '><a:latin typeface="Symbol"/>'
        },
        (text, look) => `<a:r><a:rPr ${look || '>'}</a:rPr><a:t>${text}</a:t></a:r>`
      )
    ]),
    odt: open(
      p(RUNS.map(([text, look]) => `<text:span text:style-name="${look}">${text}</text:span>`).join('')),
      Object.entries(OPEN)
        .map(([name, properties]) => style('text', name, properties))
        .join('')
    ),
    rtf: `{\\rtf1{\\fonttbl{\\f1\\fcharset2 Symbol;}}${each({ up: '\\super ', down: '\\dn6 ', out: '\\strike ', sign: '\\f1 ' }, (text, look) => `{${look}${text}}`)}}`,
    'HTML elements': book(
      each({ up: 'sup', down: 'sub', out: 'del', sign: 'font face=Symbol,serif' }, (text, look) =>
        look ? `<${look}>${text}</${look.split(' ')[0]}>` : text
      )
    ),
    'HTML classes': book(
      tag('style', ...Object.entries(CSS).map(([name, rule]) => `.${name}{${rule}}`)) +
        RUNS.map(([text, look]) => `<span class="${look}">${text}</span>`).join('')
    )
  })

  itShows('2¹⁰ H₂O ~~1~~4 5 \ufffdg', {
    doc: binaryWord([
      ['2'],
      ['1', '482a01'],
      ['0', '45480600'],
      [' H'],
      ['2', '482a02'],
      ['O '],
      ['1', '370801'],
      ['4 5 '],
      ['(', '096a03006df0'],
      ['g']
    ])
  })

  itShows('~~5~~✓', {
    'the fonts of xlsx cells': sheet(
      '<sheetData><c s="1"><v>5</v></c><c s="2" t="str"><v>ü</v></c></sheetData>',
      {
        'xl/styles.xml':
          '<a><fonts><font/><font><strike/></font><font><name val="Wingdings"/></font></fonts><cellXfs><xf/><xf fontId="1"/><xf fontId="2"/></cellXfs></a>'
      }
    ),
    'the styles of ods cells': open(
      `<spreadsheet><table><table-column t:default-cell-style-name="a"/><table-row><table-cell>${p('5')}</table-cell><table-cell t:style-name="b">${p('ü')}</table-cell></table-row></table></spreadsheet>`,
      style('table-cell', 'a', OPEN.out) + style('table-cell', 'b', 's:font-name="Wingdings"')
    )
  })
})

describe('a symbol, a check box or an embedded formula', () => {
  const field = (content: string) => `<w:r><w:fldChar/>${content}<w:fldChar/></w:r>`
  const rtfBox = (state: string) => String.raw`{\field{\*\fldinst FORMCHECKBOX {\*\formfield{${state}}}}}`

  itShows('μ', {
    'a docx symbol': word('<w:r><w:sym w:font="Symbol" w:char="F06D"/></w:r>'),
    'a docx field': word(
      field('<w:instrText>SYMBOL 109 </w:instrText><w:instrText>\\f "Symbol"</w:instrText>')
    ),
    'a pptx symbol': deck(['<a:r><a:rPr><a:sym typeface="Symbol"/></a:rPr><a:t>\uf06d</a:t></a:r>']),
    'an RTF field': String.raw`{\rtf1{\field{\*\fldinst SYMBOL 109 \\f "Symbol"}{\fldrslt}}}`
  })

  itShows('☒☐', {
    docx: word(
      ['<w:default w:val="0"/><w:checked/>', '<w:default w:val="1"/><w:checked w:val="0"/>']
        .map(state => field(tag('w:checkBox', state)))
        .join('')
    ),
    odt: open(
      p(
        '<fieldmark f:type="a.FORMCHECKBOX"><param f:name="Checkbox_Checked" f:value="true"/></fieldmark><fieldmark f:type="a.FORMCHECKBOX"/>'
      )
    ),
    rtf: `{\\rtf1${rtfBox('\\ffres25\\ffdefres1')}${rtfBox('\\ffres0\\ffdefres1')}}`,
    html: book('<input type="checkbox" checked><input type="radio">')
  })

  itShows('Vegan: ☒ yes', {
    'an odt control': open(
      `<form><checkbox f:id="c" f:label="yes" f:current-state="checked"/></form>${p('Vegan: <control d:control="c"/>')}`
    )
  })

  itShows('[formula]', {
    docx: word('<o:OLEObject ProgID="Equation.DSMT4"/><o:OLEObject ProgID="Visio"/>'),
    pptx: deck(['<p:oleObj progId="Equation.3"/>']),
    rtf: String.raw`{\rtf1{\object{\*\objclass Equation.3}{\*\objdata 00}}}`,
    doc: binaryWord([['\x13 EQ \\f(1,2) \x15']])
  })
})

describe('a note, a choice or a coloured number', () => {
  itShows('25¹ euros\nWith lunch.', {
    odt: open(
      p(`25<note><note-citation>1</note-citation><note-body>${p('With lunch.')}</note-body></note> euros`)
    ),
    epub: book('<p>25<a epub:type="noteref">1</a> euros</p><aside>With lunch.</aside>')
  })

  itShows('red\n☒ blue', { html: book('<select><option>red<option selected>blue</select>') })
  itShows('-7', {
    ods: open(tag('spreadsheet', `<table-cell o:value="-7">${p('7')}</table-cell>`)),
    xlsx: sheet('<sheetData><c s="1"><v>-7</v></c></sheetData>', formats('0;[Red]0'))
  })
})

describe('an automatic list', () => {
  const ITEMS = [
    [0, 'weigh'],
    [1, 'tare'],
    [1, 'fill'],
    [0, 'heat'],
    [1, 'stir']
  ] as const
  const level = (n: number, start: number, format: string, label: string) =>
    `<w:lvl w:ilvl="${n}"><w:start w:val="${start}"/><w:numFmt w:val="${format}"/><w:lvlText w:val="${label}"/></w:lvl>`
  const numbering = (...levels: string[]) => ({
    'word/numbering.xml': `<a><w:abstractNum w:abstractNumId="0">${levels.join('')}</w:abstractNum><w:num w:numId="1"><w:abstractNumId w:val="0"/></w:num><w:num w:numId="2"><w:abstractNumId w:val="0"/><w:lvlOverride w:ilvl="0"><w:startOverride w:val="9"/></w:lvlOverride></w:num></a>`
  })
  const item = (n: number, text: string, id = 1, more = '') =>
    tag(
      'w:p',
      `<w:pPr><w:numPr><w:ilvl w:val="${n}"/><w:numId w:val="${id}"/></w:numPr><w:pStyle w:val="List"/>${more}</w:pPr>`,
      run(text)
    )
  const NUMBERS = ['<a:buAutoNum type="arabicPeriod" startAt="7"/>', '<a:buAutoNum type="alphaLcPeriod"/>']
  const slide = (numbers: string[]) =>
    `<p:sp><p:ph idx="1"/><p:txBody>${ITEMS.map(([n, text]) => `<a:p/><a:p><a:pPr lvl="${n}">${numbers[n] ?? ''}</a:pPr><a:t>${text}</a:t></a:p>`).join('')}</p:txBody></p:sp>`
  const OPEN_STYLE =
    '<list-style s:name="L"><list-level-style-number t:level="1" s:num-format="1" s:num-suffix="." t:start-value="7"/><list-level-style-number t:level="2" s:num-format="a" s:num-suffix="."/></list-style>'
  const openList = (attributes: string, text: string, ...inner: string[]) =>
    `<list t:style-name="L" ${attributes}>${tag('list-item', p(text), tag('list', ...inner.map(each => tag('list-item', p(each)))))}</list>`

  itShows('7. weigh\n  a. tare\n  b. fill\n8. heat\n  a. stir', {
    docx: word(
      ITEMS.map(([n, text]) => item(n, text)).join(''),
      numbering(level(0, 7, 'decimal', '%1.'), level(1, 1, 'lowerLetter', '%2.'))
    ),
    pptx: deck([slide(NUMBERS)]),
    'a pptx layout': deck([slide([])], {
      'ppt/slides/_rels/0.xml.rels': relationships('slideLayout ../layout.xml'),
      'ppt/layout.xml': `<p:sp><p:ph idx="1"/><p:txBody>${NUMBERS.map((each, i) => tag(`a:lvl${i + 1}pPr`, each)).join('')}</p:txBody></p:sp>`
    }),
    odt: open(
      openList('', 'weigh', 'tare', 'fill') + openList('t:continue-numbering="true"', 'heat', 'stir'),
      OPEN_STYLE
    ),
    odp: open(
      tag('page', openList('', 'weigh', 'tare', 'fill'), p(''), openList('', 'heat', 'stir')),
      OPEN_STYLE
    )
  })

  itShows('IV a\nIV.01 b\nIX c\nd\nX e', {
    'docx, with a restart and a deleted item': word(
      item(0, 'a') +
        item(1, 'b') +
        item(0, 'c', 2) +
        item(0, '', 2, '<w:rPr><w:del/></w:rPr>') +
        item(0, 'd', 0) +
        item(0, 'e', 2),
      numbering(level(0, 4, 'upperRoman', '%1'), level(1, 1, 'decimalZero', '%1.%2'))
    )
  })

  itShows('z. a\naa. b\nc\n3. d\n2. e\n40. f', {
    html: book(
      '<ol type="a" start="26"><li><p>a<li>b<ul><li>c</ul></ol><ol reversed><li>d<li>e<li value="40">f</ol>'
    )
  })
})

describe('a formula', () => {
  type Written = { value: number; office: string; mathml: string; isSum: boolean }

  const m = (text: string) => `<m:r><m:t>${text}</m:t></m:r>`
  const { formula } = fc.letrec<{ formula: Written }>(tie => ({
    formula: fc.oneof(
      { maxDepth: 4 },
      fc
        .constantFrom(2, 3, 12)
        .map(value => ({ value, office: m(`${value}`), mathml: tag('mn', `${value}`), isSum: false })),
      fc
        .tuple(
          fc.constantFrom('+', '×', '÷', 'f', 'rad', 'sSup', 'd', 'times'),
          tie('formula'),
          tie('formula')
        )
        .map(combined)
    )
  }))

  function combined([kind, a, b]: [string, Written, Written]): Written {
    const row = ({ mathml }: Written) => tag('mrow', mathml)
    // An author brackets whatever the layout does not hold together.
    const held = (each: Written) =>
      each.isSum
        ? {
            ...each,
            office: tag('m:d', tag('m:e', each.office)),
            mathml: tag('mfenced', row(each)),
            isSum: false
          }
        : each
    const line = (value: number, left: Written, sign: string, right: Omit<Written, 'value' | 'isSum'>) => ({
      ...{ value, isSum: true },
      ...{
        office: left.office + m(sign) + right.office,
        mathml: left.mathml + tag('mo', sign) + right.mathml
      }
    })
    const stacked = (value: number, names: string, mathml: string, first: Written, second: Written) => {
      const [top, bottom] = names.split(' ')
      return {
        value,
        office: tag(`m:${kind}`, tag(`m:${top}`, first.office), tag(`m:${bottom}`, second.office)),
        mathml: tag(mathml, row(first), row(second)),
        isSum: false
      }
    }

    if (kind === '+') return line(a.value + b.value, a, '+', b)
    if (kind === '×') return line(a.value * b.value, held(a), '×', held(b))
    if (kind === '÷') return line(a.value / b.value, held(a), '÷', held(b))
    if (kind === 'times')
      return line(a.value * Math.PI, held(a), '', { office: m('π'), mathml: tag('mi', 'π') })
    if (kind === 'f') return stacked(a.value / b.value, 'num den', 'mfrac', a, b)
    if (kind === 'sSup') return stacked(a.value ** b.value, 'e sup', 'msup', held(a), b)
    if (kind === 'rad') return stacked(a.value ** (1 / b.value), 'e deg', 'mroot', a, b)
    return held({ ...a, isSum: true })
  }

  /** Calculates a line by the rules of school arithmetic. */
  function calculate(line: string): number {
    const source = line
      .replace(/[⁰¹²³⁴-⁹⁺⁽⁾]+/g, raised => `^(${raised.normalize('NFKC')})`)
      .replace(/[√∛∜]\(/g, root => `root(${2 + '√∛∜'.indexOf(root.charAt(0))};`)
      .replace(/(?<=[\dπ)])(?=π)/g, '*')
      .replace(/[×÷^;]/g, sign => ({ '×': '*', '÷': '/', '^': '**', ';': ',' })[sign]!)
    return new Function('π', 'root', `return ${source}`)(
      Math.PI,
      (degree: number, x: number) => x ** (1 / degree)
    )
  }

  it('has the same value on one line, in every format @slow', () =>
    fc.assert(
      fc.asyncProperty(formula, async ({ value, office, mathml }: Written) => {
        fc.pre(value > 1e-9 && value < 1e9)
        const rtf = office
          .replace(/<\/?m:t>/g, '')
          .replace(/<m:(\w+)>/g, '{\\m$1 ')
          .replace(/<\/m:\w+>/g, '}')
          .replace(/[^ -~]/g, (sign: string) => `\\u${sign.charCodeAt(0)}?`)

        for (const bytes of [
          word(tag('m:oMath', office)),
          `{\\rtf1{\\mmath{\\*\\moMath ${rtf}}}}`,
          book(tag('math', mathml)),
          open(p('<object x:href="./a"/>'), '', { 'a/content.xml': tag('math', mathml) })
        ]) {
          const line = await previewOf(bytes)
          assert.ok(Math.abs(calculate(line) / value - 1) < 1e-9, `${line} is not ${value}`)
        }
      }),
      { numRuns: 300 }
    ))

  const half = tag('m:f', tag('m:num', m('1')), tag('m:den', m('2')))
  const formulas = (...list: string[]) => word(list.map(each => tag('m:oMath', each)).join(run(', ')))

  itShows('1 1/2', { 'docx, after a digit': word(run('1') + tag('m:oMath', half)) })
  itShows('(a+b)/2, ∑ᵢⁿ i, [1, 2; 3, 4], v⃗, ~~x~~', {
    docx: formulas(
      tag('m:f', tag('m:num', m('a+b')), tag('m:den', m('2'))),
      tag(
        'm:nary',
        '<m:naryPr><m:chr m:val="∑"/></m:naryPr>',
        tag('m:sub', m('i')),
        tag('m:sup', m('n')),
        tag('m:e', m('i'))
      ),
      tag(
        'm:d',
        '<m:dPr><m:begChr m:val="["/><m:endChr m:val="]"/></m:dPr>',
        tag(
          'm:e',
          tag('m:m', ...['12', '34'].map(row => tag('m:mr', ...[...row].map(each => tag('m:e', m(each))))))
        )
      ),
      tag('m:acc', '<m:accPr><m:chr m:val="\u20d7"/></m:accPr>', tag('m:e', m('v'))),
      tag('m:borderBox', '<m:borderBoxPr><m:strikeBLTR m:val="1"/></m:borderBoxPr>', tag('m:e', m('x')))
    )
  })
})
