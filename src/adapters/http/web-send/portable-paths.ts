/**
 * Names the entries of an archive as a folder download names its files, so that no system loses one on extraction.
 */
import { numberedName, safeName } from '../../../content/safe-name.ts'
import { withLocalNames } from '../../../node/download/jobs/folder-listing.ts'
import type { WebSendItem } from '../../../node/send/send-ports.ts'

/** A file or folder under its original name. */
interface Branch {
  name: string
  /** Portable. */
  path: string
  children: Branch[]
  /** By original name. A file never merges with a folder or with another file. */
  folders?: Map<string, Branch>
}

/** Returns the items in the same order. */
export function* withPortablePaths(items: readonly WebSendItem[]): Generator<void, WebSendItem[]> {
  const root: Branch = { name: '', path: '', children: [] }
  const placed: Array<[WebSendItem, Branch]> = []
  for (const item of items) {
    const parts = item.path.split('/')
    const file = item.content === undefined ? undefined : parts.pop()
    const folder = parts.reduce(subfolder, root)
    placed.push([item, file === undefined ? folder : addChild(folder, file)])
    yield
  }
  const pending = [root]
  for (const { path, children } of pending) {
    // A directory node lists its entries in this order, which decides who gets a number.
    children.sort((a, b) => (a.name < b.name ? -1 : Number(a.name > b.name)))
    for (const { name, link } of withLocalNames(children, { safeName, numberedName })) {
      link.path = path === '' ? name : `${path}/${name}`
      if (link.children.length > 0) pending.push(link)
    }
    yield
  }
  return placed.map(([item, { path }]) => ({ ...item, path }))
}

function subfolder(parent: Branch, name: string): Branch {
  parent.folders ??= new Map()
  const folder = parent.folders.get(name) ?? addChild(parent, name)
  parent.folders.set(name, folder)
  return folder
}

function addChild(parent: Branch, name: string): Branch {
  const child: Branch = { name, path: '', children: [] }
  parent.children.push(child)
  return child
}
