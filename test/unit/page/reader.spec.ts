import assert from 'node:assert/strict'
import { typeByName } from '../../../src/base/file-types.ts'
import { typeset } from '../../../src/page/reader/formula.ts'
import { highlight } from '../../../src/page/reader/highlight.ts'
import { markdownBlocks } from '../../../src/page/reader/markdown.ts'
import type { Markup, MarkupElement } from '../../../src/page/reader/markup.ts'
import { notebookBlocks } from '../../../src/page/reader/notebook.ts'
import { pathInShare } from '../../../src/page/reader/path-in-share.ts'
import { parseRows } from '../../../src/page/reader/table.ts'
import { isNamedAfter, toWebVtt } from '../../../src/page/video/subtitles.ts'

const textOf = (blocks: Markup[]): string =>
  blocks.map(each => (typeof each === 'string' ? each : textOf(each.children))).join('')
const elementsOf = (blocks: Markup[]): MarkupElement[] =>
  blocks.flatMap(each => (typeof each === 'string' ? [] : [each, ...elementsOf(each.children)]))
const withTag = (blocks: Markup[], tag: string) => elementsOf(blocks).filter(each => each.tag === tag)

describe('Formulas in Markdown', () => {
  const FORMULAS = [
    '$2*3*4 = 24$',
    '$x^* + y^*=z^*$',
    '$\\{1\\} \\|v\\|$',
    '$ a_1 + b_1 $',
    '$$a*b*c$$',
    '$ x + y $',
    '\\(a_i\\,b\\)',
    '\\[ \\int x\\,dx \\]',
    '$`\\sqrt2`$',
    '$$\na\n- b\n=\nc\n$$',
    '\\begin{align}\na &= b \\\\\nc &= d\n\\end{align}',
    '\\begin{eqnarray}\na &=& b \\nonumber \\\\\nc &=& d\n\\end{eqnarray}',
    '$$\n\\begin{eqnarray*}\na &=& b\n\\end{eqnarray*}\n$$'
  ]

  it('are typeset, and otherwise keep every character', () => {
    for (const formula of FORMULAS) {
      const text = formula.includes('\n') ? `So:\n${formula}` : `So ${formula}.`
      assert.equal(withTag(markdownBlocks(text, { typeset }), 'math').length, 1, formula)
      assert.ok(textOf(markdownBlocks(text)).includes(formula), formula)
    }
  })

  it('keep their signs in LaTeX brackets, wherever they are', () => {
    const lines = ['y', '=', 'a', '- c', '+ d']
    const places = [
      (text: string) => text,
      (text: string) => `So:\n${text}\nholds.`,
      (text: string) => `So ${text}, as before.`,
      (text: string) => `1. So:\n${text.replace(/^/gm, '   ')}\n2. Next`,
      (text: string) => `- So ${text.replaceAll('\n', '\n  ')}.\n- Next`,
      (text: string) => text.replace(/^/gm, '> ')
    ]
    const formulas = [
      ['\\[', ...lines, '\\]'].join('\n'),
      ['$$', ...lines, '$$'].join('\n'),
      `\\(${lines.join('\n')}\\)`,
      '\\[\nnet profit\n- tax\n\\]',
      '\\[a*b*c\\]',
      '\\[ x \\]',
      '\\(2*3*4\\)',
      '\\(n\\)',
      '\\( f(x) \\)'
    ]

    for (const formula of formulas)
      for (const text of places.map(place => place(formula))) {
        const notebook = JSON.stringify({ cells: [{ cell_type: 'markdown', source: text }] })
        assert.ok(textOf(markdownBlocks(text)).includes(formula), text)
        assert.equal(withTag(notebookBlocks(notebook, { typeset }), 'math').length, 1, text)
      }
  })

  it('keep their bars in LaTeX brackets in a table', () => {
    for (const start of ['|', '> |', '']) {
      const table = ['a|b', '-|-', '\\(P(A|B)\\) | \\[ |x| \\]'].map(row => start + row).join('\n')
      assert.deepEqual(
        withTag(markdownBlocks(table), 'td').map(({ children }) => textOf(children)),
        ['\\(P(A|B)\\)', '\\[ |x| \\]']
      )
    }
  })

  it('are not seen in escaped brackets or in code', () => {
    for (const text of [
      '\\[2\\]',
      '\\[ \\] to do, \\[x\\] done',
      '\\[to be\nwritten\\]',
      'Smith \\(2019\\) \\(see above\\) \\(optional\\) \\(e.g. A\\)',
      'the file\\(s\\)'
    ])
      assert.deepEqual(markdownBlocks(text, { typeset })[0], {
        tag: 'p',
        attributes: {},
        children: text.replaceAll('\\', '').split(/(\n)/)
      })

    for (const text of ['`\\(a|b\\)`', '~~~\n\\[\na\n\\]\n~~~', '    \\[ a \\]'])
      assert.match(textOf(markdownBlocks(text, { typeset })), /^\\[[(]\s?a(\|b)?\s?\\[\])]/)
    assert.equal(withTag(markdownBlocks('Open with `\\[`\n- x = 1\n- close with `\\]`'), 'li').length, 2)
  })

  it('are shown as written if they are invalid, untrusted or too large', () => {
    const bomb = `\\def\\a{${'x'.repeat(99)}}\\def\\b{${'\\a'.repeat(99)}}\\b`
    for (const tex of [
      'a*\\nosuch*b',
      '50% *x*',
      '\\href{javascript:1}{x}',
      '\\style{color:red}{x}',
      '\\includegraphics{a.png}',
      bomb
    ])
      assert.equal(textOf(markdownBlocks(`$${tex}$`, { typeset })), `$${tex}$`)
  })

  it('are not seen in prices, variables or code', () => {
    for (const text of [
      'from $5 to $10',
      'US$5-US$6',
      '5$ or 6$',
      'pay $ 5 or $ 6',
      'in $HOME/$USER',
      'US$20 or 30$.',
      'PID $$ and then $$ again'
    ])
      assert.deepEqual(markdownBlocks(text, { typeset }), [{ tag: 'p', attributes: {}, children: [text] }])
    assert.equal(withTag(markdownBlocks('$5 for `a$b`, `$x$`', { typeset }), 'math').length, 0)
  })
})

