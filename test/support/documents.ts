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
  return Buffer.concat([
    Buffer.from('d0cf11e0a1b11ae1', 'hex'),
    Buffer.alloc(504),
    Buffer.from('EncryptedPackage', 'utf16le')
  ])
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

/** The cells alternate between shared and inline strings. @param hidden - the text of a comment */
export function xlsx(cells: readonly string[], hidden = ''): Buffer {
  const strings = cells.map(text => `<t>${escapeXml(text)}</t>`)
  const row = strings.map((text, i) =>
    i % 2 === 0 ? `<c t="s"><v>${i}</v></c>` : `<c t="inlineStr"><is>${text}</is></c>`
  )
  return zip({
    'xl/sharedStrings.xml': `<sst>${strings.map((text, i) => `<si>${i % 2 === 0 ? text : ''}</si>`).join('')}</sst>`,
    'xl/worksheets/sheet1.xml': `<worksheet><sheetData><row>${row.join('')}</row></sheetData></worksheet>`,
    'xl/comments1.xml': `<comments><t>${hidden}</t></comments>`
  })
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
