/**
 * The logger of the host. libp2p's own builds three loggers for every stream and connection, even when they print nothing.
 */
import type { ComponentLogger, Logger } from '@libp2p/interface'

const nothing = (): void => {}
const QUIET: Logger = Object.assign(() => {}, {
  error: nothing,
  trace: nothing,
  enabled: false,
  newScope: () => QUIET
})

/** Undefined selects libp2p's own, which prints what the variable `DEBUG` names. */
export function hostLogger(debug: string | undefined): ComponentLogger | undefined {
  return debug ? undefined : { forComponent: () => QUIET }
}
