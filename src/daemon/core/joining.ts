/**
 * Implements the `join` and `join-file` settings: the data folder enters a group before its node starts, so
 * the node never joins the open network.
 */

import { existsSync } from 'node:fs'
import { peerIdFromPrivateKey } from '@libp2p/peer-id'
import { diskError } from '../../adapters/files/common/disk-error.ts'
import { readText } from '../../adapters/files/common/text-file.ts'
import { JsonReplicaStore } from '../../adapters/files/index.ts'
import type { DataFolder } from '../../adapters/system/data-folder.ts'
import { nodeNameFor } from '../../base/node-names.ts'
import { conflictError } from '../../node/api/errors.ts'
import { stateAfterInvitation } from '../../node/network/group/internet-option.ts'
import { dataPath } from '../../node/stored-state.ts'
import { GroupStorage, loggingDamage } from './group-storage.ts'
import { groupStatements, isMemberAddress, openIdentity } from './identity.ts'
import type { Log, ParsedOptions } from './options.ts'

/** Large enough for an email that contains the longest invitation link. */
const MAX_FILE_BYTES = 64 * 1024

/**
 * Joins the group of the configured invitation. Does nothing for a member, unless its invitation was revoked.
 * @throws NodeError
 */
export async function joinGroupAtStartup(data: DataFolder, options: ParsedOptions, log: Log): Promise<void> {
  const { join, joinFile, mainData } = options
  const folder = new GroupStorage(data.path)

  // The `join-file` holds a secret invitation, so the user may have deleted it once the node had joined the
  // group.
  const isUsedUp = joinFile !== undefined && !existsSync(joinFile) && (await folder.isInGroup())
  if (mainData !== undefined || isUsedUp) return

  const text = join ?? (joinFile && (await readLinkFile(joinFile)))
  if (text === undefined) return

  const { group: id, name, ...link } = await groupStatements.readLink(text)
  const { privateKey, group } = await openIdentity(data, options.shares ?? [], log)
  if (group !== undefined && group.state.id !== id)
    throw conflictError(
      `the invitation is for the group ${name}, but this node is in another group, ${group.state.name}; start without --join or --join-file, then add the group: p2pnode group join LINK --group ${nodeNameFor(name)}`
    )
  if (group?.view().isRemoved === false) return

  if (group === undefined) await checkNoReplicas(data.path, log)
  const self = peerIdFromPrivateKey(privateKey).toString()
  const earlier = group?.state ?? (await folder.archivedState(id, log))

  await folder.switchTo({
    removals: [],
    devices: [],
    ...earlier,
    id,
    name,
    ticket: await groupStatements.issueTicket(id, link, self),
    addresses: link.addresses.filter(each => isMemberAddress(each) && !each.endsWith(self)),
    internet: stateAfterInvitation(link.rendezvous, earlier?.internet, group !== undefined)
  })
}

/**
 * Refuses to join if the node stores replicas, because only a running node can check whether a replica is the
 * last one.
 */
async function checkNoReplicas(data: string, log: Log): Promise<void> {
  const replicas = new JsonReplicaStore(dataPath(data, 'replicas.json'), loggingDamage(log))
  if ((await replicas.load()).length === 0) return
  throw conflictError(
    'this node has copies in the open network, and joining a group could make them unreachable; start the node without --join or --join-file, and then run: p2pnode group join LINK'
  )
}

async function readLinkFile(path: string): Promise<string> {
  return await readText(path, MAX_FILE_BYTES).catch(error => {
    throw diskError(error, 'read', path)
  })
}
