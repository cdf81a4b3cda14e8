/**
 * Search finds what a reader sees in a document, and nothing that its author has hidden.
 */
import assert from 'node:assert/strict'
import { truncate } from 'node:fs/promises'
import { documentSections } from '../../src/adapters/files/text/formats/sections.ts'
import type { Share } from '../../src/node/api/api.ts'
import type { CollectionText } from '../../src/node/network/library/text-ports.ts'
import * as documents from '../support/documents.ts'
import {
  book,
  cell,
  deck,
  drawn,
  formats,
  numbers,
  open,
  p,
  run,
  shape,
  sheet,
  style,
  word
} from '../support/markup.ts'
import { ShareFixture } from './share-fixture.ts'
import { found, shareDocuments, textHits, textOf } from './text-fixture.ts'

const { zip, relationships, workbook, binaryWord } = documents

/** A file, the queries that must find it, and those that must not. No file may match `concealed`. */
type Case = [name: string, content: string | Buffer, finds: string[], misses?: string[]]

const savedAs = (format: typeof documents.docx, extensions: string): Case[] =>
  extensions
    .split(' ')
    .map(each => [`${format.name}.${each}`, format([`saved as ${each}`], 'concealed'), ['saved']])

/** A book whose first chapter has a size that exceeds the archive. */
const oversized = documents.epub(['concealed', 'later'])
oversized.writeUInt32LE(100_000, oversized.lastIndexOf('PK\x01\x02') + 20)

const CHART = `<c:chartSpace><c:chart><c:title>${drawn('Lookup latency')}</c:title><c:ser><c:tx><c:v>Chord</c:v></c:tx><c:cat><c:numCache><c:formatCode>mmmm</c:formatCode><c:pt><c:v>46519</c:v></c:pt></c:numCache></c:cat></c:ser></c:chart><c:userShapes r:id="r0"/></c:chartSpace>`
const PROMPT = shape('concealed', '<p:nvPr><p:ph type="title"/></p:nvPr>')
const PRIVATE_KEY = 'concealed\n-----BEGIN PRIVATE KEY-----'

