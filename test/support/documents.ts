/**
 * Generates small documents of every format whose text is searchable. A string is one page, slide, paragraph
 * or chapter.
 */
import { createHash } from 'node:crypto'
import { deflateSync } from 'node:zlib'
import { strToU8, zipSync } from 'fflate'

const FIXED_DATE = new Date(2020, 0, 1)

const escapeXml = (text: string): string => text.replace(/[&<>]/g, char => `&#${char.charCodeAt(0)};`)
const hexOf = (code: number, digits: number): string => code.toString(16).padStart(digits, '0')

export function zip(files: Record<string, string | Uint8Array>): Buffer {
  const entries = Object.entries(files).map(([name, data]) => [
    name,
    typeof data === 'string' ? strToU8(data) : data
  ])
  return Buffer.from(zipSync(Object.fromEntries(entries), { mtime: FIXED_DATE }))
}

/** An archive of one stored file, whose sizes and offsets are all in Zip64 records. It has no checksum. */
export function zip64(name: string, content: string): Buffer {
  const record = (start: string, length: number, fields: Record<number, number>): Buffer => {
    const bytes = Buffer.alloc(length)
    bytes.write(start, 'latin1')
    for (const [at, value] of Object.entries(fields)) bytes.writeInt32LE(value, Number(at))
    return bytes
  }

  const file = Buffer.concat([record('PK\x03\x04', 30, { 26: name.length }), Buffer.from(name + content)])
  const directory = Buffer.concat([
    record('PK\x01\x02', 46, { 20: -1, 24: -1, 28: name.length + (37 << 16), 42: -1 }),
    Buffer.from(name),
    record('UT\x05', 9, {}),
    record('\x01\0\x18', 28, { 4: content.length, 12: content.length })
  ])
  return Buffer.concat([
    file,
    directory,
    record('PK\x06\x06', 56, { 4: 44, 24: 1, 32: 1, 40: directory.length, 48: file.length }),
    record('PK\x06\x07', 20, { 8: file.length + directory.length, 16: 1 }),
    record('PK\x05\x06', 22, { 8: -1, 12: -1, 16: -1 })
  ])
}

/**
 * A PDF in any script. `\n` ends a line, and a page may have up to 128 different characters outside ASCII.
 */
export function pdf(pages: readonly string[]): Buffer {
  return pdfOf(pages.map(textPage))
}

/** A PDF whose pages have only a picture. */
export function scannedPdf(pages = 1): Buffer {
  const content = 'q 500 0 0 700 50 50 cm BI /W 2 /H 2 /CS /G /BPC 8 /F /AHx ID 00ffff00> EI Q'
  return pdfOf(Array.from({ length: pages }, () => ({ content })))
}

/** A PDF that needs a password. */
export function encryptedPdf(): Buffer {
  const key = createHash('sha256').update('unknown').digest('hex')
  const encryption = `/Encrypt << /Filter /Standard /V 1 /R 2 /P -4 /O <${key}> /U <${key}> >> /ID [<00> <00>]`
  return pdfOf([textPage('locked')], encryption)
}

/** The start of a PDF, as an interrupted download leaves it. */
export function truncatedPdf(): Buffer {
  return pdf(['never complete']).subarray(0, 120)
}

/** A small PDF whose page has `count` text objects, which take long to read and need much memory. */
export function heavyPdf(count: number): Buffer {
  return pdfOf([{ content: 'BT /F 9 Tf 9 9 Td (heavy) Tj ET\n'.repeat(count) }])
}

interface PdfPage {
  content: string
  /** The characters that the codes from 128 stand for. */
  extra?: string[]
}

function textPage(text: string): PdfPage {
  const extra = [...new Set(text.match(/[^\n -~]/gu))]
  if (extra.length > 128) throw new Error('too many different characters on one page')

  const codeOf = (char: string): number =>
    extra.includes(char) ? 128 + extra.indexOf(char) : char.charCodeAt(0)
  const lines = text
    .split('\n')
    .map(line => `<${[...line].map(char => hexOf(codeOf(char), 2)).join('')}> Tj T*`)
  return { content: `BT /F 10 Tf 12 TL 40 800 Td ${lines.join('\n')} ET`, extra }
}

