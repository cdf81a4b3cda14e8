/**
 * Makes dist/ of src/: the library as modules with types, the program in few files, of which a command loads what it needs, and
 * the page.
 */
import { execFileSync } from 'node:child_process'
import { cpSync, globSync, readFileSync, rmSync, writeFileSync } from 'node:fs'
import { build } from 'esbuild'
import { licences } from './licences.mjs'

rmSync('dist', { recursive: true, force: true })
execFileSync(process.execPath, ['node_modules/typescript/bin/tsc', '-p', 'tsconfig.build.json'], {
  stdio: 'inherit'
})
cpSync('src/wire/generated', 'dist/wire/generated', { recursive: true })

const options = {
  outdir: 'dist/program',
  // Workers lie beside what starts them, as in src/.
  entryNames: '[name]',
  bundle: true,
  format: 'esm',
  platform: 'node',
  target: 'node24',
  conditions: ['p2pnode-source'],
  // They have binaries, which they look for beside themselves.
  external: ['classic-level', 'node-datachannel', 'wasm-vips'],
  // For what was written for `require`.
  banner: {
    js: "import { createRequire as requireIn } from 'node:module'; const require = requireIn(import.meta.url);"
  },
  // A node keeps the text of its code in memory. Names stay, for stack traces.
  minifyWhitespace: true,
  lineLimit: 160,
  legalComments: 'none',
  metafile: true,
  logLevel: 'warning'
}
const bundles = await Promise.all([
  build({ ...options, entryPoints: ['src/cli/main.ts'], splitting: true }),
  // A thread that loads one file starts in about a quarter less time.
  build({ ...options, entryPoints: globSync('src/**/*-worker.ts') })
])
const inputs = new Set(bundles.flatMap(({ metafile }) => Object.keys(metafile.inputs)))
writeFileSync('dist/program/LICENSES.txt', licences([...inputs]))

const { buildProgram } = await import('../dist/cli/program.js')
const { commandTreeOf } = await import('../dist/cli/reference/command-tree.js')
const { manualPage } = await import('../dist/cli/reference/manual.js')
const { version } = JSON.parse(readFileSync('package.json', 'utf8'))
const program = buildProgram({ stdout: {} }, () => () => undefined)
writeFileSync(
  'dist/p2pnode.1',
  manualPage(commandTreeOf(program), version, new Date().toISOString().slice(0, 10))
)

await import('./page.mjs')
