/**
 * Summarises which parts of a file have been downloaded, at a resolution that can be displayed.
 */
const SECTIONS = 60
/**
 * The approximate number of blocks sampled per section of the progress map, because a large file has a
 * million blocks.
 */
const SAMPLES_PER_SECTION = 64

/**
 * Returns one digit per section of the file, in order: `2` if complete, `1` if partial, `0` if missing.
 * Returns undefined if the length of `flags` does not match `blocks`.
 */
export function progressMapOf(flags: Uint8Array, blocks: number): string | undefined {
  if (flags.length !== Math.ceil(blocks / 8)) return undefined

  const has = (block: number): number => ((flags[block >> 3] as number) >> (block & 7)) & 1
  return Array.from({ length: SECTIONS }, (_, i) => {
    const start = Math.floor((i * blocks) / SECTIONS)
    const end = Math.max(start + 1, Math.floor(((i + 1) * blocks) / SECTIONS))
    const step = Math.max(1, Math.floor((end - start) / SAMPLES_PER_SECTION))

    let [sampled, present] = [0, 0]
    for (let block = start; block < end; block += step, sampled++) present += has(block)

    if (present === sampled) return '2'
    return present > 0 ? '1' : '0'
  }).join('')
}
