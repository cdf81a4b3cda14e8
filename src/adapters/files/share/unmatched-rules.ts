/**
 * Finds ignore rules that do not do what the owner intended. Most are typos, or paths relative to the wrong
 * folder.
 */
import { MAX_PATH_BYTES } from '../../../wire/limits.ts'
import { type IgnoreFile, IgnoreRules } from './ignore-rules.ts'

/** The maximum number of warnings about individual rules; further rules are only counted. */
const MAX_REMARKS = 10

interface LiteralRule {
  /** The path, inside the share, of the folder in which the rule applies. */
  folder: string
  /** The ignore rules for the contents of `folder`. */
  rules: IgnoreRules
  /** The file or folder name, or the path inside the share, that the rule matches. */
  name: string
  isFolder: boolean
  isMatched: boolean
  remark: string
}

/** Checks ignore rules against every path in a share, and reports the rules that match none. */
export class UnmatchedRules {
  readonly #guesses: string[] = []
  readonly #rules: LiteralRule[] = []
  /**
   * Rules by their path inside the share. A rule that matches a name at any depth is keyed by `**` plus that
   * name.
   */
  readonly #byName = new Map<string, LiteralRule[]>()

  /** Registers the ignore files of `folder`. @param rules - the rules for that folder's contents */
  add(folder: string, files: readonly IgnoreFile[], rules: IgnoreRules): void {
    for (const { path, lines } of files) {
      for (const { number, texts, guess } of lines) {
        const where = `${path}, line ${number}`
        if (guess != null) this.#guesses.push(`${where}, is not valid UTF-8 and is read as ${guess}`)
        else this.#add(texts[0] ?? '', { folder, rules }, `${where}, matches nothing`)
      }
    }
  }

  /** Records that a path exists, whether or not it is shared. */
  recordPath(path: string, isFolder: boolean): void {
    if (this.#rules.length === 0) return
    const folded = fold(path)
    for (const key of [folded, `**${folded.slice(folded.lastIndexOf('/') + 1)}`]) {
      for (const rule of this.#byName.get(key) ?? [])
        if ((isFolder || !rule.isFolder) && `/${path}`.startsWith(below(rule.folder))) rule.isMatched = true
    }
  }

  warnings(): string[] {
    const unmatched = this.#rules.filter(rule => !rule.isMatched && !isIgnoredAnyway(rule))
    const all = [...this.#guesses, ...unmatched.map(({ remark }) => remark)]
    const more = all.length - MAX_REMARKS
    return more <= 0
      ? all
      : [
          ...all.slice(0, MAX_REMARKS),
          `similar warnings are omitted for ${more} more ${more === 1 ? 'rule' : 'rules'}`
        ]
  }

  /** Registers one rule. Skips rules with wildcards, because many are added by habit, such as `*.tmp`. */
  #add(text: string, scope: Pick<LiteralRule, 'folder' | 'rules'>, remark: string): void {
    const rule = text.trimEnd()
    if (rule === '' || rule.length > MAX_PATH_BYTES || /^[#!]|(?<!\\)[*?[]/.test(rule)) return
    const isFolder = rule.endsWith('/')
    const bare = rule.slice(0, isFolder ? -1 : undefined).replace(/\\(.)/g, '$1')
    const isPath = bare.includes('/')
    const name = isPath ? `${below(scope.folder)}${bare.replace(/^\//, '')}`.slice(1) : bare
    let hint = isPath ? ' (paths are relative to the folder that contains this file)' : ''
    if (rule.includes('\\')) hint = ' (use / as the path separator)'
    const named = { ...scope, name, isFolder, isMatched: false, remark: `${remark}: ${rule}${hint}` }
    this.#rules.push(named)
    const key = isPath ? fold(name) : `**${fold(name)}`
    this.#byName.set(key, [...(this.#byName.get(key) ?? []), named])
  }
}

/**
 * Whether a rule's target is ignored anyway: by default, like `.DS_Store`, or because its folder is ignored
 * and was not scanned.
 */
function isIgnoredAnyway({ name, isFolder, rules }: LiteralRule): boolean {
  const folder = name.slice(0, Math.max(0, name.lastIndexOf('/')))
  return new IgnoreRules().ignores(name, isFolder) || (folder !== '' && rules.ignores(folder, true))
}

function below(folder: string): string {
  return folder === '' ? '/' : `/${folder}/`
}

function fold(name: string): string {
  const composed = name.normalize('NFC')
  return process.platform === 'linux' ? composed : composed.toLowerCase()
}
