/**
 * Decides when one source is enough. If this node's processor or disk is the limit, further sources add no speed: they only
 * cost memory here, and CPU time and upload slots there.
 *
 *   all sources, measured ──blocks wait to be written──▶ the fastest alone ──it falls behind that pace, or time is up──▶ all again
 */
import type { PeerKey } from '../base/ports.ts'
import type { Source } from './source.ts'

/** Blocks over which the pace of all sources is measured at first. */
const SAMPLE_BLOCKS = 32
/** The sample grows by this factor after each source that could not keep the pace. */
const BACKOFF = 4
/** How far a source may fall behind at first, ms: what a wrong guess costs. */
const FIRST_CREDIT_MS = 50
/** How much lead it can save up for a pause of the disk, ms. */
const MAX_CREDIT_MS = 500
/** All sources are measured again after this time, ms: together they may be faster by now. */
const SOLO_MS = 5_000

type Phase =
  | { step: 'all'; since: number; heldThen: number; blocks: number; hadBacklog: boolean }
  | { step: 'solo'; peer: PeerKey; msPerBlock: number; dueAt: number; endsAt: number }

export class SoloSource {
  #phase: Phase | undefined
  #sampleBlocks = SAMPLE_BLOCKS

  /** The only source to ask now, or undefined for all. */
  peer(now: number): PeerKey | undefined {
    const phase = this.#phase
    if (phase?.step !== 'solo') return undefined
    if (now <= Math.min(phase.dueAt, phase.endsAt)) return phase.peer
    this.#sampleBlocks = phase.dueAt < phase.endsAt ? BACKOFF * this.#sampleBlocks : SAMPLE_BLOCKS
    this.#phase = undefined
    return undefined
  }

  /**
   * A block was verified and written.
   *
   * @param held - received blocks that still wait for that
   */
  onBlock(held: number, sources: ReadonlyMap<PeerKey, Source>, now: number): void {
    const phase = this.#phase
    if (phase === undefined) {
      this.#phase = { step: 'all', since: now, heldThen: held, blocks: 0, hadBacklog: false }
    } else if (phase.step === 'solo') {
      phase.dueAt = Math.min(phase.dueAt + phase.msPerBlock, now + MAX_CREDIT_MS)
    } else {
      // One block per source is no backlog: they may have arrived together.
      phase.hadBacklog ||= held >= sources.size
      // Working off a backlog goes faster than blocks can come.
      const blocks = ++phase.blocks - Math.max(0, phase.heldThen - held)
      if (blocks < this.#sampleBlocks) return
      this.#phase = phase.hadBacklog ? soloOf(sources, (now - phase.since) / blocks, now) : undefined
    }
  }
}

/** The turn of the fastest source that has the whole file, if there is one. */
function soloOf(sources: ReadonlyMap<PeerKey, Source>, msPerBlock: number, now: number): Phase | undefined {
  const complete = [...sources.values()].filter(({ have }) => have === 'all')
  const [fastest] = complete.sort((a, b) => b.meter.rate(now) - a.meter.rate(now))
  const dueAt = now + msPerBlock + FIRST_CREDIT_MS
  return fastest && { step: 'solo', peer: fastest.peer, msPerBlock, dueAt, endsAt: now + SOLO_MS }
}