describe('Markdown', () => {
  it('keeps the bars of formulas in a table, and footnotes', () => {
    const table = markdownBlocks('|a|b|c|\n|-|-|-|\n| $P(A|B)$ | $\\|x\\|$ | $10 |\n| $5 | 6$ | x |')
    assert.deepEqual(
      withTag(table, 'td').map(({ children }) => textOf(children)),
      ['$P(A|B)$', '$\\|x\\|$', '$10', '$5', '6$', 'x']
    )
    assert.equal(textOf(markdownBlocks('So[^1] \\[2\\]\n\n[^1]: Footnote.')), 'So[^1] [2][^1]: Footnote.')
  })
})

describe('HTML in Markdown', () => {
  it('loses its comments and layout tags, but no words', () => {
    const text =
      '<!-- a\n\nb -->\n<p align="center"><b>Title</b></p>\n\nA List<T>, Set<table> or a<b and c>d<!-- x -->, x<sup>2</sup>'
    const blocks = markdownBlocks(text)
    assert.equal(textOf(blocks).trim(), 'TitleA List<T>, Set<table> or a<b and c>d, x2')
    assert.equal(withTag(blocks, 'sup').length, 1)
  })

  it('refers only to pictures and files in its own share', () => {
    const blocks = markdownBlocks(
      '![a](a.png) <img src="b.png"> ![c](//host/c.png) ![d](https://host/d.png) [e](e.md) [f](file:///f)'
    )
    assert.deepEqual(
      elementsOf(blocks).flatMap(({ attributes }) => attributes.address ?? []),
      ['a.png', 'b.png', 'e.md']
    )

    const resolve = (address: string) =>
      pathInShare({ place: 'peer', path: 'Course/Week 1/notes.md' }, address)
    assert.deepEqual(['a%20b.png#top', '../index.md', '/index.md'].map(resolve), [
      'Course/Week 1/a b.png',
      'Course/index.md',
      'Course/index.md'
    ])
    for (const address of ['../../Private/a', '%2e%2e/%2E%2E/Private', '..\\..\\a', '/../a', '..%2f..%2fa'])
      assert.equal(resolve(address), undefined)
    assert.equal(pathInShare({ place: 'peer', path: 'notes.md' }, 'Private/a'), undefined)
  })
})

describe('A notebook', () => {
  it('reads as its cells, and names the output that it omits', () => {
    const outputs = [
      { text: ['0%\rone\n', 'x'.repeat(200_000)] },
      { traceback: ['\x1b[31mNameError\x1b[0m'] },
      { data: { 'image/png': 'AAAA', 'text/plain': '<Figure>' } },
      { data: { 'text/html': '<script>1</script>', 'text/plain': 'table' } }
    ]
    const cells = [
      { cell_type: 'markdown', source: ['# Lab\n', '$a*b*c$'] },
      { cell_type: 'code', source: 'import os', outputs }
    ]
    const blocks = notebookBlocks(JSON.stringify({ cells }), { typeset })

    assert.equal(textOf(blocks).replace(/x{2,}/, ''), 'Laba∗b∗cimport osone\nNameErrortable')
    assert.deepEqual(
      ['embedded-picture', 'omitted'].map(tag => withTag(blocks, tag)[0]?.attributes),
      [{ type: 'image/png', base64: 'AAAA', alt: '<Figure>' }, { types: 'text/html' }]
    )
    assert.throws(() => notebookBlocks('{"worksheets":[]}'), TypeError)
  })
})

describe('The reader', () => {
  it('keeps the columns of unquoted tab-separated values, and of numbers below a comment', () => {
    assert.deepEqual(parseRows('year\ttitle\n1889\t"Emperor" Waltz\n', false)[1], ['1889', '"Emperor" Waltz'])
    for (const heading of ['# Geiger counter', '# a\n# b\n# c', 'Geiger counter'])
      assert.deepEqual(parseRows(`${heading}\n0.5,142\n1.0,201\n`, false).at(-1), ['1.0', '201'])
  })

  it('is not used for a television recording', () => {
    const types = [5_000, 500e6].map(size => typeByName({ name: 'news.ts', mime: 'video/mp2t', size }))
    assert.deepEqual(types, ['text/x-typescript', 'video/mp2t'])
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
