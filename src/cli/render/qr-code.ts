/**
 * QR codes on a terminal.
 */
import type { OutputStream } from '../process-context.ts'
import { displayWidth } from './safe-text.ts'

/** Renders the first of `texts` whose QR code fits on the screen without scrolling. */
export async function qrCode(
  texts: readonly string[],
  { columns = 80, rows = 24 }: OutputStream
): Promise<string | undefined> {
  const { renderUnicodeCompact } = await import('uqr')
  for (const text of texts) {
    // Each line of text holds two rows of the QR code.
    const lines = renderUnicodeCompact(text, { ecc: 'L', border: 1 }).split('\n')
    // Leaves one row for the prompt.
    if (displayWidth(lines[0] as string) <= columns && lines.length < rows) return `${lines.join('\n')}\n`
  }
  return undefined
}
