/**
 * Why a search may have missed matches. Light: the command line and the page need it too.
 */

/** In the order in which they are reported. */
export const GAP_REASONS = [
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
export type GapReason = (typeof GAP_REASONS)[number]
