/**
 * Certificate checks for outgoing TLS connections.
 */
// Node 20 lacks `getCACertificates`: a named import would fail before the program can report that Node is too
// old.
import tls, { type SecureContext } from 'node:tls'
import { ActionableDialError } from './dial-failure.ts'

let secureContext: SecureContext | undefined

/**
 * Returns the TLS context. It trusts the system's store too, because a network that inspects TLS installs its
 * certificate authority there.
 */
export function clientTlsContext(): SecureContext {
  secureContext ??= tls.createSecureContext({
    ca: [...tls.getCACertificates('default'), ...tls.getCACertificates('system')]
  })
  return secureContext
}

export function untrustedCertificateError(owner: string, reason: Error, cause: unknown): ActionableDialError {
  return new ActionableDialError(
    `the certificate of ${owner} is not trusted (${reason})`,
    "check the host name and this machine's clock; for a private certificate authority, stop the node, and start it with NODE_EXTRA_CA_CERTS=FILE",
    { cause }
  )
}
