/**
 * Keeps a computer from entering one group with two of its nodes, which would download everything twice, or
 * share one identity.
 */
import { folderOfNode, groupNodeNames, nodeOfFolder } from '../../adapters/system/group-node-folders.ts'
import { MAIN_NODE } from '../../base/node-names.ts'
import type { PeerKey } from '../../base/ports.ts'
import { conflictError } from '../../node/api/errors.ts'
import { GroupStorage } from './group-storage.ts'
import type { Log } from './options.ts'

/** @throws NodeError `conflict` if another node of the same main folder is in the group, running or not */
export async function refuseSecondNode(dataFolder: string, group: PeerKey, log: Log): Promise<void> {
  const { mainFolder, name } = nodeOfFolder(dataFolder)

  for (const other of [MAIN_NODE, ...groupNodeNames(mainFolder)].filter(each => each !== name)) {
    const { file } = new GroupStorage(folderOfNode(mainFolder, other))
    const state = await file.load().catch(err => void log.debug({ err }, "another node's group"))
    // The page reads the node's name from the end of this message.
    if (state?.id === group)
      throw conflictError(
        `this computer is already in the group ${state.name}; to use it, add: --group ${other}`,
        'already-in-group'
      )
  }
}
