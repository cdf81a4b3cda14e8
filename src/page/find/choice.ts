/**
 * A folder as a tree, and which parts of it somebody wants. Pure.
 */
import type { ListingItem } from '../../node/api/api.ts'

/** What one download may name, as the node has it. */
export const MAX_PATTERNS = 64

export interface Branch {
  name: string
  /** Inside the folder; empty for the folder itself. */
  path: string
  size: number
  files: number
  /** None for a file. */
  children?: Map<string, Branch>
  /** Of its children, once they are listed. `children` may hold only the first. */
  total?: number
}

/** Gives a folder its children. */
export function fill(
  folder: Branch,
  items: ReadonlyArray<Pick<ListingItem, 'name' | 'size' | 'files' | 'isFolder'>>,
  total = items.length
): Branch {
  const children = new Map<string, Branch>()
  for (const { name, size, files, isFolder } of items) {
    const path = folder.path === '' ? name : `${folder.path}/${name}`
    children.set(name, { name, path, size, files, ...(isFolder && { children: new Map() }) })
  }
  return Object.assign(folder, { children, total })
}

/** Paths that are wanted with all in them. */
export type Choice = ReadonlySet<string>

export const ALL: Choice = new Set([''])

export function isChosen(choice: Choice, path: string): boolean {
  return waysTo(path).some(way => choice.has(way))
}

/** Something in there is chosen, and not all. */
export function isPartly(choice: Choice, { path }: Branch): boolean {
  return !isChosen(choice, path) && [...choice].some(one => path === '' || one.startsWith(`${path}/`))
}

export function toggled(choice: Choice, root: Branch, path: string): Choice {
  const inside = (one: string): boolean => one === path || path === '' || one.startsWith(`${path}/`)
  if (!isChosen(choice, path)) return new Set([...[...choice].filter(one => !inside(one)), path])
  // What is chosen around it gives way to its other parts.
  const next = new Set([...choice].filter(one => !inside(one)))
  const around = waysTo(path).find(way => choice.has(way)) as string
  if (around === path) return next
  next.delete(around)
  for (let branch = branchAt(root, around); branch !== undefined && branch.path !== path; ) {
    const onTheWay: Branch | undefined = [...(branch.children?.values() ?? [])].find(child =>
      waysTo(path).includes(child.path)
    )
    for (const child of branch.children?.values() ?? []) if (child !== onTheWay) next.add(child.path)
    branch = onTheWay
  }
  return next
}

export function sumOf(choice: Choice, root: Branch): { files: number; size: number } {
  return [...choice].reduce(
    (sum, path) => {
      const { files = 0, size = 0 } = branchAt(root, path) ?? {}
      return { files: sum.files + files, size: sum.size + size }
    },
    { files: 0, size: 0 }
  )
}

/** For the node; undefined: all of it. A slash in front keeps a name from meaning others deeper in the folder. */
export function patternsOf(choice: Choice): string[] | undefined {
  return choice.has('') ? undefined : [...choice].map(path => `/${path}`)
}

function branchAt(root: Branch, path: string): Branch | undefined {
  if (path === '') return root
  return path.split('/').reduce<Branch | undefined>((branch, name) => branch?.children?.get(name), root)
}

/** The folder itself, and all on the way down to a path. */
function waysTo(path: string): string[] {
  if (path === '') return ['']
  const names = path.split('/')
  return ['', ...names.map((_, i) => names.slice(0, i + 1).join('/'))]
}
