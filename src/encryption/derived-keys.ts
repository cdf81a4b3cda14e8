/**
 * Derives the key of an encrypted copy from the node's key and the copy's name, which its holders know.
 *
 * The name is `SALT-NAME.p2pe`. HKDF-SHA256 (RFC 5869) turns the node's key and the random salt into two keys:
 * one for the content, and one that seals the original name with AES-256-GCM (NIST SP 800-38D). The seal also
 * proves that the content key is the right one, which the content's cipher cannot.
 */
import { createCipheriv, createDecipheriv, hkdfSync } from 'node:crypto'
import { KEY_BYTES } from './aes-ctr.ts'

export const SALT_BYTES = 16
/** Every original name is padded or shortened to this length, which hides its own. */
const NAME_BYTES = 80
const EXTENSION = /\.\w{1,15}$/
/** A constant nonce is safe, because each key seals only one name. */
const NONCE = new Uint8Array(12)
const COPY_NAME = /^([0-9a-f]{32})-([\w-]{128})\.p2pe$/

export function hasDerivedKey(copyName: string): boolean {
  return COPY_NAME.test(copyName)
}

/** @param salt - random bytes, which must be new for every copy */
export function deriveCopy(
  nodeKey: Uint8Array,
  salt: Uint8Array,
  name: string
): { copyName: string; key: Uint8Array } {
  const { key, nameKey } = keysOf(nodeKey, salt)
  const cipher = createCipheriv('aes-256-gcm', nameKey, NONCE)
  const sealed = Buffer.concat([cipher.update(padded(name)), cipher.final(), cipher.getAuthTag()])

  return { copyName: `${Buffer.from(salt).toString('hex')}-${sealed.toString('base64url')}.p2pe`, key }
}

/**
 * Returns the key and the original name of a copy whose name has this form.
 * @throws if another node's key has made the name
 */
export function recoverCopy(nodeKey: Uint8Array, copyName: string): { key: Uint8Array; name: string } {
  const [, salt = '', text = ''] = COPY_NAME.exec(copyName) ?? []
  const { key, nameKey } = keysOf(nodeKey, Buffer.from(salt, 'hex'))
  const sealed = Buffer.from(text, 'base64url')

  const decipher = createDecipheriv('aes-256-gcm', nameKey, NONCE).setAuthTag(sealed.subarray(NAME_BYTES))
  const name = Buffer.concat([decipher.update(sealed.subarray(0, NAME_BYTES)), decipher.final()])
  return { key, name: name.toString().replace(/\0+$/, '') }
}

function keysOf(nodeKey: Uint8Array, salt: Uint8Array): { key: Uint8Array; nameKey: Uint8Array } {
  const bytes = new Uint8Array(hkdfSync('sha256', nodeKey, salt, 'p2pnode encrypted put', 2 * KEY_BYTES))
  return { key: bytes.slice(0, KEY_BYTES), nameKey: bytes.slice(KEY_BYTES) }
}

/** Shortens a name by whole characters, and keeps its extension. */
function padded(name: string): Buffer {
  const extension = EXTENSION.exec(name)?.[0] ?? ''
  const bytes = Buffer.alloc(NAME_BYTES)

  const stem = name.slice(0, name.length - extension.length)
  bytes.write(extension, bytes.write(stem, 0, NAME_BYTES - extension.length))
  return bytes
}
