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

/**
 * Keeps a computer that rejoins a group from becoming a second member.
 *
 * @throws NodeError `conflict` if this node was never in the group, but one that is now in no group was
 */
export async function refuseNewIdentity(dataFolder: string, group: PeerKey, log: Log): Promise<void> {
  if (await new GroupStorage(dataFolder).archivedState(group, log)) return
  const { mainFolder } = nodeOfFolder(dataFolder)

  for (const other of [MAIN_NODE, ...groupNodeNames(mainFolder)]) {
    const storage = new GroupStorage(folderOfNode(mainFolder, other))
    const state = await storage.archivedState(group, log)
    // The page reads the node's name from the end of this message.
    if (state !== undefined && !(await storage.isInGroup()))
      throw conflictError(
        `this computer has been in the group ${state.name} before; to rejoin as the same member, use: --group ${other}`,
        'former-member'
      )
  }
}
