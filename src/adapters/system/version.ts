/**
 * The version of this program, from its package.json.
 */
import { readFileSync } from 'node:fs'
import nodeModule from 'node:module'
import { join } from 'node:path'

/** @param root - the folder of another installation */
export function packageVersion(root?: string): string {
  const path = root === undefined ? nodeModule.findPackageJSON(import.meta.url) : join(root, 'package.json')
  return (JSON.parse(readFileSync(path as string, 'utf8')) as { version: string }).version
}

export function isOlder(version: string, than: string = packageVersion()): boolean {
  return version.localeCompare(than, 'en', { numeric: true }) < 0
}
