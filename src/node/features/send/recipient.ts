/**
 * Resolves the name of a send's recipient to a device. Does no I/O.
 */
import { distinctNames, peersNamed } from '../../../typed/peer-name.ts'
import { badInputError, formatPathList } from '../../api/errors.ts'

export interface RecipientDevice {
  peerId: string
  nickname: string | null
}

export interface RecipientCandidate extends RecipientDevice {
  /** The label of the device's invitation. Only the group's founder knows it. */
  label?: string | undefined
  /** Whether the device was removed or hidden. The device that replaces it often has the same name. */
  isRetired?: boolean
}

/**
 * Returns the device with the given name. Labels are matched as well as nicknames, so a device cannot
 * intercept a send by taking another member's name.
 *
 * @throws NodeError `bad-input`
 */
export function recipientNamed(typed: string, devices: readonly RecipientCandidate[]): RecipientDevice {
  const aliases = devices.flatMap(device =>
    [device.nickname, device.label].map(name => ({ peerId: device.peerId, nickname: name, device }))
  )
  // Each alias is matched separately, so that names that differ only in case are ambiguous too.
  const named = [
    ...new Set(aliases.flatMap(alias => (peersNamed(typed, [alias]).length > 0 ? alias.device : [])))
  ]
  const exact = named.filter(({ peerId }) => peerId === typed)
  const current = named.filter(({ isRetired }) => !isRetired)
  const matches = [exact, current, named].find(found => found.length > 0) ?? []
  const [found, another] = matches
  if (found === undefined)
    throw badInputError(
      'to',
      `no other device in the group is named ${typed}; see: p2pnode group members`,
      'unknown-name'
    )
  if (another !== undefined)
    throw badInputError(
      'to',
      `${typed} matches several devices; use one of ${formatPathList(distinctNames(matches))}`,
      'ambiguous-name'
    )
  return { peerId: found.peerId, nickname: found.nickname ?? found.label ?? null }
}
