/**
 * The faults to inject into one transfer, generated from a seed.
 */
import { seededRandom } from '../../src/base/random.ts'

const KIB = 1024
const MIB = 1024 * KIB

export type SourceKind =
  | 'honest'
  | 'slow'
  | 'corrupt'
  | 'silent'
  | 'boaster'
  | 'short'
  | 'forger'
  | 'partial'
  | 'dies'
  | 'flaky'
  | 'changed'
  | 'truncated'
  | 'killed'
export type DiskFault = 'none' | 'full-before' | 'full' | 'read-only'

export interface TorturePlan {
  seed: number
  /** The file size, in bytes. */
  size: number
  sources: SourceKind[]
  disk: DiskFault
  /** The fractions of the file after which the downloader is killed with SIGKILL. */
  kills: number[]
  /** A period without connections: its start, in ms after the transfer starts, and its duration in ms. */
  partition: { at: number; ms: number } | undefined
}

const SIZES = [0, 300 * KIB, MIB, MIB + 1, 3 * MIB + 7, 5 * MIB, 6 * MIB, 7 * MIB + 1]
/** All source kinds except `killed`, which needs a child process. */
const KINDS: readonly SourceKind[] = [
  'honest',
  'slow',
  'corrupt',
  'silent',
  'boaster',
  'short',
  'forger',
  'partial',
  'dies',
  'flaky',
  'changed',
  'truncated'
]
const DISK_FAULTS: DiskFault[] = ['full-before', 'full', 'read-only']

export const KINDS_WITH_PROCESSES: readonly SourceKind[] = [...KINDS, 'killed', 'killed']

export function planOf(seed: number, kinds = KINDS): TorturePlan {
  const random = seededRandom(seed)
  const pick = <T>(from: readonly T[]): T => from[Math.floor(random.next() * from.length)] as T
  const chance = (probability: number): boolean => random.next() < probability
  const size = pick(SIZES)
  // The first source's kind cycles with the seed, so that `kinds.length` consecutive seeds cover every kind.
  const firstKind = kinds[seed % kinds.length] as SourceKind
  const sources = [firstKind, ...Array.from({ length: Math.floor(random.next() * 3) }, () => pick(kinds))]
  const disk = chance(0.25) ? pick(DISK_FAULTS) : 'none'
  const kills = size > MIB && disk === 'none' && chance(0.3) ? [random.next() * 0.9] : []
  const partition = chance(0.3) ? { at: random.next() * 300, ms: 100 + random.next() * 500 } : undefined
  return { seed, size, sources, disk, kills, partition }
}
