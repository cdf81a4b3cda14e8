/**
 * The bytes of a file over HTTP: whole or in part, while it may still be on its way here.
 *
 * What is sent was made by strangers, and comes from the origin of the API. So only what a browser cannot run is shown
 * by it; all else is a download without a type, and nothing of it may load or run anything.
 */
import { Readable } from 'node:stream'
import type { FastifyReply, FastifyRequest } from 'fastify'
import type { Content } from '../../node/api/api.ts'
import type { ThumbnailResult } from '../../node/api/listing-shapes.ts'
import { type ByteRange, parseRange } from './byte-range.ts'

/** Shown where they are; SVG can hold scripts, and a PDF is shown only on request. */
const SHOWN = /^(video\/|audio\/|image\/(?!svg)|text\/plain$)/

/** A browser that shows a film by itself makes a page with a player for it, which has to load the film. */
const PLAYED = /^(video|audio)\//
const NOTHING = "sandbox; default-src 'none'"
const ITSELF = "sandbox allow-same-origin; default-src 'none'; media-src 'self'"
const PDF = 'application/pdf'
/** Viewers accept other bytes before the header, up to this offset. */
const PDF_HEADER_BYTES = 1_024

/**
 * Answers a GET or HEAD. The caller closes the content when the answer has ended.
 *
 * @param showsPdf - a file that begins like a PDF goes to the browser's own viewer, whatever its name
 * @throws what stands in the way of the first bytes; what comes later breaks the answer off
 */
export async function sendContent(
  request: FastifyRequest,
  reply: FastifyReply,
  content: Content,
  showsPdf = false
): Promise<FastifyReply> {
  const { cid, size } = content
  const shownAs =
    showsPdf && (await isPdf(content)) ? PDF : SHOWN.test(content.mime) ? content.mime : undefined
  const etag = `"${cid}"`
  const isKnown = matches(request.headers['if-none-match'], etag)
  const range = isRangeMeant(request, etag) ? parseRange(request.headers.range, size) : undefined
  if (isKnown || range === 'unsatisfiable' || request.method === 'HEAD') {
    setHeaders(reply, content.name, shownAs, etag)
    if (isKnown) return reply.code(304).send()
    if (range === 'unsatisfiable') return reply.code(416).header('content-range', `bytes */${size}`).send()
    return reply.code(200).header('content-length', size).send()
  }
  const { start, end } = range ?? { start: 0, end: size }
  const body = await begunBytes(content, { start, end })
  setHeaders(reply, content.name, shownAs, etag)
  if (range !== undefined) reply.code(206).header('content-range', `bytes ${start}-${end - 1}/${size}`)
  return reply.header('content-length', end - start).send(Readable.from(body, { objectMode: false }))
}

/** Without a picture the status is 204, and the headers say why, and what kind of folder it is. */
export function sendThumbnail(
  reply: FastifyReply,
  { jpeg, kind, isUnsupported }: ThumbnailResult
): FastifyReply {
  reply
    .header('cache-control', 'no-store')
    .header('content-security-policy', NOTHING)
    .header('cross-origin-resource-policy', 'same-origin')
  if (kind !== undefined) reply.header('p2pnode-folder-kind', kind)
  if (jpeg !== undefined) return reply.type('image/jpeg').send(Buffer.from(jpeg))
  return reply
    .code(204)
    .header('p2pnode-thumbnail', isUnsupported ? 'unsupported' : 'none')
    .send()
}

async function isPdf(content: Content): Promise<boolean> {
  const start = Buffer.concat(await Array.fromAsync(content.read({ end: PDF_HEADER_BYTES })))
  return /^[^<]*%PDF-\d/.test(start.toString('latin1'))
}

/** @param mime - undefined for a download */
function setHeaders(reply: FastifyReply, name: string, mime: string | undefined, etag: string): void {
  const type = mime === 'text/plain' ? 'text/plain; charset=utf-8' : mime
  reply
    .header('content-type', type ?? 'application/octet-stream')
    .header('content-disposition', `${mime ? 'inline' : 'attachment'}; ${fileName(name)}`)
    .header('content-security-policy', PLAYED.test(mime ?? '') ? ITSELF : NOTHING)
    .header('cross-origin-resource-policy', 'same-origin')
    .header('accept-ranges', 'bytes')
    .header('cache-control', 'private, no-cache')
    .header('etag', etag)
}

/** The bytes, the first of which are there. */
async function begunBytes(content: Content, range: ByteRange): Promise<AsyncGenerator<Uint8Array>> {
  const chunks = content.read(range)[Symbol.asyncIterator]()
  return bytesFrom(await chunks.next(), chunks)
}

async function* bytesFrom(
  first: IteratorResult<Uint8Array>,
  chunks: AsyncIterator<Uint8Array>
): AsyncGenerator<Uint8Array> {
  for (let step = first; step.done !== true; step = await chunks.next()) yield step.value
}

/** A part is only wanted of what the asker has the rest of: If-Range names that. */
function isRangeMeant({ headers, method }: FastifyRequest, etag: string): boolean {
  const condition = headers['if-range']
  return method === 'GET' && (condition === undefined || condition === etag)
}

function matches(header: string | undefined, etag: string): boolean {
  const tags = (header ?? '').split(',').map(tag => tag.trim().replace(/^W\//, ''))
  return tags.includes('*') || tags.includes(etag)
}

/** RFC 6266: a plain name for old clients, and the right one. */
function fileName(name: string): string {
  const plain = name.replace(/[^\x20-\x7e]|["\\%]/g, '_')
  const exact = encodeURIComponent(name.toWellFormed()).replace(
    /['()*]/g,
    c => `%${c.charCodeAt(0).toString(16)}`
  )
  return `filename="${plain}"; filename*=UTF-8''${exact}`
}
