/**
 * The reasons why a search may have missed matches. Keep this module small: the command line and the web
 * interface import it too.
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
