/**
 * Writes the generated pages of docs/reference from the program's commands and settings.
 */
import { mkdirSync, writeFileSync } from 'node:fs'
import { dirname } from 'node:path'
import { buildProgram } from '../src/cli/program.ts'
import { referencePages } from '../src/cli/reference/pages.ts'
import { wordsOf } from '../src/cli/reference/words.ts'

const program = buildProgram({ stdout: {} }, () => () => undefined)
for (const [path, text] of Object.entries(referencePages(wordsOf(program)))) {
  mkdirSync(dirname(path), { recursive: true })
  writeFileSync(path, text)
}
