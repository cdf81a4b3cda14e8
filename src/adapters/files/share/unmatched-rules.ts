/**
 * Rules of ignore files that are not as their owner thinks: most are typos, or paths that start from another folder.
 */
import { MAX_PATH_BYTES } from '../../../wire/limits.ts'
import { type IgnoreFile, IgnoreRules } from './ignore-rules.ts'

/** Remarks on single rules; the others are counted. */
const MAX_REMARKS = 10

interface NamingRule {
  /** Inside the share: where the rule counts. */
  folder: string
  /** For what lies there. */
  rules: IgnoreRules
  /** Of a file or folder, or a path inside the share. */
  name: string
  isFolder: boolean
  isMet: boolean
  remark: string
}

/** Told all that is in a share, it knows the rules that name something else. */
export class UnmatchedRules {
  readonly #guesses: string[] = []
  readonly #rules: NamingRule[] = []
  /** By path inside the share; those with a name for any depth by `**` and that. */
  readonly #byName = new Map<string, NamingRule[]>()

  /** @param rules - for what lies in `folder`, where the files are */
  add(folder: string, files: readonly IgnoreFile[], rules: IgnoreRules): void {
    for (const { path, lines } of files) {
      for (const { number, texts, guess } of lines) {
        const where = `${path}, line ${number}`
        if (guess != null) this.#guesses.push(`${where}, is not valid UTF-8 and is read as ${guess}`)
        else this.#add(texts[0] ?? '', { folder, rules }, `${where}, matches nothing`)
      }
    }
  }

  /** Something is there, shared or not. */
  meet(path: string, isFolder: boolean): void {
    if (this.#rules.length === 0) return
    const folded = fold(path)
    for (const key of [folded, `**${folded.slice(folded.lastIndexOf('/') + 1)}`]) {
      for (const rule of this.#byName.get(key) ?? [])
        if ((isFolder || !rule.isFolder) && `/${path}`.startsWith(below(rule.folder))) rule.isMet = true
    }
  }

  remarks(): string[] {
    const unmet = this.#rules.filter(rule => !rule.isMet && !isIgnoredAnyway(rule))
    const all = [...this.#guesses, ...unmet.map(({ remark }) => remark)]
    const more = all.length - MAX_REMARKS
    return more <= 0
      ? all
      : [
          ...all.slice(0, MAX_REMARKS),
          `similar warnings are omitted for ${more} more ${more === 1 ? 'rule' : 'rules'}`
        ]
  }

  /** Not those with wildcards: many are there by habit, such as `*.tmp`. */
  #add(text: string, place: Pick<NamingRule, 'folder' | 'rules'>, remark: string): void {
    const rule = text.trimEnd()
    if (rule === '' || rule.length > MAX_PATH_BYTES || /^[#!]|(?<!\\)[*?[]/.test(rule)) return
    const isFolder = rule.endsWith('/')
    const bare = rule.slice(0, isFolder ? -1 : undefined).replace(/\\(.)/g, '$1')
    const isPath = bare.includes('/')
    const name = isPath ? `${below(place.folder)}${bare.replace(/^\//, '')}`.slice(1) : bare
    let hint = isPath ? ' (paths are relative to the folder that contains this file)' : ''
    if (rule.includes('\\')) hint = ' (use / as the path separator)'
    const named = { ...place, name, isFolder, isMet: false, remark: `${remark}: ${rule}${hint}` }
    this.#rules.push(named)
    const key = isPath ? fold(name) : `**${fold(name)}`
    this.#byName.set(key, [...(this.#byName.get(key) ?? []), named])
  }
}

/** As `.DS_Store` is, and what lies in a folder that was not entered. */
function isIgnoredAnyway({ name, isFolder, rules }: NamingRule): boolean {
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
