/**
 * Finds invitations in text. It has no imports, because every command loads it.
 */

const SCHEME = 'p2pnode-group:'
/**
 * Matches a pasted invitation, which a mail program may have wrapped and quoted, even at the hyphen in its
 * prefix.
 */
const PASTED = /p2pnode-[\s>]{0,8}group(?::|%(?:25)?3A)([\w\s>-]{0,8192})/i
/** Matches an invitation that was copied without its prefix: a base64url string longer than any file name. */
const BODY = /(?<![\w-])[\w-]{256}[\w\s>-]{0,8192}|^[\s>]*(?:[\w-]{60,255}\s[\s>]*){4}[\w\s>-]{0,8192}/
/**
 * Matches an invitation in output, even inside a URL. Never matches a quote or backslash, so JSON stays
 * valid.
 */
const IN_OUTPUT = /(p2pnode-\s?group(?::|%3A))[\w-]+/gi

/**
 * Returns the invitation in a text. The result may include line breaks and trailing words, because only its
 * checksum shows where it ends.
 */
export function invitationIn(text: string): string | undefined {
  const body = PASTED.exec(text)?.[1] ?? (/[A-Z]/.test(text) ? BODY.exec(text)?.[0] : undefined)
  return body === undefined ? undefined : SCHEME + body.trim()
}

export function withoutInvitations(text: string): string {
  return text.replace(IN_OUTPUT, '$1[hidden]')
}

/** The name under which an invitation is sent with a code. A node never saves such a file as a download. */
export const INVITATION_FILE_NAME = 'p2pnode-invitation.txt'
/** The most that is read of a file that should hold an invitation. */
export const MAX_INVITATION_BYTES = 16_384

/** Follows the link in the file of a room code. `invitationIn` stops at its parenthesis. */
const ROOM_MARK = '\n(room code)\n'

export interface ReceivedInvitation {
  link: string
  /** Whether receiving the invitation has used its code up. A room code still works. */
  isSpent: boolean
}

export function roomInvitationText(link: string): string {
  return link + ROOM_MARK
}

export function parseReceivedInvitation(text: string): ReceivedInvitation {
  return { link: text.replace(ROOM_MARK, ''), isSpent: !text.endsWith(ROOM_MARK) }
}
