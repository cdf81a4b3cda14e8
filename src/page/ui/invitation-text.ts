/** The invitation in a text, which may be a whole command or message. It may be wrapped, or copied without its prefix. */
export function invitationIn(typed: string): string | undefined {
  const [, rest] =
    /p2pnode-\s*group(?::|%3A)([\w\s>-]*)/i.exec(typed) ?? /^\s*([\w-]{256,})\s*$/.exec(typed) ?? []
  return rest === undefined ? undefined : `p2pnode-group:${rest.trim()}`
}
