/**
 * Collects the licence notices that bundled packages require.
 */
import { readdirSync, readFileSync } from 'node:fs'
import { join } from 'node:path'

export const LICENCE_FILE = /^(licen[cs]e|(third[-_]party[-_])?notice|copying)/i

/** Returns the name, version and verbatim licence texts of each package that contains one of `files`. */
export function licences(files) {
  const packages = new Set(files.map(file => /^(?:.*\/)?node_modules\/(?:@[^/]+\/)?[^/]+/.exec(file)?.[0]))
  packages.delete(undefined)
  return [...packages]
    .sort()
    .map(folder => {
      const { name, version, license } = JSON.parse(readFileSync(join(folder, 'package.json'), 'utf8'))
      const texts = readdirSync(folder).filter(file => LICENCE_FILE.test(file))
      const whole = texts.map(file => readFileSync(join(folder, file), 'utf8').trim())
      return [`${name} ${version} (${license})`, ...whole].join('\n\n')
    })
    .join(`\n\n${'-'.repeat(80)}\n\n`)
}
