/**
 * Reads a ZIP archive with an independent implementation: Python's.
 */
import { execFile } from 'node:child_process'
import { promisify } from 'node:util'

const SCRIPT = `
import json, sys, zipfile
z = zipfile.ZipFile(sys.argv[1])
assert z.testzip() is None
print(json.dumps({e.filename: dict(size=e.file_size, mode=e.external_attr >> 16 & 0o777, year=e.date_time[0]) for e in z.infolist()}))
`

/** Returns the archive's entries by name. Rejects if the archive or a checksum is invalid. */
export async function zipEntries(
  path: string
): Promise<Record<string, { size: number; mode: number; year: number }>> {
  const { stdout } = await promisify(execFile)('python3', ['-c', SCRIPT, path], { maxBuffer: 2 ** 26 })
  return JSON.parse(stdout)
}
