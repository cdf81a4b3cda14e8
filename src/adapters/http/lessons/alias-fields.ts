/**
 * Maps the field names in a request to the field names of an alias route, and lists the unrecognised fields.
 */
import { isIP } from 'node:net'

type Fields = Record<string, unknown>

/** The alternative names that a request may use for each field, in order of preference. */
const SYNONYMS: Readonly<Record<string, readonly string[]>> = {
  user: ['username', 'user_name'],
  query: ['q', 'filename', 'file_name', 'file', 'name', 'keyword'],
  file: ['filename', 'file_name', 'name'],
  name: ['filename', 'file_name'],
  address: ['peer_address', 'peer', 'url']
}

export function resolveFieldAliases(
  sent: Fields,
  known: readonly string[]
): { fields: Fields; ignored: string[] } {
  const rest = new Map(Object.entries(sent))
  const take = (names: readonly string[]): unknown => {
    const name = names.find(each => rest.has(each)) ?? ''
    const value = rest.get(name)
    if (name !== '') rest.delete(name)
    return value
  }
  const fields = new Map(known.map(name => [name, take([name, ...(SYNONYMS[name] ?? [])])]))
  if (
    known.includes('address') &&
    fields.get('address') === undefined &&
    (rest.has('ip') || rest.has('host'))
  ) {
    const [host, port] = [take(['ip', 'host']), take(['port'])]
    const bracketed = isIP(String(host)) === 6 ? `[${host}]` : host
    fields.set('address', port === undefined ? host : `${bracketed}:${port}`)
  }
  return {
    fields: Object.fromEntries([...fields].filter(([, value]) => value !== undefined)),
    ignored: [...rest.keys()]
  }
}
