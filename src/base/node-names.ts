/**
 * The names of the nodes that one process runs, one for each group. Pure.
 */

export const MAIN_NODE = 'main'
export const MAX_GROUP_NODES = 8
/** A name is part of a URL and of two paths. */
export const NODE_NAME = /^[a-z\d][a-z\d-]{0,31}$/

/** Derives a node's name from a group's, avoiding the names that are taken. */
export function nodeNameFor(group: string, taken: readonly string[] = []): string {
  const words = group
    .normalize('NFKD')
    .replace(/\p{M}/gu, '')
    .toLowerCase()
    .match(/[a-z\d]+/g) ?? ['group']
  const stem = words.join('-').slice(0, 28).replace(/-$/, '')

  let name = stem
  for (let number = 2; name === MAIN_NODE || taken.includes(name); number++) name = `${stem}-${number}`
  return name
}
