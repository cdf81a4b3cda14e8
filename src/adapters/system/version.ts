/**
 * The version of this program, from its package.json.
 */
import { readFileSync } from 'node:fs'
import nodeModule from 'node:module'

export function packageVersion(): string {
  const text = readFileSync(nodeModule.findPackageJSON(import.meta.url) as string, 'utf8')
  return (JSON.parse(text) as { version: string }).version
}
