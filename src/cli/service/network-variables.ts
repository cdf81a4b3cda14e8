/**
 * The proxy and certificate variables that a service inherits from the terminal. They may contain a password.
 */
import { delimiter, resolve } from 'node:path'
import type { ProcessContext } from '../process-context.ts'

export type EnvVariables = Record<string, string>

const PROXIES = ['HTTPS_PROXY', 'https_proxy', 'ALL_PROXY', 'all_proxy', 'NO_PROXY', 'no_proxy']
const CERTIFICATES = ['NODE_EXTRA_CA_CERTS', 'SSL_CERT_FILE', 'SSL_CERT_DIR']

/**
 * Collects the proxy and certificate variables. Paths are made absolute, because a service has a different
 * working directory.
 */
export function networkEnvVariables(proc: Pick<ProcessContext, 'env' | 'cwd'>): EnvVariables {
  const { env } = proc
  const variables: EnvVariables = {}
  for (const name of PROXIES) if (env[name]) variables[name] = env[name]
  for (const name of CERTIFICATES) {
    if (!env[name]) continue
    const paths = name === 'SSL_CERT_DIR' ? env[name].split(delimiter).filter(Boolean) : [env[name]]
    variables[name] = paths.map(path => resolve(proc.cwd, path)).join(delimiter)
  }
  return variables
}
