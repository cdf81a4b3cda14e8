/**
 * Links to encrypted files: `p2pe:<cid>+key=…+check=…+p=…+size=…+name=…`. Programs that cannot decrypt do not
 * recognise the scheme, so they reject the link instead of saving unreadable ciphertext.
 */

import { ContentError, formatPlainLink, type Link, parsePastedLink, sha256 } from '../content/index.ts'
import { linksIn } from '../typed/link-text.ts'
import { KEY_BYTES } from './aes-ctr.ts'

const SCHEME = 'p2pe:'
/** Matches the key, in unpadded base64url. */
const KEY = /[+?&]key=([\w-]{43})(?=[+&]|$)/
/** Matches the key's checksum, which is optional because older links lack it. */
const CHECK = /[+?&]check=([^+&]*)/

export interface EncryptedLink extends Link {
  key: Uint8Array
}

export function formatEncryptedLink({ key, ...link }: EncryptedLink): string {
  const [cid = '', ...parts] = formatPlainLink(link).slice('p2p:'.length).split('+')
  return [
    `${SCHEME}${cid}`,
    `key=${Buffer.from(key).toString('base64url')}`,
    `check=${checksumOf(key)}`,
    ...parts
  ].join('+')
}

/** @throws ContentError `missing-key`, `bad-link` or `bad-cid` */
export function parseEncryptedLink(text: string): EncryptedLink {
  const plain = (linksIn(text)[0] ?? text).replace(/^p2pe:/i, 'p2p:')
  const key = Buffer.from(KEY.exec(plain)?.[1] ?? '', 'base64url')
  if (key.length !== KEY_BYTES) throw new ContentError({ code: 'missing-key' })
  const check = CHECK.exec(plain)?.[1]
  if (check !== undefined && check !== checksumOf(key))
    throw new ContentError({ code: 'bad-link', reason: 'its key is mistyped' })
  return { ...parsePastedLink(plain), key: new Uint8Array(key) }
}

/** Returns a checksum that detects a mistyped key, which would otherwise decrypt to garbage. */
function checksumOf(key: Uint8Array): string {
  return Buffer.from(sha256(key)).toString('hex', 0, 4)
}
