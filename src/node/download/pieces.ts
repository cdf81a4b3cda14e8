/**
 * Summarises which parts of a file have been downloaded, at a resolution that can be displayed.
 */
const PIECES = 60
/** The approximate number of blocks sampled per piece, because a large file has a million blocks. */
const SAMPLES_PER_PIECE = 64

/**
 * Returns one digit per piece, in file order: `2` if complete, `1` if partial, `0` if missing. Returns undefined if the length of
 * `flags` does not match `blocks`.
 */
export function piecesOf(flags: Uint8Array, blocks: number): string | undefined {
  if (flags.length !== Math.ceil(blocks / 8)) return undefined
  const has = (block: number): number => ((flags[block >> 3] as number) >> (block & 7)) & 1
  return Array.from({ length: PIECES }, (_, i) => {
    const start = Math.floor((i * blocks) / PIECES)
    const end = Math.max(start + 1, Math.floor(((i + 1) * blocks) / PIECES))
    const step = Math.max(1, Math.floor((end - start) / SAMPLES_PER_PIECE))
    let [sampled, present] = [0, 0]
    for (let block = start; block < end; block += step, sampled++) present += has(block)
    return present === sampled ? '2' : present > 0 ? '1' : '0'
  }).join('')
}