const CASES: Record<string, Case[]> = {
  'cells are read as shown and as plain numbers': [
    [
      'numbers.xlsx',
      sheet(numbers('8.6999999999999993', '46519', '1250.5', '4217', '46388', '0.125', '777')),
      [
        '8.7',
        '"12 May 2027"',
        '2027-05-12',
        '"1,250.50"',
        '1250.5',
        '004217',
        '4217',
        '2027-01-01',
        '12.50',
        '777'
      ],
      ['46519']
    ],
    ['mac.xlsx', sheet(numbers('1', '45057'), {}, 'date1904="1"'), ['"12 May 2027"']],
    ['escapes.xlsx', sheet(`<row>${cell('first_x000D_second')}</row>`), ['"first second"']],
    [
      'numbers.ods',
      open(
        `<office:spreadsheet><table:table table:name="Fees"><table:table-row><table:table-cell office:value="1250.5">${p('1.250,50 €')}</table:table-cell><table:table-cell office:date-value="2027-05-12">${p('12 mayo')}</table:table-cell></table:table-row></table:table></office:spreadsheet>`
      ),
      ['"1.250,50"', '1250.5', '"12 mayo"', '2027-05-12', 'fees']
    ]
  ],
  'visible text outside the main part is read': [
    [
      'graphics.pptx',
      deck(['<p:sld><dgm:relIds r:dm="r0"/><c:chart r:id="r1"/></p:sld>'], {
        'ppt/slides/_rels/0.xml.rels': relationships(
          '../data.xml',
          '../Chart.xml',
          'slideLayout ../layout.xml'
        ),
        'ppt/data.xml': `<dgm:dataModel><dgm:t>${drawn('Prepare promise')}</dgm:t></dgm:dataModel>`,
        'ppt/chart.xml': CHART,
        'ppt/_rels/chart.xml.rels': relationships('chart.xml'),
        'ppt/layout.xml': `<p:sldLayout>${PROMPT}${shape('Autumn term')}</p:sldLayout>`,
        'ppt/_rels/layout.xml.rels': relationships('slideMaster master.xml'),
        'ppt/master.xml': `<p:sldMaster>${PROMPT}${shape('Zoology')}</p:sldMaster>`
      }),
      ['"prepare promise"', 'latency chord may', 'autumn zoology']
    ],
    [
      'graphics.docx',
      word(
        '<w:r><c:chart r:id="r0"/></w:r><w:ddList><w:result w:val="1"/><w:listEntry w:val="concealed"/><w:listEntry w:val="Chosen"/></w:ddList>',
        { 'word/_rels/document.xml.rels': relationships('chart.xml'), 'word/chart.xml': CHART }
      ),
      ['latency', 'chosen']
    ],
    [
      'graphics.xlsx',
      sheet(
        '<oddHeader>&amp;L&amp;"Arial,Bold"&amp;12Left&amp;RRight &amp;P</oddHeader><drawing r:id="r0"/>',
        {
          'xl/worksheets/_rels/a.xml.rels': relationships('../drawing.xml'),
          'xl/drawing.xml': `<xdr:wsDr>${shape('Bring a calculator')}</xdr:wsDr>`
        }
      ),
      ['resit', '"left right"', 'calculator'],
      ['arial']
    ],
    [
      'margins.odt',
      open(
        '<form:form><form:text form:current-value="Odalys"/><form:password form:current-value="concealed"/></form:form><draw:object xlink:href="./Object 1"/>',
        `<style:master-page style:name="A"><style:footer>${p('Zoology')}</style:footer></style:master-page>`,
        { 'Object 1/content.xml': `<chart:chart><chart:title>${p('Latency')}</chart:title></chart:chart>` }
      ),
      ['zoology', 'odalys', 'latency']
    ],
    [
      'master.odp',
      open(
        '<presentation:footer-decl presentation:name="f">Autumn</presentation:footer-decl><draw:page draw:master-page-name="A" presentation:use-footer-name="f"/>',
        `<style:master-page style:name="A">${p('Zoology')}<draw:frame presentation:class="title">${p('concealed')}</draw:frame></style:master-page><style:master-page style:name="B">${p('concealed')}</style:master-page>`
      ),
      ['autumn zoology']
    ],
    ['form.html', '<input value="Odalys"><input type="hidden" value="concealed">', ['odalys']]
  ],
  "TeX's accents are letters": [
    [
      'notes.tex',
      String.raw`replicaci\'on dise\~{n}o Gr\"o\ss e Mart\'{\i}n Erd\H{o}s Fran\c cois Bj\o rn dis\-tri\-buted \emph{word}`,
      ['replicación', 'diseño', 'Größe', 'Martín', 'Erdős', 'François', 'Bjørn', 'distributed', 'word']
    ],
    [
      'refs.bib',
      String.raw`{G{\"o}del and Dvo{\v{r}}{\'a}k}, {{B}yzantine}`,
      ['Gödel', 'Dvořák', 'Byzantine']
    ]
  ],
  'raised text and tabs end a word, and lowered text does not': [
    [
      'raised.docx',
      word(
        `${run('causality')}${run('3', '<w:vertAlign w:val="superscript"/>')}${run(' left')}<w:r><w:ptab/></w:r>${run('right')}`
      ),
      ['causality', 'causality3', '"left right"']
    ],
    [
      'raised.pptx',
      deck(['<a:p><a:r><a:t>causality</a:t></a:r><a:r><a:rPr baseline="30000"/><a:t>3</a:t></a:r></a:p>']),
      ['causality', 'causality3']
    ],
    [
      'raised.odt',
      open(
        p('causality<text:span text:style-name="T">3</text:span>'),
        style('text', 'T', 'style:text-position="super 58%"')
      ),
      ['causality', 'causality3']
    ],
    ['raised.html', 'CO<sub>2</sub> causality<sup>3</sup> 1<sup>st</sup>', ['CO2', 'causality', '1st']],
    ['raised.rtf', String.raw`{\rtf1 causality{\super 3} CO{\sub 2}}`, ['causality', 'CO2']],
    ['raised.doc', binaryWord([['causality'], ['3', '482a01']]), ['causality']]
  ],
  'hidden text is left out': [
    [
      'hidden.docx',
      word(
        [
          `<w:pPr><w:rPr><w:vanish/></w:rPr></w:pPr>${run('exercise ')}${run('concealed ', '<w:vanish/>')}`,
          `${run('concealed ', '<w:rStyle w:val="Child"/>')}<w:r><w:rPr><w:vanish/></w:rPr><w:footnoteReference w:id="2"/></w:r>`,
          `</w:p><w:p><w:pPr><w:pStyle w:val="Child"/></w:pPr>${run('concealed ')}${run('hint', '<w:vanish w:val="0"/>')}`
        ].join(''),
        {
          'word/styles.xml':
            '<w:styles><w:style w:styleId="Base"><w:rPr><w:vanish/></w:rPr></w:style><w:style w:styleId="Child"><w:basedOn w:val="Base"/></w:style></w:styles>',
          'word/footnotes.xml': `<w:footnote w:id="2"><w:p>${run('concealed')}</w:p></w:footnote>`
        }
      ),
      ['"exercise hint"']
    ],
    [
      'hidden.pptx',
      deck([
        `<p:sld show="0">${shape('concealed')}</p:sld>`,
        `<p:sld>${shape('concealed', '<p:cNvPr hidden="1"/>')}${shape('exercise')}</p:sld>`
      ]),
      ['exercise']
    ],
    [
      'hidden.xlsx',
      zip({
        ...workbook('<sheet r:id="r0"/><sheet name="concealed" state="hidden" r:id="r1"/>', [
          'worksheets/a.xml',
          'worksheets/b.xml'
        ]),
        'xl/worksheets/a.xml': `<worksheet><col min="27" max="27" hidden="1"/><row hidden="1">${cell('concealed')}</row><row>${cell('concealed', 'r="AA2"')}${cell('exercise')}</row></worksheet>`,
        'xl/worksheets/b.xml': `<row>${cell('concealed')}</row>`
      }),
      ['exercise']
    ],
    [
      'hidden.odt',
      open(
        `${style('text', 'T', '', 'style:parent-style-name="Base"')}${p('exercise <text:span text:style-name="T">concealed</text:span>')}<text:section text:display="none">${p('concealed')}</text:section>`,
        style('text', 'Base', 'text:display="none"')
      ),
      ['exercise']
    ],
    [
      'hidden.ods',
      open(
        `${style('table', 'T', 'table:display="false"')}<office:spreadsheet><table:table table:style-name="T">${p('concealed')}</table:table><table:table><table:table-column table:number-columns-repeated="2" table:visibility="collapse"/><table:table-row><table:table-cell/><table:table-cell>${p('concealed')}</table:table-cell><table:table-cell>${p('exercise')}</table:table-cell></table:table-row></table:table></office:spreadsheet>`
      ),
      ['exercise']
    ],
    [
      'hidden.html',
      '<style>@media print { .menu { display: none } } .solution, .tab { display: none } .tab.open { display: block }</style><p hidden>concealed<p style="display: none">concealed<p class="a solution">concealed<p class="tab">exercise<p class="menu">hint',
      ['"exercise hint"']
    ],
    ['hidden.rtf', String.raw`{\rtf1 exercise {\v concealed }\v concealed \v0 hint}`, ['"exercise hint"']],
    ['hidden.doc', binaryWord([['exercise '], ['concealed ', '3c0881'], ['hint']]), ['"exercise hint"']],
    [
      'fast-saved.doc',
      binaryWord([
        ['exercise '],
        ['concealed ', '', 1],
        ['concealed ', '', 0x182],
        ['concealed ', '', 0x1b8],
        ['concealed ', '000801', 0xb8],
        ['hint', '3c0801', 0xb8]
      ]),
      ['"exercise hint"']
    ],
    ['leftover.rtf', String.raw`{\rtf1 exercise\par}concealed\par}`, ['exercise']],
    [
      'merged.ods',
      open(
        `<table:table-cell>${p('exercise')}</table:table-cell><table:covered-table-cell>${p('concealed')}<draw:frame>${p('hint')}</draw:frame></table:covered-table-cell>`
      ),
      ['"exercise hint"']
    ]
  ],
  'text that a setting or a style hides is left out': [
    [
      'masked.xlsx',
      sheet(
        `<row r="1">${cell('concealed', 's="1"')}${cell('concealed', 's="2"')}<c s="3"><v>774411</v></c>${cell('exercise')}${cell('concealed')}</row><row r="2">${cell('concealed', 'r="D2"')}${cell('hint', 'r="F2"')}</row><mergeCell ref="D1:E2"/>`,
        formats(';;;**', '"";"";"";""', '"***"')
      ),
      ['"exercise hint"'],
      ['774411']
    ],
    [
      'masked.ods',
      open(
        `<office:spreadsheet><table:table-row><table:table-cell office:value="774411">${p('***')}</table:table-cell><table:table-cell office:value="774411"><text:p/></table:table-cell></table:table-row>${p('exercise')}</office:spreadsheet>`
      ),
      ['exercise'],
      ['774411']
    ],
    [
      'headers.docx',
      word(
        '<w:sectPr><w:headerReference w:type="first" r:id="r0"/><w:headerReference w:type="even" r:id="r0"/><w:footerReference w:type="first" r:id="r1"/></w:sectPr><w:sectPr><w:headerReference w:type="first" r:id="r2"/><w:titlePg/></w:sectPr>',
        {
          'word/_rels/document.xml.rels': relationships('header1.xml', 'footer1.xml', 'header2.xml'),
          'word/header1.xml': run('concealed'),
          'word/footer1.xml': run('inherited'),
          'word/header2.xml': run('letterhead')
        }
      ),
      ['inherited', 'letterhead']
    ],
    [
      'headers.xlsx',
      sheet(
        '<headerFooter differentFirst="1"><evenHeader>concealed</evenHeader><firstHeader>letterhead</firstHeader></headerFooter>'
      ),
      ['letterhead']
    ],
    [
      'headers.rtf',
      String.raw`{\rtf1\sectd{\headerf concealed}{\footerl concealed}{\headerr usual}\sect\sectd\titlepg{\headerf letterhead}}`,
      ['usual', 'letterhead']
    ],
    [
      'headers.odt',
      open(
        `${style('paragraph', 'P', '', 'style:master-page-name="First"')}<office:body><text:p text:style-name="P"/>${p('body')}</office:body>`,
        `<style:master-page style:name="Standard">${p('concealed')}</style:master-page><style:master-page style:name="First" style:next-style-name="Rest">${p('letterhead')}</style:master-page><style:master-page style:name="Rest">${p('usual')}</style:master-page>`
      ),
      ['usual', 'letterhead']
    ],
    [
      'sheets.html',
      '<style>@import url("a;b"); .a { display: none }</style><style>/*<![CDATA[*/ p.b { display: none } /*]]>*/</style><p class="a">concealed<p class="b">concealed</p><dialog>concealed</dialog><table><tr><td><p hidden>concealed<td>exercise</table>',
      ['exercise']
    ],
    [
      'styles.docx',
      word(
        `${run('concealed')}</w:p><w:tbl><w:tblPr><w:tblStyle w:val="Hidden"/></w:tblPr><w:p><w:pPr><w:pStyle w:val="Shown"/></w:pPr>${run('concealed')}</w:p></w:tbl><w:p><w:pPr><w:pStyle w:val="Shown"/></w:pPr>${run('exercise')}`,
        {
          'word/styles.xml':
            '<w:styles><w:style w:styleId="Hidden" w:type="paragraph" w:default="1"><w:rPr><w:vanish/></w:rPr></w:style><w:style w:styleId="Shown"/></w:styles>'
        }
      ),
      ['exercise']
    ],
    [
      'styles.rtf',
      String.raw`{\rtf1{\stylesheet{\*\cs10\v Hidden;}}{\cs10 concealed} exercise{\shp{\*\shpinst{\sp{\sn fHidden}{\sv 1}}{\shptxt concealed}}}{\shp{\*\shpinst{\sp{\sn fHidden}{\sv 0}}{\shptxt hint}}}}`,
      ['exercise', 'hint'],
      ['fhidden']
    ],
    [
      'condition.odt',
      open(
        `${p('exercise')}<text:section text:display="condition" text:condition="ooow:a==1">${p('concealed')}</text:section>`
      ),
      ['exercise']
    ],
    [
      'filtered.xlsx',
      sheet(
        `<row hidden="1">${cell('concealed')}</row><autoFilter><filterColumn colId="0"><filters/></filterColumn></autoFilter>`
      ),
      ['resit']
    ],
    [
      'filtered-table.xlsx',
      sheet(`<row hidden="1">${cell('concealed')}</row><tablePart r:id="r0"/>`, {
        'xl/worksheets/_rels/a.xml.rels': relationships('../table.xml'),
        'xl/table.xml': '<autoFilter><filterColumn colId="0"><top10/></filterColumn></autoFilter>'
      }),
      ['resit']
    ],
    [
      'filtered.ods',
      open(`${p('exercise')}<table:table-row table:visibility="filter">${p('concealed')}</table:table-row>`),
      ['exercise']
    ]
  ],
  'text that is stored in a less usual way is found': [
    [
      'locales.xlsx',
      sheet(
        '<row><c s="1"><v>46613</v></c><c s="2"><v>46613</v></c><c s="3" t="d"><v>2027-05-12T00:00:00</v></c></row>',
        formats('[$-C0A]d "de" mmmm;@', '[$-FC19]d mmmm', 'd mmmm')
      ),
      ['"14 de agosto"', 'августа', '"12 May"', '2027-05-12']
    ],
    [
      'bare.ods',
      open(
        '<office:spreadsheet><table:table-cell office:value="4711"/><table:table-cell office:value-type="date" office:date-value="2027-05-12"/></office:spreadsheet>'
      ),
      ['4711', '2027-05-12']
    ],
    [
      'strings.xlsx',
      zip({
        'xl/workbook.xml': '<sheet r:id="r0"/>',
        'xl/_rels/workbook.xml.rels': relationships('worksheets/a.xml', 'sharedStrings texts.xml'),
        'xl/worksheets/a.xml': '<c t="s"><v>0</v></c>',
        'xl/texts.xml': '<si><t>renamed</t></si>'
      }),
      ['renamed']
    ],
    [
      'imported.docx',
      word('<w:altChunk r:id="r0"/><w:altChunk r:id="r1"/>', {
        'word/_rels/document.xml.rels': relationships('a.html', 'b.mht'),
        'word/a.html': '<p>imported</p>'
      }),
      ['imported']
    ],
    [
      'initial.docx',
      word(
        `<w:pPr><w:framePr w:dropCap="drop"/></w:pPr>${run('I', '<w:position w:val="-9"/>')}</w:p><w:p>${run('nitial')}`
      ),
      ['initial']
    ],
    ['dos.rtf', String.raw`{\rtf1\pca caf\'82 M\'81ller}`, ['"café Müller"']],
    ['korean.rtf', String.raw`{\rtf1\ansicpg949 \'8c\'63\'b9\'e6}`, ['똠방']],
    ['struck.html', `<s>${'word '.repeat(50)}midpoint ${'word '.repeat(50)}</s>`, ['midpoint']],
    ['cdata.epub', book('<p><![CDATA[literal]]></p>'), ['literal']],
    [
      'notations.html',
      '2<sup>10</sup> bytes, H<sub>2</sub>O, 101<sub>2</sub>, 3<sup>ème</sup>, V<sub>BE</sub>, room <s>old</s>new, <math><msqrt><mn>25</mn></msqrt></math>',
      ['"2 10 bytes"', '2¹⁰', 'H2O', '101', '3ème', 'VBE', 'new', '25']
    ]
  ],
  'one odd item does not hide the rest': [
    [
      'loop.srt',
      '1\n0:01,0 --> 0:02,0\nwhile i<n\n\n2\n0:03,0 --> 0:04,0\n<b>a --> b</b>\n\nlater',
      ['later', '"a b"']
    ],
    ['zero.csv', 'name,mark\nOdalys\0,9\n', ['odalys']],
    ['padded.txt', `padded${'\0'.repeat(500)}`, ['padded']],
    ['null.ipynb', '{"cells":[null,{"source":null},{"source":"later"}]}', ['later']],
    [
      'picture.epub',
      zip({
        'META-INF/container.xml': '<rootfile full-path="a.opf"/>',
        'a.opf':
          '<a><item id="a" href="a.png" media-type="image/png"/><item id="b" href="%ff.html"/><itemref idref="a"/><itemref idref="b"/></a>',
        'a.png': 'concealed',
        '%ff.html': '<p>later</p>'
      }),
      ['later']
    ],
    [
      'fallbacks.epub',
      zip({
        'META-INF/container.xml': '<rootfile full-path="a.opf"/>',
        'a.opf':
          '<a><item id="a" media-type="image/avif" fallback="b"/><item id="b" media-type="image/png" fallback="c"/><item id="c" href="c.html"/><item id="d" media-type="image/png" fallback="d"/><itemref idref="d"/><itemref idref="a"/></a>',
        'c.html': '<p>later</p>'
      }),
      ['later']
    ],
    ['oversized.epub', oversized, ['later']],
    ['mention.doc', documents.doc(['“EncryptedPackage” later']), ['later']],
    ['partly.pptx', deck(['', `<p:sld>${shape('later')}</p:sld>`]), ['later']]
  ],
  'older formats are read': [
    [
      'scripts.rtf',
      String.raw`{\rtf1\ansi\ansicpg1250{\fonttbl{\f1\fcharset204 concealed;}{\f2\fcharset128 b;}}\'9akola {\f1\'ec\'e8\'f0} {\f2\'93\'8c\'8b\'9e} a\u241?o {\uc2 \u-21504\'3f\'3f\u-20459??} {\pict\bin3 }}}}{\field{\*\fldinst concealed}{\fldrslt link}} op\-tional{\footnote note} {\b0\*\cs7 end}}`,
      ['škola', 'мир', '東京', 'año', '가뀕', '"link optional end"', 'note']
    ],
    ['western.rtf', String.raw`{\rtf1\ansicpg1251{\fonttbl{\f1\fcharset0 a;}}\f1 cr\'e8me}`, ['crème']],
    [
      'twice.rtf',
      String.raw`{\rtf1{\info{\upr{a}{\*\ud concealed}}}{\upr{concealed}{\*\ud{\uc0\u1084\u1080\u1088}}}}`,
      ['мир']
    ],
    [
      'fields.doc',
      binaryWord([
        ['\x13 LINK concealed \x13 A\x14concealed\x15\x14link\x15 op\x1ftional\x07cell\x07'],
        ['Привет']
      ]),
      ['"link optional cell привет"']
    ]
  ],
  'variants and misnamed files are read': [
    ['zip64.docx', documents.zip64('word/document.xml', run('streamed')), ['streamed']],
    ...savedAs(documents.docx, 'docm dotx dotm doc rtf'),
    ...savedAs(documents.pptx, 'pptm ppsx ppsm potx potm'),
    ...savedAs(documents.xlsx, 'xlsm xltx xltm'),
    ...savedAs(documents.odt, 'ott docx'),
    ...savedAs(documents.odp, 'otp'),
    ...savedAs(documents.ods, 'ots'),
    ...savedAs(documents.doc, 'dot docx'),
    ...savedAs(documents.rtf, 'doc'),
    ...savedAs(documents.html, 'doc'),
    ['graph.dot', 'digraph { gossip -> flood }', ['gossip']]
  ]
}

