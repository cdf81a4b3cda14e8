/**
 * Frees the buffers into which Node decrypts, as soon as their bytes are copied. Left to V8, every 40 MB of them cause a full
 * garbage collection, which takes 40 % of the CPU time of a fast download (decision 19).
 *
 * Node fills one buffer with several records, also of different sockets. So a buffer is freed only when Node has gone on to the
 * next one, and one reader has copied every byte of it: then nobody else has a view of it.
 */

const filled = new WeakSet<ArrayBufferLike>()
let filling: ArrayBufferLike | undefined

/** Call it for each record that a TLS socket emits. Memory from elsewhere is never freed: its sender may still use it. */
export function trackTlsRecord({ buffer }: Uint8Array): void {
  if (filling !== undefined && filling !== buffer) filled.add(filling)
  filling = buffer
}

/** Copies received pieces one after the other into `target`. A piece must not be used afterwards. */
export function moveInto(target: Uint8Array): (piece: Uint8Array) => void {
  let offset = 0
  let source: ArrayBufferLike | undefined
  let uncopied = 0
  return piece => {
    target.set(piece, offset)
    offset += piece.length
    if (piece.buffer !== source) {
      source = piece.buffer
      uncopied = source.byteLength
    }
    uncopied -= piece.length
    if (uncopied === 0 && filled.has(source)) free(source as ArrayBuffer)
  }
}

export function free(buffer: ArrayBuffer): void {
  try {
    buffer.transfer(0)
  } catch {
    // Node has marked it as untransferable, so V8 frees it later.
  }
}
