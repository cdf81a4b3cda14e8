/**
 * The reasons why a search may have missed matches. Keep this module small: the command line and the web interface import it too.
 */

/** The reasons, in the order in which they are reported. */
export const COVERAGE_GAP_REASONS = [
  'more',
  'busy',
  'timeout',
  'unreachable',
  'old-version',
  'unlisted',
  'joining',
  'horizon',
  'withheld'
] as const
export type GapReason = (typeof COVERAGE_GAP_REASONS)[number]

/** Whether a gap means that this node has no neighbours, rather than that certain providers did not respond. */
export function isCutOffGap({ reason, count }: { reason: GapReason; count: number }): boolean {
  return reason === 'unreachable' && count === 0
}
