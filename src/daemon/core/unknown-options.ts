import { editDistance } from '../../catalog/index.ts'

const MAX_TYPOS = 2

/**
 * Emits a process warning for each unknown option. They are not refused, because released programs may pass
 * them.
 */
export function warnOfUnknownOptions(subject: string, options: object, names: readonly string[]): void {
  for (const given of Object.keys(options)) {
    if (names.includes(given)) continue

    const typosTo = (name: string): number => editDistance(given.toLowerCase(), name.toLowerCase(), MAX_TYPOS)
    const [similar] = names.filter(name => typosTo(name) <= MAX_TYPOS).sort((a, b) => typosTo(a) - typosTo(b))
    const hint = similar === undefined ? '' : `; did you mean "${similar}"?`
    process.emitWarning(`${subject} ignores the unknown option "${given}"${hint}`, {
      code: 'P2PNODE_UNKNOWN_OPTION'
    })
  }
}
