/**
 * The extensions of the documents that a browser cannot show, but whose text a node can extract. Pure.
 */
import { extensionOf } from './file-types.ts'

export const OFFICE_EXTENSIONS = {
  docx: 'docx docm dotx dotm',
  pptx: 'pptx pptm ppsx ppsm potx potm',
  xlsx: 'xlsx xlsm xltx xltm',
  odt: 'odt ott',
  odp: 'odp otp',
  ods: 'ods ots',
  epub: 'epub',
  doc: 'doc',
  rtf: 'rtf'
}

export function hasOfficeExtension(name: string): boolean {
  return (
    name.includes('.') && Object.values(OFFICE_EXTENSIONS).join(' ').split(' ').includes(extensionOf(name))
  )
}
