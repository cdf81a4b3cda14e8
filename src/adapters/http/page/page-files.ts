/**
 * Serves the web interface. Its files contain no node data and no secrets, so they require no authentication.
 */
import { readFile } from 'node:fs/promises'
import nodeModule from 'node:module'
import { dirname, join } from 'node:path'
import { gzipSync } from 'node:zlib'
import { HttpError } from '../errors.ts'
import type { Api } from '../operations.ts'

/** The output of `scripts/page.mjs`: URL path, file name and content type. */
const FILES = [
  ['/', 'index.html', 'text/html; charset=utf-8'],
  ['/page.js', 'page.js', 'text/javascript; charset=utf-8'],
  ['/parts/:part', 'parts', 'text/javascript; charset=utf-8'],
  ['/reader.js', 'reader.js', 'text/javascript; charset=utf-8'],
  ['/page.css', 'page.css', 'text/css; charset=utf-8'],
  ['/formulas.css', 'formulas.css', 'text/css; charset=utf-8'],
  ['/api', 'reference.html', 'text/html; charset=utf-8'],
  ['/reference.js', 'reference.js', 'text/javascript; charset=utf-8'],
  ['/reference.css', 'reference.css', 'text/css; charset=utf-8'],
  ['/icon.svg', 'icon.svg', 'image/svg+xml']
] as const

/** Matches the file name of a code-split chunk in `parts/`. */
const PART = /^[a-z_-]{1,32}-[A-Z\d]{8}\.js$/

export const WEB_UI_PATHS: readonly string[] = FILES.map(([path]) => path)

const POLICY = [
  "default-src 'none'",
  // The detector of text encodings is WebAssembly.
  "script-src 'self' 'wasm-unsafe-eval'",
  "style-src 'self'",
  "img-src 'self' blob:",
  "media-src 'self' blob:",
  "connect-src 'self'",
  "base-uri 'none'",
  "form-action 'none'",
  "frame-ancestors 'none'"
].join('; ')

export function addWebUiRoutes(app: Api): void {
  for (const [path, file, type] of FILES) {
    app.get(path, { schema: { hide: true } as object }, async (request, reply) => {
      const { part } = request.params as { part?: string }
      if (part !== undefined && !PART.test(part))
        throw new HttpError('not-found', 'no such file in the web interface')
      const body = await readWebUiFile(join(file, part ?? ''))
      const acceptsGzip = /\bgzip\b/.test(String(request.headers['accept-encoding']))
      if (acceptsGzip) reply.header('content-encoding', 'gzip')
      return reply
        .header('vary', 'accept-encoding')
        .header('content-type', type)
        .header('content-security-policy', POLICY)
        .header('referrer-policy', 'no-referrer')
        .header('cross-origin-opener-policy', 'same-origin')
        .header('cross-origin-resource-policy', 'same-origin')
        .header('cache-control', 'no-cache')
        .send(acceptsGzip ? gzipSync(body) : body)
    })
  }
}

export function readWebUiFile(path: string): Promise<Buffer> {
  const folder = join(dirname(nodeModule.findPackageJSON(import.meta.url) as string), 'dist', 'page')
  return readFile(join(folder, path)).catch(cause => {
    throw new HttpError('not-found', 'the web interface has not been built: run `npm run build:page`', {
      cause
    })
  })
}
