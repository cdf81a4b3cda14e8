/**
 * The ways in which programs save a file.
 */
import fs from 'node:fs'

export const SAVES = [
  'in place',
  'by rename',
  'in place, keeping the date',
  'by rename, keeping the date'
] as const
export type Save = (typeof SAVES)[number]

export function save(path: string, text: string, how: Save): void {
  const before = fs.statSync(path, { throwIfNoEntry: false })
  const written = how.startsWith('in place') ? path : `${path}.tmp`
  fs.writeFileSync(written, text)
  if (before && how.endsWith('date')) fs.utimesSync(written, before.atime, before.mtimeMs / 1_000)
  if (written !== path) fs.renameSync(written, path)
}
