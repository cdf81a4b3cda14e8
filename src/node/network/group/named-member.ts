/**
 * Resolves a name that the user entered to an invitation or a device. Pure.
 */
import { peerName } from '../../../typed/peer-name.ts'
import { conflictError, formatPathList, notFoundError } from '../../api/errors.ts'
import type { GroupDevice, GroupMember } from '../../api/group-shapes.ts'

/** The number of characters that `group members` prints of an invitation's id, and of a PeerId. */
const SHORT_ID = 6
const SHORT_PEER = 4

/**
 * Returns the member that `input` identifies.
 *
 * @param input - a label (case-insensitive), an invitation's id or `~abcdef`, or a device: its PeerId,
 *   `ana~7f3k` or `~7f3k`. A bare nickname, which a device chooses itself, matches only an invitation whose
 *   label was lost.
 * @param self - this node, whose nickname matches its own invitation if nothing else matches
 * @throws NodeError `not-found`; `conflict` if several invitations match, because a removal cannot be undone
 */
export function resolveMember(members: readonly GroupMember[], input: string, self?: string): GroupMember {
  const exact = members.filter(({ label, id, isRemoved }) => (label === input && !isRemoved) || id === input)
  const named = members.filter(member => isSameName(member.label, input) || isNamed(member, input))
  // A later invitation with the same label takes precedence over a revoked one.
  const isReplaced = (member: GroupMember, index: number): boolean =>
    member.isRemoved &&
    member.label !== null &&
    named.slice(index + 1).some(({ label }) => label === member.label)
  const matches = exact.length > 0 ? exact : named.filter((member, index) => !isReplaced(member, index))
  // The label of a revoked invitation may have been reused after the backup that this node was restored from.
  const repeated = matches.every(({ isRemoved }) => isRemoved) && matches.find(({ label }) => label === input)
  if (repeated) return repeated
  const [found, another] = matches
  if (found === undefined) return ownMember(members, input, self)
  if (another === undefined) return found
  const names = matches.map(({ id, label }) => shortId(id) + (label === null ? '' : ` (${label})`))
  throw conflictError(
    `${input} matches several invitations; use one of ${names.join(', ')} (see: p2pnode group members)`
  )
}

/**
 * Returns the offline device that `input` identifies. Online matches are skipped, because a replaced device
 * often has its successor's nickname.
 *
 * @throws NodeError `not-found`, `conflict`
 */
export function resolveOfflineDevice(members: readonly GroupMember[], input: string): GroupDevice {
  const named = members
    .flatMap(({ devices }) => devices)
    .filter(device => isIdentified(device, input) || isSameName(device.nickname, input))
  if (named.length === 0)
    throw notFoundError(`no device is named ${input}; see: p2pnode group members`, 'unknown-name')
  const offline = named.filter(({ isOnline }) => !isOnline)
  const [found, another] = offline
  if (found === undefined) throw conflictError(`${input} is online, so it cannot be hidden`, 'device-online')
  if (another === undefined) return found
  throw conflictError(
    `${input} matches several devices; use one of ${formatPathList(offline.map(peerName))}`,
    'ambiguous-name'
  )
}

/**
 * Returns the other devices that use the invitation of the device `input`. Empty unless `input` identifies
 * one current device.
 */
export function devicesRemovedWith(members: readonly GroupMember[], input: string): GroupDevice[] {
  const [member, another] = members.filter(each => !each.isRemoved && devicesNamed(each, input).length > 0)
  if (member === undefined || another !== undefined) return []

  const [named] = devicesNamed(member, input)
  return member.devices.filter(device => device !== named)
}

export function shortId(id: string): string {
  return `~${id.slice(-SHORT_ID)}`
}

/**
 * Returns this node's member entry if this node is the only device with the nickname `input`.
 *
 * @throws NodeError `not-found` otherwise, listing the devices with that nickname
 */
function ownMember(members: readonly GroupMember[], input: string, self: string | undefined): GroupMember {
  const withNickname = members.flatMap(member =>
    member.devices.filter(({ nickname }) => isSameName(nickname, input)).map(device => ({ member, device }))
  )
  const [only, another] = withNickname
  if (only !== undefined && another === undefined && only.device.peerId === self) return only.member
  const hints = withNickname.map(
    ({ member, device }) => `${peerName(device)} uses the invitation ${member.label ?? shortId(member.id)}`
  )
  const rest =
    hints.length > 0 ? `but ${formatPathList(hints)}` : 'and no invitation id or device matches that text'
  throw notFoundError(`no invitation has the label ${input}, ${rest}; see: p2pnode group members`)
}

function isSameName(name: string | null, input: string): boolean {
  return name?.normalize().toLowerCase() === input.normalize().toLowerCase()
}

function isNamed(member: GroupMember, input: string): boolean {
  const [name, end] = splitName(input)
  if (name === '' && end.length >= SHORT_ID && member.id.endsWith(end)) return true
  return devicesNamed(member, input).length > 0
}

function devicesNamed({ label, devices }: GroupMember, input: string): GroupDevice[] {
  return devices.filter(
    device => isIdentified(device, input) || (label === null && isSameName(device.nickname, input))
  )
}

function isIdentified({ peerId, nickname }: GroupDevice, input: string): boolean {
  const [name, end] = splitName(input)
  // The nickname of a device is not known while it is offline.
  const nameMatches = name === '' || nickname === null || isSameName(nickname, name)
  return (
    peerId === input ||
    (input.includes('~') && end.length >= SHORT_PEER && peerId.endsWith(end) && nameMatches)
  )
}

function splitName(input: string): [name: string, end: string] {
  const tilde = input.lastIndexOf('~')
  return [input.slice(0, Math.max(0, tilde)), input.slice(tilde + 1)]
}
