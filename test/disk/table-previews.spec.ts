/**
 * The tables in the preview of an office document.
 */
import assert from 'node:assert/strict'
import { MAX_PREVIEW_LENGTH } from '../../src/adapters/files/text/extraction.ts'
import { documentSections } from '../../src/adapters/files/text/formats/sections.ts'
import { binaryWord, relationships, workbook, zip } from '../support/documents.ts'

/** Writes the end of a cell as `|`, and a line end inside it as `/`. */
async function previewOf(bytes: Buffer): Promise<string> {
  const sections = await Array.fromAsync(documentSections('doc', bytes, true))
  const text = sections.map(section => section.text).join('\n')
  return text.replace(/\n+/g, '\n').replaceAll('\x1f', '|').replaceAll('\u2028', '/').trim()
}

const tag = (name: string, content = '', attributes = ''): string =>
  `<${name} ${attributes}>${content}</${name}>`
const paragraphs = (text: string): string => text.replace(/([^/]+)\/?/g, '<p><r><t>$1</t></r></p>')
const tc = (text: string, properties = ''): string => tag('tc', tag('tcPr', properties) + paragraphs(text))
const cell = (text: string, attributes = ''): string => tag('table-cell', paragraphs(text), attributes)
const table = (name: string, row: string, rows: string[]): string =>
  tag(name, rows.map(cells => tag(row, cells)).join(''))
const sheet = (rows: string[]): Buffer =>
  zip({
    ...workbook('<sheet name="S" r:id="r0"/>', ['worksheets/sheet1.xml']),
    'xl/styles.xml': '<cellXfs><xf/><xf numFmtId="9"/></cellXfs>',
    'xl/worksheets/sheet1.xml': table('sheetData', 'row', rows)
  })

describe('a table in a preview', () => {
  const expected = 'a|b|c|\nd||e/f|\ng||h|'
  const officeRows = [tc('a') + tc('b') + tc('c'), tc('d') + tc('') + tc('e/f')]
  const openTable = table('table', 'table-row', [
    cell('a') + cell('b') + cell('c'),
    cell('d') + cell('') + cell('e/f'),
    `${cell('g', 't:number-columns-spanned="2"')}<covered-table-cell/>${cell('h')}`
  ])
  const rtfRow = (edges: number[], cells: string): string =>
    `\\trowd${edges.map(edge => `\\cellx${edge}`).join('')}\\pard\\intbl ${cells.replaceAll('|', '\\cell ')}\\row `

  for (const [format, bytes] of Object.entries({
    docx: zip({
      'word/document.xml': table('tbl', 'tr', [...officeRows, tc('g', '<gridSpan w:val="2"/>') + tc('h')])
    }),
    pptx: zip({
      'ppt/presentation.xml': '<sldId r:id="r0"/>',
      'ppt/_rels/presentation.xml.rels': relationships('s.xml'),
      'ppt/s.xml': table('tbl', 'tr', [
        ...officeRows,
        `${tag('tc', paragraphs('g'), 'gridSpan="2"')}<tc hMerge="1"/>${tc('h')}`
      ])
    }),
    odt: zip({ 'content.xml': openTable }),
    odp: zip({ 'content.xml': tag('page', openTable) }),
    rtf: Buffer.from(
      `{\\rtf1 ${rtfRow([900, 1800, 2700], 'a|b|c|')}${rtfRow([900, 1801, 2700], 'd||e\\par f|')}${rtfRow([1800, 2700], 'g|h|')}}`
    ),
    epub: zip({
      'META-INF/container.xml': '<rootfile full-path="c.opf"/>',
      'c.opf': '<item id="c" href="c.html"/><itemref idref="c"/>',
      'c.html': '<table><tr><th>a<th rowspan=2>b<th>c<tr><td>d<td>e<br>f<tr><td colspan=2>g<td>h</table>'
    })
  }))
    it(`keeps the columns of empty and merged cells in ${format}`, async () => {
      assert.equal(await previewOf(bytes), expected)
    })

  it('tells an empty cell from the end of a row in doc', async () => {
    const [inTable, rowEnd] = ['162401', '162401172401']
    const bytes = binaryWord([['x\ra\x07b\x07c\x07\x07d\x07\x07e\rf\x07\x07y\r']])
    const [main, tableStream] = [bytes.subarray(1_536), bytes.subarray(1_536 + 8_192)]
    const runs = Object.entries({
      2: '',
      8: inTable,
      9: rowEnd,
      14: inTable,
      16: inTable,
      17: rowEnd,
      19: ''
    })

    // The list of paragraph properties points to the second page of the main stream.
    main.writeUInt32LE(400, 0x102)
    main.writeUInt32LE(12, 0x106)
    tableStream.writeUInt32LE(1, 408)
    const page = main.subarray(512, 1_024)
    page[511] = runs.length
    for (const [i, [end, properties]] of runs.entries()) {
      page.writeUInt32LE(1_536 + Number(end), 4 * (i + 1))
      page[4 * (runs.length + 1) + 13 * i] = 128 + 8 * i
      page[257 + 16 * i] = 1 + Math.ceil(page.write(properties, 260 + 16 * i, 'hex') / 2)
    }

    assert.equal(await previewOf(bytes), 'x\na|b|c|\nd||e/f|\ny')
  })

  it('has each value of an xlsx sheet once, and no empty columns', async () => {
    const rows = [
      '<c><v>1</v></c><c><v>2</v></c><c r="XFD1"><v>3</v></c>',
      '<c r="B2" s="1"><v>0.25</v></c><c><f>A1</f></c>'
    ]
    assert.equal(await previewOf(sheet(rows)), 'S\n1|2|3|\n|25%||')
  })

  const ods = (rows: string): Buffer =>
    zip({ 'content.xml': tag('spreadsheet', tag('table', rows, 't:name="S"')) })
  const [columns, rows] = ['t:number-columns-repeated', 't:number-rows-repeated']

  it('repeats the cells and rows of an ods sheet, unless they are empty', async () => {
    const empty = cell('', `${columns}="1000000"`)
    const cells = cell('25%', `o:value="0.25" ${columns}="2"`) + empty + cell('x')
    const bytes = ods(tag('table-row', cells, `${rows}="2"`) + tag('table-row', empty, `${rows}="1000000"`))
    assert.equal(await previewOf(bytes), 'S\n25%|25%|x|\n25%|25%|x|')
  })

  it('stops repeating soon after the limit', async () => {
    const { length } = await previewOf(
      ods(tag('table-row', cell('x', `${columns}="1000"`), `${rows}="1e9"`).repeat(99))
    )
    assert.ok(length > MAX_PREVIEW_LENGTH && length < 2 * MAX_PREVIEW_LENGTH)
  })
})
