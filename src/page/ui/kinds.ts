/**
 * Kinds of files as people tell them apart. Pure.
 */
export type Kind = 'folder' | 'picture' | 'video' | 'sound' | 'text' | 'other'

/** With the types of text that are not called so. */
export const TEXT_TYPES = [
  'text',
  ...['json', 'xml', 'javascript', 'x-sh', 'toml', 'yaml', 'x-yaml', 'sql', 'x-subrip'].map(
    type => `application/${type}`
  )
]
/** What a browser draws without running it. Only some browsers know HEIC. */
const PICTURES = /^image\/(jpeg|png|gif|webp|avif|hei[cf]|bmp|x-icon|vnd\.microsoft\.icon)$/

export function kindOf(mime: string): Kind {
  if (mime === 'inode/directory') return 'folder'
  if (mime.startsWith('image/')) return 'picture'
  if (mime.startsWith('video/')) return 'video'
  if (mime.startsWith('audio/')) return 'sound'
  return TEXT_TYPES.some(type => `${mime}/`.startsWith(`${type}/`)) ? 'text' : 'other'
}

/** How a browser may show it: what can hold scripts is never drawn, only read. */
export function viewOf(mime: string): 'picture' | 'player' | 'text' | undefined {
  if (PICTURES.test(mime)) return 'picture'
  const kind = kindOf(mime)
  if (kind === 'video' || kind === 'sound') return 'player'
  return kind === 'text' ? 'text' : undefined
}

/** The end of a name, as on a small label; of no more than four letters. */
export function labelOf(name: string): string {
  return (/\.([a-z\d]{1,4})$/i.exec(name)?.[1] ?? '').toUpperCase()
}

/** A name in parts, those that somebody searched for marked. */
export function marked(name: string, text: string): { part: string; isMeant: boolean }[] {
  const words = text
    .split(/\s+/)
    .filter(word => !/^-|:/.test(word))
    .map(word => word.replace(/["*]/g, ''))
    .filter(word => word !== '')
    .map(word => word.replace(/[.*+?^${}()|[\]\\]/g, '\\$&'))
  if (words.length === 0) return [{ part: name, isMeant: false }]
  return name
    .split(new RegExp(`(${words.join('|')})`, 'i'))
    .map((part, i) => ({ part, isMeant: i % 2 === 1 }))
    .filter(({ part }) => part !== '')
}