const circular = documents.doc(['circular'])
circular.writeInt32LE(2, 512 + 4 * 3)

const UNREAD: Array<[name: string, content: string | Buffer, reason: string | undefined]> = [
  ['old.ppt', 'concealed 1', 'unsupported'],
  ['old.xls', 'concealed 2', 'unsupported'],
  ['apple.pages', 'concealed 3', 'unsupported'],
  ['apple.key', Buffer.alloc(100_000), 'unsupported'],
  ['old.xlsx', documents.compoundFile({ Workbook: Buffer.from('concealed') }), 'unsupported'],
  ['web.doc', 'MIME-Version: 1.0\n\nconcealed', 'unsupported'],
  ['locked.doc', binaryWord([['concealed']], '', 0x100), 'encrypted'],
  ['locked.ppsx', documents.encryptedOfficeFile(), 'encrypted'],
  ['truncated.doc', documents.doc(['concealed']).subarray(0, 5_000), 'damaged'],
  ['circular.doc', circular, 'damaged'],
  ['truncated.xlsm', documents.xlsx(['concealed']).subarray(0, 200), 'damaged'],
  ['truncated.rtf', documents.rtf(['start', 'concealed']).subarray(0, 22), 'cut'],
  ['nested.rtf', `{\\rtf1${'{'.repeat(100_000)}`, 'damaged'],
  ['endless.rtf', documents.rtf(['0123456789 '.repeat(750_000), 'concealed']), 'cut'],
  ['bomb.docm', documents.zipBomb(8 * 2 ** 20, 100), 'too-large'],
  ['licence.key', 'concealed 4', undefined],
  ['note.rtf', documents.rtf([PRIVATE_KEY]), undefined],
  ['note.dot', PRIVATE_KEY, undefined]
]

