/**
 * The scope of a local copy: everything that the user has requested of its folder. Requests only widen it.
 * Rules: docs/reference/folders.md. Pure.
 */
import type { LocalCopy, Scope } from '../downloaded-files/downloaded-file-index.ts'
import { foldersAbove } from '../share/published-paths.ts'
import { pathFilterFor } from './only-patterns.ts'
import type { SavedPart } from './saved-parts.ts'

/**
 * Returns the recorded scope, together with the last request. Only the latter is known for a copy that was
 * written by p2pnode 0.9.0 or earlier.
 */
export function scopeOf({ scope = [], only, isSelection, cid, hasFinished }: LocalCopy): Scope {
  const hasRun = cid !== undefined || hasFinished === true
  return hasRun && !isSelection ? widen(scope, [{ path: '', only: only?.inside }]) : scope
}

export function isWhole(scope: Scope): boolean {
  return scope.some(({ path, only }) => path === '' && only === undefined)
}

export function widen(...scopes: Scope[]): Scope {
  const rules = scopes.flat()
  if (isWhole(rules)) return [{ path: '' }]

  return [...new Map(rules.map(rule => [JSON.stringify([rule.path, rule.only, rule.above]), rule])).values()]
}

/** Returns the combined scope of a folder's saved parts, relative to that folder. */
export function scopeOfParts(parts: readonly SavedPart[]): Scope {
  const relativeScopeOf = ({ copy, relation, between }: SavedPart): Scope =>
    relation === 'contains'
      ? scopeInside(scopeOf(copy), between)
      : scopeOf(copy).map(rule => ({ ...rule, path: joined(between, rule.path) }))

  return widen(...parts.map(relativeScopeOf))
}

/** Returns a filter for the files and folders in a scope. */
export function scopeFilterFor(scope: Scope): (item: { source: string; path: string }) => boolean {
  const rules = scope.map(rule => ({ ...rule, matches: pathFilterFor(rule.only) }))
  const byPath = Map.groupBy(rules, ({ path }) => path)

  return item => {
    const source = item.source.replace(/\/$/, '')
    return ['', ...foldersAbove(source), source].some(outer =>
      byPath.get(outer)?.some(({ above, matches }) => {
        const inside = (path: string): string => joined(above, withoutParents(path, outer))
        return matches(inside(item.path), inside(source))
      })
    )
  }
}

function scopeInside(scope: Scope, folder: string): Scope {
  return scope.flatMap(({ path, only, above }) => {
    if (isWithin(path, folder)) return { path: withoutParents(path, folder), only, above }
    return isWithin(folder, path)
      ? { path: '', only, above: joined(above, withoutParents(folder, path)) }
      : []
  })
}

function isWithin(path: string, folder: string): boolean {
  return folder === '' || `${path}/`.startsWith(`${folder}/`)
}

/** Removes as many leading names as `folder` has, because a local path may spell them differently. */
function withoutParents(path: string, folder: string): string {
  return folder === '' ? path : path.split('/').slice(folder.split('/').length).join('/')
}

function joined(...paths: Array<string | undefined>): string {
  return paths.filter(Boolean).join('/')
}