function pdfOf(pages: readonly PdfPage[], trailer = ''): Buffer {
  const stream = (data: string): string => {
    const packed = deflateSync(data).toString('latin1')
    return `<< /Length ${packed.length} /Filter /FlateDecode >>\nstream\n${packed}\nendstream`
  }
  const objects = [
    '<< /Type /Catalog /Pages 2 0 R >>',
    `<< /Type /Pages /Count ${pages.length} /Kids [${pages.map((_, i) => `${3 + 3 * i} 0 R`).join(' ')}] >>`,
    ...pages.flatMap(({ content, extra = [] }, i) => {
      const widths = `/FirstChar 0 /LastChar 255 /Widths [${'556 '.repeat(256)}]`
      const font = `<< /Type /Font /Subtype /Type1 /BaseFont /Helvetica ${widths} /ToUnicode ${5 + 3 * i} 0 R >>`
      const pairs = extra.map(
        (char, n) => `<${hexOf(128 + n, 2)}> <${Buffer.from(char, 'utf16le').swap16().toString('hex')}>`
      )
      return [
        `<< /Type /Page /Parent 2 0 R /MediaBox [0 0 595 842] /Contents ${4 + 3 * i} 0 R /Resources << /Font << /F ${font} >> >> >>`,
        stream(content),
        stream(
          `begincmap 1 beginbfrange <20> <7e> <0020> endbfrange ${pairs.length} beginbfchar ${pairs.join(' ')} endbfchar endcmap`
        )
      ]
    })
  ]

  let file = '%PDF-1.4\n'
  let table = `xref\n0 ${objects.length + 1}\n0000000000 65535 f \n`
  for (const [i, object] of objects.entries()) {
    table += `${String(file.length).padStart(10, '0')} 00000 n \n`
    file += `${i + 1} 0 obj\n${object}\nendobj\n`
  }
  const end = `trailer\n<< /Size ${objects.length + 1} /Root 1 0 R ${trailer} >>\nstartxref\n${file.length}\n%%EOF\n`
  return Buffer.from(file + table + end, 'latin1')
}

/** @param hidden - the text of a comment and of a tracked deletion */
export function docx(paragraphs: readonly string[], hidden = ''): Buffer {
  // Word splits words into runs wherever they were edited.
  const run = (text: string): string => `<w:r><w:t xml:space="preserve">${escapeXml(text)}</w:t></w:r>`
  const body = paragraphs.map(text => `<w:p>${run(text.slice(0, 2))}${run(text.slice(2))}</w:p>`).join('')
  const deletion = `<w:p><w:del><w:r><w:delText>${hidden}</w:delText></w:r></w:del><w:moveFrom>${run(hidden)}</w:moveFrom></w:p>`
  return zip({
    'word/document.xml': `<w:document><w:body>${body}${deletion}</w:body></w:document>`,
    'word/comments.xml': `<w:comments><w:comment><w:p>${run(hidden)}</w:p></w:comment></w:comments>`
  })
}

/** A docx that unzips to `bytes`. @param declaredBytes - the size that the archive claims instead */
export function zipBomb(bytes: number, declaredBytes?: number): Buffer {
  const archive = zip({ 'word/document.xml': Buffer.alloc(bytes, 'a') })
  if (declaredBytes === undefined) return archive

  archive.writeUInt32LE(declaredBytes, 22)
  archive.writeUInt32LE(declaredBytes, archive.lastIndexOf('PK\x01\x02') + 24)
  return archive
}

/** The outline of a password-protected docx, pptx or xlsx. */
export function encryptedOfficeFile(): Buffer {
  return compoundFile({ EncryptedPackage: Buffer.alloc(0) })
}

/**
 * The slides' files are numbered backwards, as after reordering.
 * @param hidden - the text of the speaker notes
 */
export function pptx(slides: readonly string[], hidden = ''): Buffer {
  const slide = (text: string): string => `<p:sld><a:p><a:r><a:t>${escapeXml(text)}</a:t></a:r></a:p></p:sld>`
  const nameOf = (i: number): string => `slides/slide${slides.length - i}.xml`
  return zip({
    'ppt/presentation.xml': `<p:presentation>${slides.map((_, i) => `<p:sldId r:id="r${i}"/>`).join('')}</p:presentation>`,
    'ppt/_rels/presentation.xml.rels': `<Relationships>${slides.map((_, i) => `<Relationship Id="r${i}" Target="${nameOf(i)}"/>`).join('')}</Relationships>`,
    'ppt/notesSlides/notesSlide1.xml': slide(hidden),
    ...Object.fromEntries(slides.map((text, i) => [`ppt/${nameOf(i)}`, slide(text)]))
  })
}

/** The ids are `r0`, `r1` and so on. A target may start with its type and a space. */
export function relationships(...targets: string[]): string {
  const elements = targets.map((each, i) => {
    const [target, type = 'part'] = each.split(' ').reverse()
    return `<Relationship Id="r${i}" Type="types/${type}" Target="${target}"/>`
  })
  return `<Relationships>${elements.join('')}</Relationships>`
}

