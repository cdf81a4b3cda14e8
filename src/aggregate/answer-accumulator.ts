/**
 * Accumulates the answers to one aggregate query: as signed contributions while there are few, and as a
 * subtotal beyond that.
 */

import type { PeerKey } from '../base/ports.ts'
import { tryOrUndefined } from '../base/try-or-undefined.ts'
import {
  answerBytes,
  contributionBytes,
  decodeValueSummaries,
  encodeValueSummaries,
  type FailedLink,
  type SignedContribution,
  type Subtotal,
  type SubtreeAnswer,
  type ValueSummary
} from '../wire/aggregate-message.ts'
import { WireError } from '../wire/errors.ts'
import { MAX_CONTROL_FRAME_BYTES, MAX_SIGNED_CONTRIBUTIONS, MAX_SUBTOTAL_NODES } from '../wire/limits.ts'
import type { NodeSummaries } from './actions.ts'
import { addSummaryLists } from './value-summary.ts'

/** The answer of a neighbour to which the query was forwarded, with its signed contributions decoded. */
export interface ParsedAnswer {
  signed: Signed[]
  subtotal: Subtotal | null
}

interface Signed extends NodeSummaries {
  contribution: SignedContribution
}

/**
 * Maximum signed contributions from other nodes in one answer to an aggregate query. One slot is left for
 * this node's own.
 */
const MAX_OTHERS = MAX_SIGNED_CONTRIBUTIONS - 1

export class AnswerAccumulator {
  readonly #names: number
  readonly #signed: Signed[] = []
  /** The number and total size of the contributions that are retained or being verified. */
  #retained = 0
  #retainedBytes = 0
  /**
   * Whether other nodes' values are now added to one subtotal on arrival, instead of being retained with
   * their signatures.
   */
  #isCollapsed = false
  #subtotal: Subtotal | null = null
  /** The nodes that were counted individually, including this one. */
  readonly counted: Set<PeerKey>

  /** @param names - the number of value names in the aggregate query */
  constructor(self: PeerKey, names: number) {
    this.#names = names
    this.counted = new Set([self])
  }

  /** The number of nodes counted so far, excluding this one. */
  get nodeCount(): number {
    return this.#signed.length + (this.#subtotal?.nodes ?? 0)
  }

  get subtotal(): Subtotal | null {
    return this.#subtotal
  }

  get signedSummaries(): readonly NodeSummaries[] {
    return this.#signed
  }

  /**
   * Decodes and validates an answer from `child`. Returns `bad` if no honest node would send it, or
   * `too-many` if the total would exceed MAX_SUBTOTAL_NODES.
   */
  parse(child: PeerKey, { contributions, subtotal }: SubtreeAnswer): ParsedAnswer | 'bad' | 'too-many' {
    // An answer must count the node that sent it.
    if (subtotal === null && !contributions.some(({ peer }) => peer === child)) return 'bad'
    if (subtotal !== null && subtotal.figures.length !== this.#names) return 'bad'
    const signed: Signed[] = []
    for (const contribution of contributions) {
      const figures = statementOf(contribution)
      if (figures?.length !== this.#names) return 'bad'
      signed.push({ peer: contribution.peer, figures, contribution })
    }
    const beingChecked = Math.max(0, this.#retained - this.#signed.length)
    const nodes = 1 + this.nodeCount + beingChecked + signed.length + (subtotal?.nodes ?? 0)
    if (nodes > MAX_SUBTOTAL_NODES) return 'too-many'
    return { signed, subtotal }
  }

  /**
   * Reserves space for an answer's contributions, and returns whether their signatures are worth verifying.
   * If they do not fit, all contributions are collapsed into the subtotal.
   */
  reserveSpaceFor({ signed }: ParsedAnswer): boolean {
    const bytes = signed.reduce((sum, { contribution }) => sum + contributionBytes(contribution), 0)
    const fits =
      this.#retained + signed.length <= MAX_OTHERS && this.#retainedBytes + bytes <= MAX_CONTROL_FRAME_BYTES
    if (this.#isCollapsed || !fits) {
      this.#collapseIntoSubtotal()
      return false
    }
    this.#retained += signed.length
    this.#retainedBytes += bytes
    return true
  }

  /**
   * Adds a neighbour's answer, skipping nodes that were already counted. Returns the number of skipped
   * duplicates.
   */
  merge({ signed, subtotal }: ParsedAnswer): number {
    const fresh = signed.filter(({ peer }) => !this.counted.has(peer))
    for (const one of fresh) {
      this.counted.add(one.peer)
      if (this.#isCollapsed) this.#add({ nodes: 1, figures: one.figures })
      else this.#signed.push(one)
    }
    if (subtotal !== null) this.#add(subtotal)
    return signed.length - fresh.length
  }

  /**
   * Builds the answer for the neighbour that sent the query: the signed contributions including `own` if they
   * are still retained and fit in a frame, otherwise only a subtotal.
   */
  buildAnswer(
    own: { peer: PeerKey; figures: ValueSummary[]; sign: (statement: Uint8Array) => Uint8Array },
    failed: FailedLink[]
  ): Pick<SubtreeAnswer, 'contributions' | 'subtotal'> {
    if (!this.#isCollapsed) {
      const statement = encodeValueSummaries(own.figures)
      const availableBytes = MAX_CONTROL_FRAME_BYTES - answerBytes({ subtotal: this.#subtotal, failed })
      const contributions = this.#signed.map(({ contribution }) => contribution)
      const ours = { peer: own.peer, statement, signature: own.sign(statement) }
      contributions.push(ours)
      if (contributions.reduce((sum, one) => sum + contributionBytes(one), 0) <= availableBytes) {
        return { contributions, subtotal: this.#subtotal }
      }
    }
    this.#collapseIntoSubtotal()
    this.#add({ nodes: 1, figures: own.figures })
    return { contributions: [], subtotal: this.#subtotal }
  }

  #collapseIntoSubtotal(): void {
    this.#isCollapsed = true
    this.#retained = 0
    for (const { figures } of this.#signed.splice(0)) this.#add({ nodes: 1, figures })
  }

  #add(part: Subtotal): void {
    const { nodes, figures } = this.#subtotal ?? { nodes: 0, figures: undefined }
    this.#subtotal = {
      nodes: nodes + part.nodes,
      figures: figures === undefined ? part.figures : addSummaryLists(figures, part.figures)
    }
  }
}

function statementOf({ statement }: SignedContribution): ValueSummary[] | undefined {
  return tryOrUndefined(WireError, () => decodeValueSummaries(statement))
}
