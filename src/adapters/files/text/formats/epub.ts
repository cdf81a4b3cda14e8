/**
 * Extracts the text of an EPUB book, in the order of its spine (EPUB 3.3).
 */
import { type Section, UnreadError } from '../extraction.ts'
import { type Archive, keyOf, resolveName } from './archive.ts'
import { htmlText } from './html.ts'
import { elementsNamed } from './markup.ts'

export const EPUB_CONTAINER = /^meta-inf\/container\.xml$/
/** The limit ends circular chains. */
const MAX_FALLBACKS = 8

export function* epubSections(archive: Archive, isPreview: boolean): Generator<Section> {
  const [rootFile] = elementsNamed(archive.required('META-INF/container.xml'), 'rootfile')
  const root = rootFile?.attributes['full-path'] ?? ''
  const content = archive.required(root)
  const items = new Map(elementsNamed(content, 'item').map(({ attributes }) => [attributes.id, attributes]))

  // The spine may list a picture, with a chapter at the end of its chain of fallbacks.
  const spine = elementsNamed(content, 'itemref').flatMap(({ attributes }) => {
    let item = items.get(attributes.idref)
    for (let i = 0; i < MAX_FALLBACKS && !isMarkup(item); i++) item = items.get(item?.fallback ?? '')
    return (isMarkup(item) && item?.href) || []
  })
  const names = new Set(spine.map(href => resolveName(root, href)))

  // Many readable books encrypt their fonts.
  const references = elementsNamed(archive.optional('META-INF/encryption.xml'), 'CipherReference')
  const encrypted = new Set(references.map(({ attributes }) => keyOf(resolveName('', attributes.URI ?? ''))))

  for (const name of names)
    if (encrypted.has(keyOf(name))) archive.failure ??= new UnreadError('encrypted')
    else yield { text: htmlText(archive.required(name), { isPreview, isXhtml: true }) }
}

function isMarkup(item: Record<string, string> | undefined): boolean {
  return item !== undefined && /html|xml|oeb/.test(item['media-type'] ?? 'html')
}
