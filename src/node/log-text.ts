/**
 * Prepares messages and errors for the log.
 */
import type { PeerKey } from '../base/ports.ts'
import { reasonOf } from '../base/reasons.ts'
import { peerName } from '../typed/peer-name.ts'
import { NodeError } from './api/errors.ts'
import { REDACTED_TEXT, withoutSecrets } from './secrets.ts'

const CONTROL_CHARACTERS = /[\p{Cc}\p{Zl}\p{Zp}\p{Bidi_Control}]/gu
/** A PeerId that is not part of a multiaddr. */
const PEER_ID = /(?<![\w/])12D3KooW\w{44}\b/g
const CID = /\bbaf[a-z2-7]{50,}/g

export function withNames(text: string, nicknameOf: (peer: PeerKey) => string | undefined): string {
  return text.replace(PEER_ID, peerId => peerName({ peerId, nickname: nicknameOf(peerId) }))
}

/** Copies an error without file names and cids, because nothing in it says whether they are private. */
export function withoutContent(error: NodeJS.ErrnoException, causesLeft = 3): Error {
  const { name, code, syscall, cause, stack = '' } = error
  const namesFiles = error instanceof NodeError || 'path' in error
  const text = namesFiles
    ? [code ?? name, syscall ?? reasonOf(error)].filter(Boolean).join(': ')
    : error.message
  const message = safeLine(text).replace(CID, REDACTED_TEXT)

  const frames = stack.replace(error.message, '').match(/\n +at .*/g) ?? []
  const options =
    Error.isError(cause) && causesLeft > 0 ? { cause: withoutContent(cause, causesLeft - 1) } : {}
  return Object.assign(new Error(message, options), {
    name,
    code,
    stack: `${name}: ${message}${frames.join('')}`
  })
}

export function safeLine(text: string): string {
  return withoutSecrets(text).replace(CONTROL_CHARACTERS, ' ')
}
