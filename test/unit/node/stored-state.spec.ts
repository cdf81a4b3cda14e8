import assert from 'node:assert/strict'
import { readdirSync, readFileSync } from 'node:fs'
import { join } from 'node:path'
import { STATE_FILES } from '../../../src/node/stored-state.ts'

const ROOT = join(import.meta.dirname, '../../..')

describe('the table of stored state', () => {
  it('lists the same files and durability as docs/reference/data-folder.md', () => {
    const [, page = ''] = readFileSync(join(ROOT, 'docs/reference/data-folder.md'), 'utf8').split(
      '\n## Files\n'
    )
    const documented = new Map<string, boolean>()
    // If a folder has several rows, the first row is used.
    for (const [, name = '', durable] of page.matchAll(/^\| `([\w.-]+)[^|]*\|[^|]*\| ([^|]*) \|/gm))
      if (!documented.has(name)) documented.set(name, durable !== 'no')
    const declared = Object.entries(STATE_FILES).map(([name, { durable }]) => [name, durable])
    assert.deepEqual(Object.fromEntries(documented), Object.fromEntries(declared))
  })

  it('is the only place in src that builds paths inside the data folder', () => {
    const sources = readdirSync(join(ROOT, 'src'), { recursive: true, encoding: 'utf8' }).filter(
      path => path.endsWith('.ts') && !/^(testnet|migrations)/.test(path)
    )
    const joined =
      /\b(?:join|resolve)\([\w.#? ]*\b(?:data|dataFolder|mainData|folder\.path|data\.path), ['`A-Z]/
    assert.deepEqual(
      sources.filter(path => joined.test(readFileSync(join(ROOT, 'src', path), 'utf8'))),
      []
    )
  })
})
