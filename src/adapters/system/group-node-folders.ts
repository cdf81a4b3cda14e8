/**
 * The data folders of group nodes: `groups/NAME` below the main node's.
 */
import { existsSync, readdirSync } from 'node:fs'
import { basename, dirname, join } from 'node:path'
import { MAIN_NODE, NODE_NAME } from '../../base/node-names.ts'
import { dataPath } from '../../node/stored-state.ts'

export function folderOfNode(mainFolder: string, name: string): string {
  return name === MAIN_NODE ? mainFolder : join(dataPath(mainFolder, 'groups'), name)
}

/** Returns the main node's data folder, and the name of the node whose data folder this is. */
export function nodeOfFolder(folder: string): { mainFolder: string; name: string } {
  const [mainFolder, name] = [dirname(dirname(folder)), basename(folder)]
  const isGroupNode =
    isGroupNodeName(name) &&
    folderOfNode(mainFolder, name) === folder &&
    existsSync(dataPath(mainFolder, 'format.json'))

  return isGroupNode ? { mainFolder, name } : { mainFolder: folder, name: MAIN_NODE }
}

/** Returns the names of all group nodes that have a folder, including those that have left their group. */
export function groupNodeNames(mainFolder: string): string[] {
  const parent = dataPath(mainFolder, 'groups')
  return existsSync(parent) ? readdirSync(parent).filter(isGroupNodeName).sort() : []
}

function isGroupNodeName(name: string): boolean {
  return name !== MAIN_NODE && NODE_NAME.test(name)
}
