import { readFileSync } from 'node:fs'
import { join } from 'node:path'

/** An esbuild plugin for imports of WebAssembly modules, which Node supports. It inlines their bytes. */
export const wasmModules = {
  name: 'wasm-modules',
  setup(bundler) {
    // In a package that declares no side effects, esbuild would not initialise a lazily imported module.
    bundler.onResolve({ filter: /^\..*\.wasm$/ }, ({ path, resolveDir }) => ({
      path: join(resolveDir, path),
      sideEffects: true
    }))
    bundler.onLoad({ filter: /\.wasm$/ }, ({ path }) => {
      const file = readFileSync(path)
      const bytes =
        bundler.initialOptions.platform === 'node'
          ? `Buffer.from('${file.toString('base64')}', 'base64')`
          : `Uint8Array.from(atob('${file.toString('base64')}'), char => char.charCodeAt(0))`

      const module = new WebAssembly.Module(file)
      const namesOf = entries => entries.map(({ name }) => name)
      const imports = Object.entries(Object.groupBy(WebAssembly.Module.imports(module), each => each.module))
      const contents = `
        ${imports.map(([source, entries]) => `import { ${namesOf(entries)} } from '${source}'`).join('\n')}
        const imports = { ${imports.map(([source, entries]) => `'${source}': { ${namesOf(entries)} }`)} }
        const { exports } = new WebAssembly.Instance(new WebAssembly.Module(${bytes}), imports)
        export const { ${namesOf(WebAssembly.Module.exports(module))} } = exports`
      return { contents }
    })
  }
}
