/**
 * The rules of a group's Internet option: the founder switches it, and each member's user consents to it. Pure.
 */
import { hkdfSync } from 'node:crypto'
import type { RendezvousPoint } from '../../wire/group-message.ts'
import type { InternetOption } from '../../wire/members-message.ts'

export interface InternetState extends InternetOption {
  /** Signed by the group. Absent while the option is known only from an invitation. */
  statement?: Uint8Array | undefined
  /** Of this node's user. It holds only for the DHT that it was given for. */
  answer?: { isYes: boolean; nodes: string[] } | undefined
}

/** Undefined while the option is off. */
export function internetUse(state: InternetState | undefined): 'on' | 'asking' | 'declined' | undefined {
  if (state?.isOn !== true) return undefined
  if (state.answer?.nodes.join() !== state.nodes.join()) return 'asking'
  return state.answer.isYes ? 'on' : 'declined'
}

/** A founder that was restored from a backup may use a number twice; then `off` wins. */
export function supersedes(option: InternetOption, known: InternetOption | undefined): boolean {
  return (
    known === undefined || option.seq > known.seq || (option.seq === known.seq && known.isOn && !option.isOn)
  )
}

/**
 * The state after joining. Using an invitation that names a DHT is consent to it, until a member reports the group's statement.
 *
 * @param isMember - the node is in the group already; otherwise an answer from an earlier membership has lapsed
 */
export function stateAfterInvitation(
  place: RendezvousPoint | undefined,
  earlier: InternetState | undefined,
  isMember: boolean
): InternetState | undefined {
  if (place === undefined)
    return isMember || earlier === undefined ? earlier : { ...earlier, answer: undefined }
  const answer = { isYes: true, nodes: place.nodes }
  const isCurrent = earlier?.isOn === true && earlier.nodes.join() === place.nodes.join()
  return isCurrent ? { ...earlier, answer } : { ...place, seq: 0, isOn: true, answer }
}

/** The same for the life of a group, so that old invitations and backups keep working. */
export function rendezvousSecret(groupSecret: Uint8Array): Uint8Array {
  return deriveKey(groupSecret, 'secret')
}

export function groupTopic({ secret }: RendezvousPoint): Uint8Array {
  return deriveKey(secret, 'group')
}

/** 32 bytes by HKDF-SHA256 (RFC 5869). */
export function deriveKey(secret: Uint8Array, purpose: string): Uint8Array {
  return new Uint8Array(hkdfSync('sha256', secret, '', `p2pnode/rendezvous/1 ${purpose}`, 32))
}
