/**
 * Media types by extension.
 */
import { extname } from 'node:path'
import mime from 'mime'
import { typeByName } from '../../../base/file-types.ts'

/** The media type for unknown content (RFC 2046, 4.5.1). */
const UNKNOWN = 'application/octet-stream'

/** @param name - a file name or path */
export function mimeType(name: string, size?: number): string {
  return typeByName({ name, size, mime: mime.getType(extname(name)) ?? UNKNOWN })
}