describe('text extraction', () => {
  let fixture: ShareFixture
  let share: Share
  let text: CollectionText
  const filesWith = (query: string): string[] => found(text, query).map(name => name.replace(/#.*/, ''))

  before(async () => {
    fixture = await ShareFixture.start()
    const files = [...Object.values(CASES).flat(), ...UNREAD].map(([name, content]) => [name, content])
    await truncate(await fixture.folder.write('docs/huge.doc'), 128 * 2 ** 20 + 1)
    share = await shareDocuments(fixture, Object.fromEntries(files))
    text = textOf(fixture, share)
  })

  after(() => fixture[Symbol.asyncDispose]())

  for (const [title, cases] of Object.entries(CASES))
    for (const [name, , finds, misses = []] of cases)
      it(`${title}: ${name}`, () => {
        const matching = [...finds, ...misses, 'concealed'].filter(query => filesWith(query).includes(name))
        assert.deepEqual(matching, finds)
      })

  const passageOf = (name: string, query: string) =>
    textHits(text, query).find(hit => hit.names[0] === name)?.text

  it('quotes the notation of a preview, whichever spelling matches', () => {
    for (const query of ['10', 'H2O', 'bytes'])
      assert.equal(
        passageOf('notations.html', query),
        '2¹⁰ bytes, H₂O, 101₂, 3^(ème), V_(BE), room ~~old~~new, √(25)'
      )
  })

  it('quotes each cell once, as formatted', () => {
    for (const query of ['1250.5', '1.250,50'])
      assert.equal(passageOf('numbers.ods', query), 'Fees 1.250,50 € 12 mayo')
    assert.equal(
      passageOf('numbers.xlsx', '2027-05-12'),
      'Resit candidates 8.7 12 May 2027 1,250.50 004217 2027/1/1 12.50% 777'
    )
  })

  it('marks a passage that starts inside struck-out text', () => {
    assert.match(passageOf('struck.html', 'midpoint')!, /^…~~(?:word )+midpoint (?:word )+word~~…$/)
  })

  it('keeps the numbers of the slides after a hidden one', () => {
    assert.ok(found(text, 'exercise').includes('hidden.pptx#2'))
  })

  for (const [format, archiveOf] of [
    ['epub', documents.epub],
    ['pptx', documents.pptx]
  ] as const)
    it(`reads the files of a large ${format} in linear time`, async () => {
      const microsecondsEach = async (count: number): Promise<number> => {
        const bytes = archiveOf(Array(count).fill('text'))
        const start = process.threadCpuUsage()
        assert.equal((await Array.fromAsync(documentSections(format, bytes))).length, count)

        const { user, system } = process.threadCpuUsage(start)
        // Some systems count CPU time in steps of 16 ms.
        return (user + system + 16_000) / count
      }

      assert.ok((await microsecondsEach(200)) * 4 > (await microsecondsEach(4_000)))
    })

  it('lists and counts the documents that it cannot read, but no secrets', () => {
    const expected = [
      ...UNREAD,
      ['huge.doc', '', 'too-large'],
      ['partly.pptx', '', 'cut'],
      ['oversized.epub', '', 'cut'],
      ...'condition.odt filtered.xlsx filtered-table.xlsx filtered.ods imported.docx'
        .split(' ')
        .map(name => [name, '', 'cut'])
    ].flatMap(([name, , reason]) => (reason ? `${name} ${reason}` : []))

    assert.deepEqual(
      share.documents!.unread.map(({ path, reason }) => `${path} ${reason}`),
      expected.sort()
    )
    assert.equal(text.summary().unread, expected.length)
    assert.deepEqual(filesWith('concealed'), [])
  })
})
