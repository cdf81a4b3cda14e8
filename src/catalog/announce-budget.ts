/**
 * Limits what this node forwards on the announcement topic to a constant total rate, regardless of the number
 * of publishers.
 *
 * Every valid announcement is processed, but only those within the budget are forwarded. So in a small
 * network an announcement reaches every node, and in a large one it reaches only nearby nodes: the more
 * announcements there are, the fewer nodes each one reaches.
 */

import { SharedBudget } from '../base/shared-budget.ts'

/**
 * Bytes forwarded per second. Each message is sent to about six peers, so 1 KiB/s costs at most 6 KiB/s of
 * upload.
 */
export const FORWARD_BYTES_PER_SECOND = 1_024
/** Burst size after an idle period: 4 maximum-size announcements, or about 700 with one new file each. */
export const FORWARD_BURST_BYTES = 256 * 1_024

export class AnnounceBudget extends SharedBudget {
  constructor(now: number) {
    super({ perSecond: FORWARD_BYTES_PER_SECOND, burst: FORWARD_BURST_BYTES }, now)
  }
}
