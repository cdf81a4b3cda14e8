/**
 * QR codes on a terminal.
 */
import type { Screen } from '../process-context.ts'
import { width } from './safe-text.ts'

/** The first of the texts whose code fits the screen at once. */
export async function qrCode(
  texts: readonly string[],
  { columns = 80, rows = 24 }: Screen
): Promise<string | undefined> {
  const { renderUnicodeCompact } = await import('uqr')
  for (const text of texts) {
    // Two rows of the code in one line of text.
    const lines = renderUnicodeCompact(text, { ecc: 'L', border: 1 }).split('\n')
    // The prompt comes below it.
    if (width(lines[0] as string) <= columns && lines.length < rows) return `${lines.join('\n')}\n`
  }
  return undefined
}
