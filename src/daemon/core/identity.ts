import type { PrivateKey } from '@libp2p/interface'
import { peerIdFromPrivateKey, peerIdFromString } from '@libp2p/peer-id'
import { GROUP_SIGNER } from '../../adapters/libp2p/group/group-signer.ts'
import { loadIdentity } from '../../adapters/libp2p/host/identity.ts'
import type { DataFolder } from '../../adapters/system/data-folder.ts'
import { Membership } from '../../node/network/group/membership.ts'
import { GroupStatements } from '../../node/network/group/statements.ts'
import { dataPath } from '../../node/stored-state.ts'
import { GroupStorage } from './group-storage.ts'
import { peerOf } from './neighbourhood.ts'
import type { Log } from './options.ts'

export const groupStatements = new GroupStatements(GROUP_SIGNER)

/** Loads a data folder's identity, and its group if it has one. @throws NodeError `disk` */
export async function openIdentity(
  data: DataFolder,
  configuredShares: readonly string[],
  log: Log
): Promise<{ privateKey: PrivateKey; group: Membership | undefined }> {
  const folder = new GroupStorage(data.path)
  const saved = await folder.completeGroupSwitch(data, configuredShares, log)
  const privateKey = await loadIdentity(dataPath(data.path, 'key'))
  if (saved === undefined) return { privateKey, group: undefined }

  const self = peerIdFromPrivateKey(privateKey).toString()
  const damaged = (error: Error): never => {
    throw folder.file.unusableError(`is damaged: ${error.message}`)
  }
  const ticketOwner = (await groupStatements.ticketOwnerOf(saved.ticket, saved.id).catch(damaged)) ?? self
  if (ticketOwner !== self && saved.founder === undefined) throw folder.file.missingIdentityError()

  const open = async (): Promise<Membership> => {
    for (const address of saved.addresses) checkMemberAddress(address)
    const state =
      ticketOwner !== self && saved.founder
        ? await groupStatements.reissueFounderTicket(saved, saved.founder, self)
        : saved
    return await Membership.open(state, {
      self,
      statements: groupStatements,
      save: next => folder.file.save(next),
      onError: err => log.warn({ err }, 'group')
    })
  }

  const group = await open().catch(damaged)
  if (ticketOwner !== self) {
    group.formerIdentity = ticketOwner
    await group.save()
  }

  return { privateKey, group }
}

export function isMemberAddress(text: string): boolean {
  try {
    checkMemberAddress(text)
    return true
  } catch {
    // An invalid address is skipped, because the invitation's other addresses may still work.
    return false
  }
}

/** @throws unless `text` is a multiaddr that ends in a valid PeerId */
export function checkMemberAddress(text: string): void {
  peerIdFromString(peerOf(text) ?? '')
}
