/** The invitation in a text, which may be a whole command or message. A wrapped link contains spaces. */
export function invitationIn(typed: string): string | undefined {
  const [, rest] = /p2pnode-group(?::|%3A)([\w\s-]*)/i.exec(typed) ?? []
  return rest === undefined ? undefined : `p2pnode-group:${rest.trim()}`
}
