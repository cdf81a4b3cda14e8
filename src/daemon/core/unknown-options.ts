import { editDistance } from '../../catalog/index.ts'

const MAX_TYPOS = 2

/**
 * Emits a process warning for each unknown option. They are not refused, because released programs may pass
 * them.
 */
export function warnOfUnknownOptions(subject: string, options: object, names: readonly string[]): void {
  for (const given of Object.keys(options))
    warnIfUnknown(`${subject} ignores the unknown option`, given, names)
}

/** Emits a process warning unless `given` is one of `names`, and suggests a similar name. */
export function warnIfUnknown(problem: string, given: string, names: readonly string[]): void {
  if (names.includes(given)) return

  const typosTo = (name: string): number => editDistance(given.toLowerCase(), name.toLowerCase(), MAX_TYPOS)
  const [similar] = names.filter(name => typosTo(name) <= MAX_TYPOS).sort((a, b) => typosTo(a) - typosTo(b))
  const hint = similar === undefined ? '' : `; did you mean "${similar}"?`
  process.emitWarning(`${problem} "${given}"${hint}`, { code: 'P2PNODE_UNKNOWN_OPTION' })
}
