/**
 * Enforces the `--interface` option of a command that may be carried out by a node that is already running.
 */
import type { ApiClient } from '../client/client.ts'
import { CliError } from '../client/errors.ts'
import type { StartFlags } from './input/start-options.ts'
import { t } from './language/language.ts'

const LOOPBACK = /^(127\.|::1$)/

/**
 * @throws CliError `usage` if no adapter has a chosen name; `conflict` if the node also uses another adapter
 */
export async function checkAdapters(flags: Pick<StartFlags, 'interface'>, client: ApiClient): Promise<void> {
  const chosen = flags.interface
  if (!Array.isArray(chosen)) return

  const { adapters = [] } = await client.request('GET /status')

  const names = adapters.map(({ name }) => name)
  if (!chosen.some(name => names.includes(name)))
    throw new CliError(
      'usage',
      t`no connected network adapter is named ${chosen.join(', ')}; for --interface, choose from: ${names.join(', ')}`
    )

  const others = adapters
    .filter(({ name, isUsed }) => isUsed && !chosen.includes(name))
    .filter(({ addresses }) => !addresses.every(address => LOOPBACK.test(address)))
  if (others.length > 0)
    throw new CliError(
      'conflict',
      t`the running node also uses other network adapters (${others.map(({ name }) => name).join(', ')}); stop the node, or restart it with the same --interface option`
    )
}
