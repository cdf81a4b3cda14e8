/**
 * Lets a host stop on a full disk.
 */
import type { ComponentLogger } from '@libp2p/interface'
import type { Registrar } from '@libp2p/interface-internal'

/**
 * Makes `registrar.unhandle` ignore errors. The registrar removes a handler, and then records that in the
 * peer store. If that write failed, the service that is stopping would skip the rest of its shutdown and
 * leave its timers running.
 */
export function ignoreUnhandleErrors({
  registrar,
  logger
}: {
  registrar: Registrar
  logger: ComponentLogger
}): object {
  const log = logger.forComponent('p2pnode:registrar')
  const unhandle = registrar.unhandle.bind(registrar)
  registrar.unhandle = (...args) => unhandle(...args).catch(err => log('protocols not saved - %e', err))
  return {}
}
