import assert from 'node:assert/strict'
import { readFileSync } from 'node:fs'
import { stripTypeScriptTypes } from 'node:module'
import { dirname, isAbsolute, resolve } from 'node:path'
import { init, parse } from 'es-module-lexer/minimal'

/** Returns the modules loaded before a command starts: everything that is not behind a dynamic `import()`. */
function staticImports(path: string, known = new Set<string>()): Set<string> {
  if (known.has(path)) return known
  known.add(path)
  for (const { n: specifier, d: isDynamic } of parse(stripTypeScriptTypes(readFileSync(path, 'utf8')))[0]) {
    if (specifier === undefined || isDynamic > -1) continue
    if (specifier.startsWith('.')) staticImports(resolve(dirname(path), specifier), known)
    else known.add(specifier)
  }
  return known
}

describe('CLI startup', () => {
  it('statically imports only commander and none of the slow Node.js built-ins', async () => {
    await init
    const loaded = [...staticImports(resolve(import.meta.dirname, '../../../src/cli/main.ts'))]
    const packages = loaded.filter(name => !isAbsolute(name) && !name.startsWith('node:'))
    assert.deepEqual(packages, ['commander'])
    for (const slow of ['node:http', 'node:https', 'node:crypto', 'node:sqlite', 'node:worker_threads'])
      assert.ok(!loaded.includes(slow), slow)
  })
})
