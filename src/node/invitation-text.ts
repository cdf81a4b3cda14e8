/**
 * Finds invitations in text. It has no imports, because every command loads it.
 */

/** Also matches inside URLs, and never matches a quote or backslash, so JSON stays valid. */
const INVITATION = /(p2pnode-\s?group(?::|%3A))[\w-]+/gi

export function containsInvitation(text: string): boolean {
  return text.search(INVITATION) >= 0
}

export function withoutInvitations(text: string): string {
  return text.replace(INVITATION, '$1[hidden]')
}
