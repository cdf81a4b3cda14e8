/**
 * Builds office documents from fragments of their markup.
 */
import { relationships, workbook, zip } from './documents.ts'

export const run = (text: string, properties = ''): string =>
  `<w:r><w:rPr>${properties}</w:rPr><w:t>${text}</w:t></w:r>`
export const word = (body: string, more = {}): Buffer =>
  zip({ 'word/document.xml': `<w:document><w:body><w:p>${body}</w:p></w:body></w:document>`, ...more })
export const drawn = (text: string): string => `<a:p><a:r><a:t>${text}</a:t></a:r></a:p>`
export const shape = (text: string, properties = '<p:cNvPr/>'): string =>
  `<p:sp><p:nvSpPr>${properties}</p:nvSpPr><p:txBody>${drawn(text)}</p:txBody></p:sp>`
export const deck = (slides: string[], more = {}): Buffer =>
  zip({
    'ppt/presentation.xml': `<p:presentation>${slides.map((_, i) => `<p:sldId id="9" r:id="r${i}"/>`).join('')}</p:presentation>`,
    'ppt/_rels/presentation.xml.rels': relationships(...slides.map((_, i) => `slides/${i}.xml`)),
    ...Object.fromEntries(slides.map((slide, i) => [`ppt/slides/${i}.xml`, slide])),
    ...more
  })
export const cell = (text: string, attributes = ''): string =>
  `<c t="inlineStr" ${attributes}><is><t>${text}</t></is></c>`
export const sheet = (content: string, more = {}, properties = ''): Buffer =>
  zip({
    ...workbook('<sheet name="Resit candidates" r:id="r0"/>', ['/xl/worksheets/a.xml'], properties),
    'xl/worksheets/a.xml': `<worksheet>${content}</worksheet>`,
    'xl/styles.xml': `<styleSheet><numFmts><numFmt numFmtId="164" formatCode="d mmmm yyyy"/><numFmt numFmtId="165" formatCode="000000"/><numFmt numFmtId="166" formatCode="0;0;0;0;0;["/></numFmts><cellXfs>${[0, 164, 4, 165, 14, 10, 166].map(id => `<xf numFmtId="${id}"/>`).join('')}</cellXfs></styleSheet>`,
    ...more
  })
export const numbers = (...values: string[]): string =>
  `<row>${values.map((value, style) => `<c s="${style}"><v>${value}</v></c>`).join('')}</row>`
export const p = (text: string): string => `<text:p>${text}</text:p>`
export const style = (family: string, name: string, properties: string, attributes = ''): string =>
  `<style:style style:family="${family}" style:name="${name}" ${attributes}><style:any-properties ${properties}/></style:style>`
export const open = (content: string, styles = '', more = {}): Buffer =>
  zip({
    'content.xml': `<office:content>${content}</office:content>`,
    'styles.xml': `<a>${styles}</a>`,
    ...more
  })

/** Cell style n, from 1, has the nth format. */
export const formats = (...codes: string[]) => ({
  'xl/styles.xml': `<a><numFmts>${codes.map((code, i) => `<numFmt numFmtId="${164 + i}" formatCode='${code}'/>`).join('')}</numFmts><cellXfs><xf/>${codes.map((_, i) => `<xf numFmtId="${164 + i}"/>`).join('')}</cellXfs></a>`
})
export const book = (chapter: string): Buffer =>
  zip({
    'META-INF/container.xml': '<rootfile full-path="c.opf"/>',
    'c.opf': '<item id="c" href="c.html"/><itemref idref="c"/>',
    'c.html': `<body>${chapter}</body>`
  })