/** The files that list a workbook's sheets. */
export function workbook(sheets: string, targets: string[], properties = ''): Record<string, string> {
  return {
    'xl/workbook.xml': `<workbook><workbookPr ${properties}/><sheets>${sheets}</sheets></workbook>`,
    'xl/_rels/workbook.xml.rels': relationships(...targets)
  }
}

/** The cells alternate between shared and inline strings. @param hidden - the text of a comment */
export function xlsx(cells: readonly string[], hidden = ''): Buffer {
  const strings = cells.map(text => `<t>${escapeXml(text)}</t>`)
  const row = strings.map((text, i) =>
    i % 2 === 0 ? `<c t="s"><v>${i}</v></c>` : `<c t="inlineStr"><is>${text}</is></c>`
  )
  return zip({
    ...workbook('<sheet name="Sheet" r:id="r0"/>', ['worksheets/sheet1.xml']),
    'xl/sharedStrings.xml': `<sst>${strings.map((text, i) => `<si>${i % 2 === 0 ? text : ''}</si>`).join('')}</sst>`,
    'xl/worksheets/sheet1.xml': `<worksheet><sheetData><row>${row.join('')}</row></sheetData></worksheet>`,
    'xl/comments1.xml': `<comments><t>${hidden}</t></comments>`
  })
}

/** @param hidden - the text of a comment and of a tracked deletion */
export function rtf(paragraphs: readonly string[], hidden = ''): Buffer {
  const body = paragraphs.map(text => `${text}\\par\n`).join('')
  return Buffer.from(`{\\rtf1\\ansi ${body}{\\*\\annotation ${hidden}}{\\deleted ${hidden}}}`)
}

/** A compound file with one sector for its allocation table, and so of at most 64 KiB. */
export function compoundFile(streams: Record<string, Buffer>): Buffer {
  const header = Buffer.alloc(512, 0xff).fill(0, 0, 60).fill(0, 72, 80)
  header.write('d0cf11e0a1b11ae1', 'hex')
  for (const [at, value] of Object.entries({ 30: 9, 32: 6, 44: 1, 48: 1, 56: 4_096, 64: 0 }))
    header.writeUInt16LE(value, Number(at))

  const table = Buffer.alloc(512, 0xff)
  const directory = Buffer.alloc(512)
  const sectors: Buffer[] = [table, directory]

  for (const [i, [name, data]] of [
    ['Root Entry', Buffer.alloc(0)] as const,
    ...Object.entries(streams)
  ].entries()) {
    const entry = directory.subarray(128 * i).fill(0xff, 68, 80)
    const next = i < Object.keys(streams).length ? i + 1 : -1
    entry.writeUInt16LE(entry.write(`${name}\0`, 'utf16le'), 64)
    entry.writeUInt8(i === 0 ? 5 : 2, 66)
    entry.writeInt32LE(next, i === 0 ? 76 : 72)
    entry.writeInt32LE(i === 0 ? -2 : sectors.length, 116)
    if (i === 0) continue

    // Smaller streams would need mini sectors.
    const size = Math.max(4_096, data.length)
    entry.writeUInt32LE(size, 120)
    for (let at = 0; at < size; at += 512) {
      table.writeInt32LE(at + 512 < size ? sectors.length + 1 : -2, 4 * sectors.length)
      sectors.push(Buffer.concat([data.subarray(at)], 512))
    }
  }
  return Buffer.concat([header, ...sectors])
}

/**
 * A Word 97 document. A run is its text and its properties in hex. It is stored as one piece, with one byte for
 * each character if that is enough. A fast save adds a modifier to a piece: 1 applies a shared list that hides it.
 */
