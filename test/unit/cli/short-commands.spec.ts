import assert from 'node:assert/strict'
import { readFileSync } from 'node:fs'
import { stripTypeScriptTypes } from 'node:module'
import { dirname, isAbsolute, resolve } from 'node:path'
import { init, parse } from 'es-module-lexer/minimal'

/** What is loaded before the first line of a command runs: all that is not behind an `import()`. */
function loadedBy(path: string, known = new Set<string>()): Set<string> {
  if (known.has(path)) return known
  known.add(path)
  for (const { n: specifier, d: isDynamic } of parse(stripTypeScriptTypes(readFileSync(path, 'utf8')))[0]) {
    if (specifier === undefined || isDynamic > -1) continue
    if (specifier.startsWith('.')) loadedBy(resolve(dirname(path), specifier), known)
    else known.add(specifier)
  }
  return known
}

describe('a short command', () => {
  it('loads no more than it needs: each of these takes longer than the command', async () => {
    await init
    const loaded = [...loadedBy(resolve(import.meta.dirname, '../../../src/cli/main.ts'))]
    const packages = loaded.filter(name => !isAbsolute(name) && !name.startsWith('node:'))
    assert.deepEqual(packages, ['commander'])
    for (const slow of ['node:http', 'node:https', 'node:crypto', 'node:sqlite', 'node:worker_threads'])
      assert.ok(!loaded.includes(slow), slow)
  })
})
