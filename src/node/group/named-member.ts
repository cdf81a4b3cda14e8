/**
 * Finds the invitation or device that a user means. Pure.
 */
import { peerName } from '../../typed/peer-name.ts'
import { conflict, formatPathList, notFound } from '../api/errors.ts'
import type { GroupDevice, GroupMember } from '../api/group-shapes.ts'

/** `group members` prints this many characters of an invitation's id, and of a PeerId. */
const SHORT_ID = 6
const SHORT_PEER = 4

/**
 * @param typed - a label in any case, an invitation's id or `~abcdef`, or a device: its PeerId, `ana~7f3k` or `~7f3k`. A bare nickname, which a
 * device chooses itself, names only an invitation whose label was lost.
 * @param self - this node, whose own nickname names its invitation if nothing else matches
 * @throws NodeError `not-found`; `conflict` when it fits several invitations, because a removal cannot be undone
 */
export function namedMember(members: readonly GroupMember[], typed: string, self?: string): GroupMember {
  const exact = members.filter(({ label, id, isRemoved }) => (label === typed && !isRemoved) || id === typed)
  const named = members.filter(member => isSame(member.label, typed) || isNamed(member, typed))
  // A revoked invitation gives way to a later one with the same label.
  const isReplaced = (member: GroupMember, index: number): boolean =>
    member.isRemoved &&
    member.label !== null &&
    named.slice(index + 1).some(({ label }) => label === member.label)
  const matches = exact.length > 0 ? exact : named.filter((member, index) => !isReplaced(member, index))
  // The label of a revoked invitation may have been given again after the backup that this node was restored from.
  const repeated = matches.every(({ isRemoved }) => isRemoved) && matches.find(({ label }) => label === typed)
  if (repeated) return repeated
  const [found, another] = matches
  if (found === undefined) return ownMember(members, typed, self)
  if (another === undefined) return found
  const names = matches.map(({ id, label }) => shortId(id) + (label === null ? '' : ` (${label})`))
  throw conflict(
    `${typed} matches several invitations; use one of ${names.join(', ')} (see: p2pnode group members)`
  )
}

/** A replaced device often has the nickname of its successor. @throws NodeError `not-found`, `conflict` */
export function offlineDevice(members: readonly GroupMember[], typed: string): GroupDevice {
  const named = members
    .flatMap(({ devices }) => devices)
    .filter(device => isIdentified(device, typed) || isSame(device.nickname, typed))
  if (named.length === 0)
    throw notFound(`no device is named ${typed}; see: p2pnode group members`, 'unknown-name')
  const offline = named.filter(({ isOnline }) => !isOnline)
  const [found, another] = offline
  if (found === undefined) throw conflict(`${typed} is online, so it cannot be hidden`, 'device-online')
  if (another === undefined) return found
  throw conflict(
    `${typed} matches several devices; use one of ${formatPathList(offline.map(peerName))}`,
    'ambiguous-name'
  )
}

export function shortId(id: string): string {
  return `~${id.slice(-SHORT_ID)}`
}

/** @throws NodeError `not-found`, which lists the devices with that nickname, unless only this node has it */
function ownMember(members: readonly GroupMember[], typed: string, self: string | undefined): GroupMember {
  const called = members.flatMap(member =>
    member.devices.filter(({ nickname }) => isSame(nickname, typed)).map(device => ({ member, device }))
  )
  const [only, another] = called
  if (only !== undefined && another === undefined && only.device.peerId === self) return only.member
  const hints = called.map(
    ({ member, device }) => `${peerName(device)} uses the invitation ${member.label ?? shortId(member.id)}`
  )
  const rest =
    hints.length > 0 ? `but ${formatPathList(hints)}` : 'and no invitation id or device matches that text'
  throw notFound(`no invitation has the label ${typed}, ${rest}; see: p2pnode group members`)
}

function isSame(name: string | null, typed: string): boolean {
  return name?.normalize().toLowerCase() === typed.normalize().toLowerCase()
}

function isNamed({ id, label, devices }: GroupMember, typed: string): boolean {
  const [name, end] = splitName(typed)
  if (name === '' && end.length >= SHORT_ID && id.endsWith(end)) return true
  return devices.some(
    device => isIdentified(device, typed) || (label === null && isSame(device.nickname, typed))
  )
}

function isIdentified({ peerId, nickname }: GroupDevice, typed: string): boolean {
  const [name, end] = splitName(typed)
  // The nickname of a device is not known while it is offline.
  const isNameRight = name === '' || nickname === null || isSame(nickname, name)
  return (
    peerId === typed ||
    (typed.includes('~') && end.length >= SHORT_PEER && peerId.endsWith(end) && isNameRight)
  )
}

function splitName(typed: string): [name: string, end: string] {
  const tilde = typed.lastIndexOf('~')
  return [typed.slice(0, Math.max(0, tilde)), typed.slice(tilde + 1)]
}
