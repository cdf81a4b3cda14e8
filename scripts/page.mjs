/**
 * Builds the web interface from src/page/ into dist/page/.
 */
import { cpSync, readFileSync, rmSync, writeFileSync } from 'node:fs'
import { build } from 'esbuild'
import { licences } from './licences.mjs'
import { wasmModules } from './wasm-modules.mjs'

rmSync('dist/page', { recursive: true, force: true })
/** @type {import('esbuild').BuildOptions} */
const common = {
  outdir: 'dist/page',
  bundle: true,
  minify: true,
  format: 'esm',
  // Keep in sync with docs/reference/web-interface.md. The page needs `light-dark()`, `AbortSignal.any` and
  // `ClipboardItem`.
  target: ['chrome123', 'firefox128', 'safari17.5'],
  jsx: 'automatic',
  jsxImportSource: 'preact',
  legalComments: 'none',
  plugins: [wasmModules],
  metafile: true,
  logLevel: 'warning'
}
const { metafile } = await build({
  ...common,
  entryPoints: { page: 'src/page/main.tsx' },
  // Views that the start page does not need are loaded on demand.
  splitting: true,
  chunkNames: 'parts/[name]-[hash]'
})
await build({ ...common, entryPoints: { reference: 'src/page/reference/main.tsx' } })
const reader = await build({
  ...common,
  entryPoints: { reader: 'src/page/reader/format-worker.ts' },
  splitting: true,
  chunkNames: 'parts/[name]-[hash]'
})
// The content security policy allows no fonts. This one only refines script letters and primes.
const formulaStyles = readFileSync(new URL(import.meta.resolve('temml/dist/Temml-Local.css')), 'utf8')
await build({
  ...common,
  outdir: undefined,
  outfile: 'dist/page/formulas.css',
  stdin: { contents: formulaStyles.replace(/@font-face\s*\{[^}]*\}/, ''), loader: 'css' }
})
// The upload page also has to work on a guest's old phone.
await build({
  ...common,
  entryPoints: { upload: 'src/page/phone/main.ts' },
  format: 'iife',
  target: 'es2018'
})
cpSync('src/page/reference/reference.html', 'dist/page/reference.html')
for (const file of ['index.html', 'icon.svg']) cpSync(`src/page/${file}`, `dist/page/${file}`)
writeFileSync(
  'dist/page/LICENSES.txt',
  licences(Object.keys({ ...metafile.inputs, ...reader.metafile.inputs }))
)
