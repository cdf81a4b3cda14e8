/**
 * Finds ignore rules that do not do what the owner intended. Most are typos, or paths relative to the wrong
 * folder.
 */
import type { Ignore } from 'ignore'
import { unsharedReason } from '../../../base/left-behind.ts'
import { createMatcher, type IgnoreFile, type IgnoreRules } from './ignore-rules.ts'

/** The maximum number of warnings about individual rules; further rules are only counted. */
const MAX_REMARKS = 10
/** The number of a rule's characters that a warning quotes. */
const MAX_QUOTED_CHARS = 200
const WILDCARD = /(?<!\\)[*?[]/
/** Hidden names that are listed by habit, even in a send, which includes hidden files. */
const HABITUAL_HIDDEN = /^\.(?:DS_Store$|git$|_|\*$)/

/** A folder that has an ignore file. */
interface Scope {
  /** The ignore rules for the folder's contents. */
  rules: IgnoreRules
  /** Callbacks for existing paths, by `/` plus the path inside the folder, or by a name at any depth. */
  watchers: Map<string, Array<(path: string, isFolder: boolean) => void>>
  /** A matcher for each wildcard rule that has not matched yet, by the rule's location. */
  wildcards: Map<string, Ignore>
  /** All of `wildcards` in one matcher. */
  combined?: Ignore | undefined
}

/** Checks ignore rules against every path in a share, and reports the rules that exclude nothing. */
export class UnmatchedRules {
  readonly #everything: boolean
  readonly #scopes = new Map<string, Scope>()
  /** The remarks about rules that have not matched yet, by the rule's location. */
  readonly #unmatched = new Map<string, string>()
  /** The remarks about rules that are not read as they were typed, by the rule's location. */
  readonly #misread = new Map<string, string>()

  /** @param everything - whether the scan includes hidden and temporary files */
  constructor(everything: boolean) {
    this.#everything = everything
  }

  /** Registers the ignore files of `folder`. @param rules - the rules for that folder's contents */
  add(folder: string, files: readonly IgnoreFile[], rules: IgnoreRules): void {
    const scope: Scope = { rules, watchers: new Map(), wildcards: new Map() }
    this.#scopes.set(folder, scope)

    for (const { path, lines } of files)
      for (const [i, { text, typed }] of lines.entries()) {
        const where = `${path}, line ${i + 1}`
        const rule = text.replace(/(?<![\\ ]) +$/, '').normalize('NFC')
        if (rule.trim() === '') continue

        if (/^[#!]|\[/.test(rule)) this.#watchVerbatimName(scope, where, rule)
        if (/^[#!]/.test(rule) || this.#isIgnoredAnyway(folder, rules, rule)) continue

        const quoted = (typed === text ? rule : typed).slice(0, MAX_QUOTED_CHARS)
        this.#unmatched.set(where, `matches nothing: ${quoted}${hintFor(rule)}`)
        if (WILDCARD.test(rule))
          scope.wildcards.set(where, createMatcher().add({ pattern: rule, mark: where }))
        else watch(scope, rule.replace(/\\(.)/g, '$1'), () => this.#unmatched.delete(where))
      }
  }

  /** Records that a path exists, whether or not it is shared. */
  recordPath(path: string, isFolder: boolean): void {
    if (this.#scopes.size === 0) return

    const name = path.slice(path.lastIndexOf('/') + 1)
    for (let start = 0; start < path.length; start = path.indexOf('/', start) + 1 || path.length) {
      const scope = this.#scopes.get(path.slice(0, Math.max(0, start - 1)))
      if (scope === undefined) continue

      const inside = path.slice(start)
      for (const key of [`/${inside}`, name])
        for (const onFound of scope.watchers.get(fold(key)) ?? []) onFound(path, isFolder)
      if (scope.wildcards.size > 0 && scope.rules.isMatched(path, isFolder))
        this.#matchWildcards(scope, isFolder ? `${inside}/` : inside)
    }
  }

  warnings(): string[] {
    const unmatched = [...this.#unmatched].filter(([where]) => !this.#misread.has(where))
    const all = [...this.#misread, ...unmatched].map(([where, remark]) => `${where}, ${remark}`)
    const more = all.length - MAX_REMARKS
    if (more <= 0) return all

    const rest = `similar warnings are omitted for ${more} more ${more === 1 ? 'rule' : 'rules'}`
    return [...all.slice(0, MAX_REMARKS), rest]
  }

  /** Reports a line that spells the name of an included item, but is read as a comment, negation or pattern. */
  #watchVerbatimName(scope: Scope, where: string, rule: string): void {
    watch(scope, rule, (path, isFolder) => {
      if (scope.rules.ignoreReason(path, isFolder, this.#everything) !== undefined) return
      this.#misread.set(where, `does not exclude ${path}; write it as: ${rule.replace(/^[#!]|\[/g, '\\$&')}`)
    })
  }

  /** A matcher names only the last rule that matches, so it is asked again without that rule. */
  #matchWildcards(scope: Scope, inside: string): void {
    for (;;) {
      scope.combined ??= createMatcher().add([...scope.wildcards.values()])
      const where = scope.combined.test(inside).rule?.mark
      if (where === undefined) return

      this.#unmatched.delete(where)
      scope.wildcards.delete(where)
      scope.combined = undefined
    }
  }

  /**
   * Whether a rule's targets are ignored anyway: by default, like `.DS_Store` and `*.tmp`, or because their
   * folder is ignored and was not scanned.
   */
  #isIgnoredAnyway(folder: string, rules: IgnoreRules, rule: string): boolean {
    const names = rule.split('/').filter(name => name !== '')
    if (names.some(name => /^\.\.?(?:$|\\)/.test(name))) return false

    const isLeftOut = (name = ''): boolean => {
      const reason = unsharedReason(name, false) ?? unsharedReason(name, true)
      return reason === 'hidden' ? !this.#everything || HABITUAL_HIDDEN.test(name) : reason !== undefined
    }
    if (isLeftOut(names[0]) || isLeftOut(names.at(-1))) return true

    const literalCount = names.findIndex(name => WILDCARD.test(name))
    const parent = names.slice(0, literalCount).join('/').replace(/\\(.)/g, '$1')
    return (
      parent !== '' && rules.ignoreFileReason(folder ? `${folder}/${parent}` : parent, true) !== undefined
    )
  }
}

/** Calls `onFound` for each path that `literal`, a rule without wildcards or escapes, matches. */
function watch(scope: Scope, literal: string, onFound: (path: string, isFolder: boolean) => void): void {
  const needsFolder = literal.endsWith('/')
  const bare = needsFolder ? literal.slice(0, -1) : literal
  const key = fold(bare.includes('/') ? bare.replace(/^\/?/, '/') : bare)

  const watchers = scope.watchers.get(key) ?? []
  watchers.push((path, isFolder) => {
    if (isFolder || !needsFolder) onFound(path, isFolder)
  })
  scope.watchers.set(key, watchers)
}

function hintFor(rule: string): string {
  if (/^["'\s]|\s$/.test(rule)) return ' (quotes and spaces count as part of the name)'
  if (/\\[^[\]#! ]|\\$/.test(rule)) return ' (use / as the path separator)'
  return /\/./.test(rule) ? ' (paths are relative to the folder that contains this file)' : ''
}

function fold(name: string): string {
  return process.platform === 'linux' ? name : name.toLowerCase()
}
