/**
 * Stateless random numbers: the same seed and arguments give the same value, regardless of call order.
 *
 * The latency of a link or the age of a node therefore does not have to be stored.
 */

/** Hashes three integers to 32 bits, using the mixing steps of MurmurHash3. */
export function hash32(seed: number, a: number, b: number): number {
  let h = Math.imul(seed ^ 0x9e3779b9, 0x85ebca6b)
  h = mix(h, a)
  h = mix(h, b)
  h ^= h >>> 16
  h = Math.imul(h, 0x85ebca6b)
  h ^= h >>> 13
  h = Math.imul(h, 0xc2b2ae35)
  return (h ^ (h >>> 16)) >>> 0
}

function mix(h: number, value: number): number {
  let k = Math.imul(value | 0, 0xcc9e2d51)
  k = (k << 15) | (k >>> 17)
  let mixed = h ^ Math.imul(k, 0x1b873593)
  mixed = (mixed << 13) | (mixed >>> 19)
  return (Math.imul(mixed, 5) + 0xe6546b64) | 0
}

/** Returns a uniformly distributed number in the open interval (0, 1). */
export function uniform(seed: number, a: number, b: number): number {
  return (hash32(seed, a, b) + 0.5) / 4_294_967_296
}

/** Returns a sample of the standard normal distribution (Box-Muller transform). */
export function normal(seed: number, a: number, b: number): number {
  return boxMuller(uniform(seed, a, b), uniform(seed ^ 0x5bd1e995, b, a))
}

/** Applies the Box-Muller transform. @param u, v - uniformly distributed between 0 and 1 */
export function boxMuller(u: number, v: number): number {
  return Math.sqrt(-2 * Math.log(u)) * Math.cos(2 * Math.PI * v)
}
