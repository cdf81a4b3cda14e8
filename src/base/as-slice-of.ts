/** `text`, without its own copy of the characters if `whole` ends with it: V8 stores a slice as a reference. */
export function asSliceOf(whole: string, text: string): string {
  const end = whole.slice(whole.length - text.length)
  return end === text ? end : text
}