export function binaryWord(
  runs: ReadonlyArray<[text: string, properties?: string, modifier?: number]>,
  comment = '',
  flags = 0
): Buffer {
  const all: typeof runs = [...runs, [comment]]
  const main = Buffer.alloc(8_192)
  const formatting = main.subarray(1_024, 1_536)
  const table = Buffer.alloc(512)
  const piecesAt = 23
  let [position, offset] = [0, 1_536]

  for (const [i, [text, properties = '', modifier = 0]] of all.entries()) {
    const isNarrow = /^\p{ASCII}*$/u.test(text)
    table.writeUInt32LE(isNarrow ? 2 * offset + 2 ** 30 : offset, piecesAt + 4 * (all.length + 1) + 8 * i + 2)
    table.writeUInt16LE(modifier, piecesAt + 4 * (all.length + 1) + 8 * i + 6)
    formatting.writeUInt32LE(offset, 4 * i)
    formatting[4 * (all.length + 1) + i] = 128 + 4 * i
    formatting[256 + 8 * i] = formatting.write(properties, 257 + 8 * i, 'hex')

    position += text.length
    offset += main.write(text, offset, isNarrow ? 'latin1' : 'utf16le')
    table.writeUInt32LE(position, piecesAt + 4 * (i + 1))
    formatting.writeUInt32LE(offset, 4 * (i + 1))
  }

  formatting[511] = all.length
  table.writeUInt32LE(2, 8)
  table.write('0103003c080102', 12, 'hex')
  table.writeUInt32LE(12 * all.length + 4, 19)
  main.write('eca5c100', 'hex')
  const lengths = { 76: position - comment.length, 92: comment.length }
  for (const [at, value] of Object.entries({
    10: flags,
    ...lengths,
    254: 12,
    418: 12,
    422: 12 * all.length + 15
  }))
    main.writeUInt32LE(value, Number(at))
  return compoundFile({ WordDocument: main, '0Table': table })
}

/** @param hidden - the text of a comment and of a tracked deletion */
export function doc(paragraphs: readonly string[], hidden = ''): Buffer {
  return binaryWord([[`${paragraphs.join('\r')}\r`], [hidden, '000801']], hidden)
}

const paragraph = (text: string): string => `<text:p>${escapeXml(text)}</text:p>`
const openDocument = (body: string): Buffer =>
  zip({
    'content.xml': `<office:document-content><office:body>${body}</office:body></office:document-content>`
  })

/** @param hidden - the text of a comment and of a tracked deletion */
export function odt(paragraphs: readonly string[], hidden = ''): Buffer {
  const deletion = `<text:tracked-changes><text:deletion>${paragraph(hidden)}</text:deletion></text:tracked-changes>`
  return openDocument(
    `${deletion}${paragraphs.map(paragraph).join('')}<office:annotation>${paragraph(hidden)}</office:annotation>`
  )
}

/** @param hidden - the text of the speaker notes */
export function odp(slides: readonly string[], hidden = ''): Buffer {
  const notes = `<presentation:notes>${paragraph(hidden)}</presentation:notes>`
  return openDocument(slides.map(text => `<draw:page>${paragraph(text)}${notes}</draw:page>`).join(''))
}

/** @param hidden - the text of a comment */
export function ods(cells: readonly string[], hidden = ''): Buffer {
  const comment = `<office:annotation>${paragraph(hidden)}</office:annotation>`
  return openDocument(
    cells.map(text => `<table:table-cell>${comment}${paragraph(text)}</table:table-cell>`).join('')
  )
}

/** @param hidden - the text of a comment and of a script */
export function html(paragraphs: readonly string[], hidden = ''): Buffer {
  const body = paragraphs.map(text => `<p>${escapeXml(text)}</p>`).join('')
  return Buffer.from(
    `<html><head><script>${hidden}</script></head><body><!-- ${hidden} -->${body}</body></html>`
  )
}

/** The chapters' files are numbered backwards. @param hidden - the text of a file outside the spine */
export function epub(chapters: readonly string[], hidden = ''): Buffer {
  const items = chapters
    .map((_, i) => `<item id="c${i}" href="part%20${chapters.length - i}.xhtml"/>`)
    .join('')
  const spine = chapters.map((_, i) => `<itemref idref="c${i}"/>`).join('')
  return zip({
    mimetype: 'application/epub+zip',
    'META-INF/container.xml': '<container><rootfile full-path="book/content.opf"/></container>',
    'book/content.opf': `<package><manifest>${items}</manifest><spine>${spine}</spine></package>`,
    'book/draft.xhtml': html([hidden]),
    ...Object.fromEntries(
      chapters.map((text, i) => [`book/part ${chapters.length - i}.xhtml`, html([text])]).reverse()
    )
  })
}

/** @param hidden - the output of each cell */
export function notebook(sources: readonly string[], hidden = ''): Buffer {
  return Buffer.from(
    JSON.stringify({ cells: sources.map(source => ({ source: [source], outputs: [{ text: [hidden] }] })) })
  )
}

/** WebVTT. @param hidden - the text of a note */
export function subtitles(cues: readonly string[], hidden = ''): Buffer {
  const blocks = cues.map((text, i) => `${i + 1}\n00:00:01.000 --> 00:00:02.000\n<i>${text}</i>`)
  return Buffer.from(['WEBVTT', `NOTE ${hidden}`, ...blocks].join('\n\n'))
}
