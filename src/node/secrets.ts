/**
 * Keeps transfer codes, invitations and the keys of `p2pe:` links out of text that other users or nodes can
 * read.
 */
import { codeParts, codesIn, nearestCodeWord } from '../typed/code-text.ts'
import { withoutInvitations } from '../typed/invitation-text.ts'
import { parseQueryOrTarget, resemblesSecret, type Target } from '../typed/parse-target.ts'
import { badInputError } from './api/errors.ts'

/**
 * These patterns also match inside URLs, and never match a quote or backslash, so redacted JSON stays valid.
 */
const KEY = /(key(?:=|%3D))[\w-]{20,}/gi
const WORD = '(?:[-_.,+ \\u2010-\\u2015]|%20)+(?:yo-yo|[a-z]+)'
const CODE_SHAPE = new RegExp(`(?<!\\\\u?\\d{0,3})(\\d{4}(?:${WORD}){3})(${WORD})?`, 'gi')
export const REDACTED_TEXT = '[hidden]'

export function withoutSecrets(text: string): string {
  return withoutInvitations(text)
    .replace(KEY, `$1${REDACTED_TEXT}`)
    .replace(CODE_SHAPE, (found, code: string, next = '') => {
      if (codesIn(code).length === 0) return found
      // An Internet code is longer than a local transfer code, so the word after the match may be secret too,
      // whatever separates it.
      const isCodeWord =
        /^[-_\u2010-\u2015]/.test(next) || nearestCodeWord(codeParts(next).join('')) !== undefined
      return isCodeWord ? REDACTED_TEXT : REDACTED_TEXT + next
    })
}

const REFUSALS: Partial<Record<Target['kind'], string>> = {
  invitation: 'this is a secret invitation to a group; use it with: p2pnode group join LINK',
  encrypted:
    'this link contains a key, which a search or lookup would reveal to other nodes; use it with: p2pnode get LINK',
  code: 'this looks like a code, which a search or lookup would reveal to other nodes; use it with: p2pnode get CODE (to search for these words, separate them with spaces, put the number last, and add a word or a filter such as ext:pdf)',
  fragment:
    'this looks like part of a link or of a secret invitation, or a URL that p2pnode cannot use; copy the whole link again'
}

/** @throws NodeError `bad-input` if the text is an invitation; the message does not repeat the text */
export function refuseInvitation(field: string, text: string): void {
  if (parseQueryOrTarget(text).kind === 'invitation') refuseSecrets(field, text)
}

/**
 * @returns whether the query resembles part of a secret, and so must stay on this node
 * @throws the same error as `refuseSecrets` for a complete secret
 */
export function checkQueryText(field: string, text: string): boolean {
  if (resemblesSecret(text)) return true
  refuseSecrets(field, text)
  return false
}

/**
 * Rejects text that contains a secret before other nodes receive it.
 * @throws NodeError `bad-input`, whose message does not repeat the text
 */
export function refuseSecrets(field: string, text: string): void {
  const message = REFUSALS[parseQueryOrTarget(text).kind]
  if (message !== undefined) throw badInputError(field, message, 'misplaced-secret')
}
