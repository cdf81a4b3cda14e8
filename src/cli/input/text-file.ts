/**
 * Text files as people save them: UTF-8, UTF-16 with its mark (PowerShell 5, Notepad) or Windows-1252, with any line ends.
 */
import { isUtf8 } from 'node:buffer'
import { readFile } from 'node:fs/promises'

const MARKS: Readonly<Record<string, string>> = { fffe: 'utf-16le', feff: 'utf-16be' }

export async function readText(path: string): Promise<string> {
  const bytes = await readFile(path)
  const encoding = MARKS[bytes.toString('hex', 0, 2)] ?? (isUtf8(bytes) ? 'utf-8' : 'windows-1252')
  return new TextDecoder(encoding).decode(bytes).replace(/\r\n?/g, '\n')
}
