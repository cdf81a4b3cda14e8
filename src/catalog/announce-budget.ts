/**
 * What this node forwards on the announcement topic: a constant rate for the whole channel, however many talk.
 *
 * Everything valid is learned; only what the budget allows goes on. So a small network hears everything, and in a
 * large one an announcement reaches a neighbourhood whose size settles by itself.
 */

import { SharedBudget } from '../base/shared-budget.ts'

/** Bytes per second that are forwarded. Each leaves about six times, so 1 KiB/s costs 6 KiB/s at the very most. */
export const FORWARD_BYTES_PER_SECOND = 1_024
/** Bytes forwarded at once after silence: 4 announcements of the largest kind, or about 700 of one new file each. */
export const FORWARD_BURST_BYTES = 256 * 1_024

export class AnnounceBudget extends SharedBudget {
  constructor(now: number) {
    super({ perSecond: FORWARD_BYTES_PER_SECOND, burst: FORWARD_BURST_BYTES }, now)
  }
}
