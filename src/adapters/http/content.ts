/**
 * Serves a file's bytes over HTTP, whole or in part, even while the file is still downloading.
 *
 * The content comes from untrusted peers, but is served from the API's origin. So only types that a browser
 * cannot execute are shown inline; everything else is an untyped download. No content may load or run
 * anything.
 */
import { Readable } from 'node:stream'
import type { FastifyReply, FastifyRequest } from 'fastify'
import type { Content } from '../../node/api/api.ts'
import type { ThumbnailResult } from '../../node/api/listing-shapes.ts'
import type { TextPreview } from '../../node/api/text-preview.ts'
import { type ByteRange, parseRange } from './byte-range.ts'

/**
 * Media types that are shown inline. SVG is excluded because it can contain scripts, and a PDF is shown only
 * on request.
 */
const INLINE_TYPES = /^(video\/|audio\/|image\/(?!svg)|text\/plain$)/

/** Media types for which a browser generates a player page, which must be allowed to load the media. */
const PLAYER_TYPES = /^(video|audio)\//
const CSP_DENY_ALL = "sandbox; default-src 'none'"
const CSP_OWN_MEDIA = "sandbox allow-same-origin; default-src 'none'; media-src 'self'"
/** WebKit's viewer does not run in a sandbox, and needs inline styles. */
const CSP_PDF = "default-src 'none'; style-src 'unsafe-inline'"
/** The headers of a thumbnail or a text that is derived from a file. */
const DERIVED_HEADERS = {
  'cache-control': 'no-store',
  'content-security-policy': CSP_DENY_ALL,
  'cross-origin-resource-policy': 'same-origin'
}
const PDF = 'application/pdf'
/** The offset up to which PDF viewers search for the `%PDF` header, which other bytes may precede. */
const PDF_HEADER_BYTES = 1_024

/**
 * Responds to a GET or HEAD request. The caller closes the content when the response has ended.
 *
 * @param showsPdf - a file that starts like a PDF is shown in the browser's own viewer, whatever its name
 * @throws errors that occur before the first bytes; a later error aborts the response
 */
export async function sendContent(
  request: FastifyRequest,
  reply: FastifyReply,
  content: Content,
  showsPdf = false
): Promise<FastifyReply> {
  const { cid, size } = content
  const shownAs =
    showsPdf && (await isPdf(content)) ? PDF : INLINE_TYPES.test(content.mime) ? content.mime : undefined
  const etag = `"${cid}"`
  const isNotModified = matches(request.headers['if-none-match'], etag)
  const range = isRangeApplicable(request, etag) ? parseRange(request.headers.range, size) : undefined
  if (isNotModified || range === 'unsatisfiable' || request.method === 'HEAD') {
    setHeaders(reply, content.name, shownAs, etag)
    if (isNotModified) return reply.code(304).send()
    if (range === 'unsatisfiable') return reply.code(416).header('content-range', `bytes */${size}`).send()
    return reply.code(200).header('content-length', size).send()
  }
  const { start, end } = range ?? { start: 0, end: size }
  const body = await prefetchedBytes(content, { start, end })
  setHeaders(reply, content.name, shownAs, etag)
  if (range !== undefined) reply.code(206).header('content-range', `bytes ${start}-${end - 1}/${size}`)
  return reply.header('content-length', end - start).send(Readable.from(body, { objectMode: false }))
}

/**
 * Sends a thumbnail. If there is none, the status is 204, and a header gives the reason. Another header gives
 * the folder kind, if the thumbnail is of a folder.
 */
export function sendThumbnail(
  reply: FastifyReply,
  { jpeg, kind, isUnsupported }: ThumbnailResult
): FastifyReply {
  reply.headers(DERIVED_HEADERS)
  if (kind !== undefined) reply.header('p2pnode-folder-kind', kind)
  if (jpeg !== undefined) return reply.type('image/jpeg').send(Buffer.from(jpeg))
  return reply
    .code(204)
    .header('p2pnode-thumbnail', isUnsupported ? 'unsupported' : 'none')
    .send()
}

export function sendTextPreview(reply: FastifyReply, preview: TextPreview): FastifyReply {
  return reply.headers(DERIVED_HEADERS).send(preview)
}

async function isPdf(content: Content): Promise<boolean> {
  const start = Buffer.concat(await Array.fromAsync(content.read({ end: PDF_HEADER_BYTES })))
  return /^[^<]*%PDF-\d/.test(start.toString('latin1'))
}

/** @param mime - the media type to show inline; undefined to send the file as an attachment */
function setHeaders(reply: FastifyReply, name: string, mime: string | undefined, etag: string): void {
  const type = mime === 'text/plain' ? 'text/plain; charset=utf-8' : mime
  reply
    .header('content-type', type ?? 'application/octet-stream')
    .header('content-disposition', `${mime ? 'inline' : 'attachment'}; ${fileName(name)}`)
    .header('content-security-policy', policyFor(mime))
    .header('cross-origin-resource-policy', 'same-origin')
    .header('accept-ranges', 'bytes')
    .header('cache-control', 'private, no-cache')
    .header('etag', etag)
}

function policyFor(mime = ''): string {
  if (mime === PDF) return CSP_PDF
  return PLAYER_TYPES.test(mime) ? CSP_OWN_MEDIA : CSP_DENY_ALL
}

/** Waits for the first chunk, then returns all bytes of the range. */
async function prefetchedBytes(content: Content, range: ByteRange): Promise<AsyncGenerator<Uint8Array>> {
  const chunks = content.read(range)[Symbol.asyncIterator]()
  return bytesFrom(await chunks.next(), chunks)
}

async function* bytesFrom(
  first: IteratorResult<Uint8Array>,
  chunks: AsyncIterator<Uint8Array>
): AsyncGenerator<Uint8Array> {
  for (let step = first; step.done !== true; step = await chunks.next()) yield step.value
}

/** Whether the Range header applies: only to GET, and only if If-Range is absent or matches the ETag. */
function isRangeApplicable({ headers, method }: FastifyRequest, etag: string): boolean {
  const condition = headers['if-range']
  return method === 'GET' && (condition === undefined || condition === etag)
}

function matches(header: string | undefined, etag: string): boolean {
  const tags = (header ?? '').split(',').map(tag => tag.trim().replace(/^W\//, ''))
  return tags.includes('*') || tags.includes(etag)
}

/** Formats the file name parameters of RFC 6266: an ASCII fallback for old clients, and the exact name. */
function fileName(name: string): string {
  const plain = name.replace(/[^\x20-\x7e]|["\\%]/g, '_')
  const exact = encodeURIComponent(name.toWellFormed()).replace(
    /['()*]/g,
    c => `%${c.charCodeAt(0).toString(16)}`
  )
  return `filename="${plain}"; filename*=UTF-8''${exact}`
}
