/**
 * The rules of a group's Internet option: the founder turns it on or off, and each member's user must consent
 * to it. Pure.
 */
import { hkdfSync } from 'node:crypto'
import type { RendezvousPoint } from '../../../wire/group-message.ts'
import type { GroupInternetSetting } from '../../../wire/members-message.ts'

export interface InternetState extends GroupInternetSetting {
  /** The Internet option as signed by the group. Absent while the option is known only from an invitation. */
  statement?: Uint8Array | undefined
  /** The user's answer to the consent prompt. It applies only to the DHT that it was given for. */
  answer?: { isYes: boolean; nodes: string[] } | undefined
}

/**
 * Returns whether the user has accepted, declined or not yet answered the consent prompt of the Internet
 * option. Undefined while the option is off.
 */
export function internetConsent(state: InternetState | undefined): 'on' | 'asking' | 'declined' | undefined {
  if (state?.isOn !== true) return undefined
  if (state.answer?.nodes.join() !== state.nodes.join()) return 'asking'
  return state.answer.isYes ? 'on' : 'declined'
}

/**
 * Whether `option` replaces `known`. A founder restored from a backup may reuse a sequence number, in which
 * case `off` wins.
 */
export function supersedes(option: GroupInternetSetting, known: GroupInternetSetting | undefined): boolean {
  return (
    known === undefined || option.seq > known.seq || (option.seq === known.seq && known.isOn && !option.isOn)
  )
}

/**
 * Returns the Internet option's state after joining. Using an invitation that names a DHT counts as consent
 * to that DHT, until a member sends the option as the group has signed it.
 *
 * @param isMember - whether the node is already in the group; if not, the user's answer from an earlier
 * membership is discarded
 */
export function stateAfterInvitation(
  rendezvous: RendezvousPoint | undefined,
  earlier: InternetState | undefined,
  isMember: boolean
): InternetState | undefined {
  if (rendezvous === undefined)
    return isMember || earlier === undefined ? earlier : { ...earlier, answer: undefined }
  const answer = { isYes: true, nodes: rendezvous.nodes }
  const isCurrent = earlier?.isOn === true && earlier.nodes.join() === rendezvous.nodes.join()
  return isCurrent ? { ...earlier, answer } : { ...rendezvous, seq: 0, isOn: true, answer }
}

/**
 * Derives the rendezvous secret. It is constant for the life of a group, so that old invitations and backups
 * keep working.
 */
export function rendezvousSecret(groupSecret: Uint8Array): Uint8Array {
  return deriveKey(groupSecret, 'secret')
}

export function groupTopic({ secret }: RendezvousPoint): Uint8Array {
  return deriveKey(secret, 'group')
}

/** Derives a 32-byte key with HKDF-SHA256 (RFC 5869). */
export function deriveKey(secret: Uint8Array, purpose: string): Uint8Array {
  return new Uint8Array(hkdfSync('sha256', secret, '', `p2pnode/rendezvous/1 ${purpose}`, 32))
}
