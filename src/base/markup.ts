/**
 * Escapes and unescapes text in HTML or XML.
 */

export function escapeMarkup(text: string): string {
  return text.replace(/[&<>"'\r]/g, char => `&#${char.charCodeAt(0)};`)
}

export function unescapeMarkup(text: string): string {
  return text.replace(/&#(\d+);/g, (_, code: string) => String.fromCharCode(Number(code)))
}
