/**
 * The proxy and certificate variables that a service takes from the terminal. They may contain a password.
 */
import { delimiter, resolve } from 'node:path'
import type { ProcessContext } from '../process-context.ts'

export type Variables = Record<string, string>

const PROXIES = ['HTTPS_PROXY', 'https_proxy', 'ALL_PROXY', 'all_proxy', 'NO_PROXY', 'no_proxy']
const CERTIFICATES = ['NODE_EXTRA_CA_CERTS', 'SSL_CERT_FILE', 'SSL_CERT_DIR']

/** Paths become absolute, because a service starts in another folder. */
export function networkVariables(world: Pick<ProcessContext, 'env' | 'cwd'>): Variables {
  const { env } = world
  const variables: Variables = {}
  for (const name of PROXIES) if (env[name]) variables[name] = env[name]
  for (const name of CERTIFICATES) {
    if (!env[name]) continue
    const paths = name === 'SSL_CERT_DIR' ? env[name].split(delimiter).filter(Boolean) : [env[name]]
    variables[name] = paths.map(path => resolve(world.cwd, path)).join(delimiter)
  }
  return variables
}
