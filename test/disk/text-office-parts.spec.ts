/**
 * The parts of an Office file are found through its relationships, whatever their names.
 */
import assert from 'node:assert/strict'
import { documentSections } from '../../src/adapters/files/text/formats/sections.ts'
import { relationships, zip } from '../support/documents.ts'

async function read(main: string, parts: Record<string, string>): Promise<string> {
  const file = zip({ '_rels/.rels': relationships(`officeDocument ${main}`), ...parts })
  return (await Array.fromAsync(documentSections('docx', file), ({ text }) => text)).join()
}

describe('an Office file with unusual names', () => {
  const paragraph = (text: string, style = ''): string =>
    `<w:p><w:r><w:rPr><w:rStyle w:val="${style}"/></w:rPr><w:t>${text}</w:t></w:r></w:p>`

  it('is read as a workbook', async () => {
    const text = await read('/book.xml', {
      'book.xml': '<?xml version="1.0"?><x:workbook><x:sheet name="Marks" r:id="r0"/></x:workbook>',
      '_rels/book.xml.rels': relationships('one.xml', 'sharedStrings data/words.xml'),
      'one.xml': '<worksheet><row><c t="s"><v>0</v></c></row></worksheet>',
      'data/words.xml': '<sst><si><t>titration</t></si></sst>'
    })
    assert.equal(text, 'Marks\ntitration')
  })

  it('is read as a presentation', async () => {
    const text = await read('deck/main.xml', {
      'deck/main.xml': '<p:presentation><p:sldId r:id="r0"/></p:presentation>',
      'deck/_rels/main.xml.rels': relationships('../first.xml'),
      'first.xml': '<p:sld><a:p><a:r><a:t>entropy</a:t></a:r></a:p></p:sld>'
    })
    assert.equal(text, 'entropy')
  })

  it('is read as a Word document, with its notes and styles, and without an unused body', async () => {
    const text = await read('body.xml', {
      'body.xml': `<w:document>${paragraph('question')}${paragraph('solution', 'Secret')}</w:document>`,
      '_rels/body.xml.rels': relationships('footnotes notes.xml', 'styles looks.xml'),
      'notes.xml': `<w:footnotes><w:footnote w:id="2">${paragraph('source')}</w:footnote></w:footnotes>`,
      'looks.xml': '<w:styles><w:style w:styleId="Secret"><w:rPr><w:vanish/></w:rPr></w:style></w:styles>',
      'word/document.xml': `<w:document>${paragraph('draft')}</w:document>`
    })
    assert.equal(text, 'question\nsource')
  })
})
