/**
 * A no-op logger for the host. libp2p's default creates three loggers for every stream and connection, even
 * when they print nothing.
 */
import type { ComponentLogger, Logger } from '@libp2p/interface'

const noop = (): void => {}
const QUIET: Logger = Object.assign(() => {}, {
  error: noop,
  trace: noop,
  enabled: false,
  newScope: () => QUIET
})

/** Returns the no-op logger, or undefined if `DEBUG` is set, which selects libp2p's default logger. */
export function hostLogger(debug: string | undefined): ComponentLogger | undefined {
  return debug ? undefined : { forComponent: () => QUIET }
}
