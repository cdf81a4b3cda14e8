/**
 * Frees the buffers into which Node decrypts TLS records, as soon as their bytes are copied. Otherwise every
 * 40 MB of them trigger a full garbage collection, which takes 40 % of the CPU time of a fast download
 * (decision 19).
 *
 * Node fills one buffer with several records, even from different sockets. So a buffer is freed only when
 * Node has moved on to the next one and a single reader has copied every byte of it, which proves that no
 * other reader has a view of it.
 */

const filled = new WeakSet<ArrayBufferLike>()
let filling: ArrayBufferLike | undefined

/**
 * Must be called for each record that a TLS socket emits. Untracked buffers are never freed, because their
 * owner may still use them.
 */
export function trackTlsRecord({ buffer }: Uint8Array): void {
  if (filling !== undefined && filling !== buffer) filled.add(filling)
  filling = buffer
}

/** Returns a function that appends received chunks to `target`. A chunk must not be used afterwards. */
export function chunkAppender(target: Uint8Array): (chunk: Uint8Array) => void {
  let offset = 0
  let source: ArrayBufferLike | undefined
  let uncopied = 0
  return chunk => {
    target.set(chunk, offset)
    offset += chunk.length
    if (chunk.buffer !== source) {
      source = chunk.buffer
      uncopied = source.byteLength
    }
    uncopied -= chunk.length
    if (uncopied === 0 && filled.has(source)) freeBuffer(source as ArrayBuffer)
  }
}

export function freeBuffer(buffer: ArrayBuffer): void {
  try {
    buffer.transfer(0)
  } catch {
    // Node has marked the buffer as untransferable, so V8 frees it later.
  }
}
