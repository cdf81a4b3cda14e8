import type { PeerKey } from '../base/ports.ts'
import { MAX_RENDEZVOUS_NODES } from '../base/rendezvous-nodes.ts'
import {
  bytesToHex,
  checkedCount,
  fixedBytes,
  hexToBytes,
  nonEmptyBytes,
  textFromBytes,
  textToBytes
} from './fields.ts'
import * as form from './form.ts'
import { codecOf, type FrameRules, parseFrame, writeFrame } from './frame.ts'
import * as pb from './generated/group.js'
import {
  checkedTicket,
  type RendezvousPoint,
  rendezvousFromWire,
  rendezvousToWire,
  type Ticket
} from './group-message.ts'
import { MAX_SHARE_ID_BYTES } from './limits.ts'

export const MAX_DEVICE_STATES = 256
export const MAX_DEVICE_RECORDS = 16
export const MAX_DEVICE_ADDRESSES = 4
export const MAX_MEMBERS_FRAME_BYTES = 96 * 1024
/** The maximum total size of the member records in one message. */
export const MAX_RECORDS_BYTES = 64 * 1024
/** The maximum number of group folders that one device can join. */
export const MAX_GROUP_FOLDERS = 32
export const NONCE_BYTES = 16
/**
 * The maximum sizes of a group option, a member record and a folder announcement, each including its signed
 * envelope.
 */
const MAX_OPTION_BYTES = 4096
const MAX_RECORD_BYTES = 24 * 1024
const MAX_ANNOUNCEMENT_BYTES = 512
const MAX_FOLDER_NAME_BYTES = 192
const DHT_KEY_BYTES = 32

export interface GroupInternetSetting extends RendezvousPoint {
  seq: number
  isOn: boolean
}

export interface DeviceRecord {
  seq: number
  nickname: string
  ticket: Ticket
  addresses: string[]
  /** The device's DHT key, in hex. */
  dhtKey?: string | undefined
  folders?: FolderPointer[] | undefined
  hasLeft?: true | undefined
}

export interface FolderPointer {
  /** The folder announcement, in the envelope signed by its creator. */
  announcement: Uint8Array
  /** The id of the device's share in the folder. Empty if the device contributes no files. */
  share: string
}

export interface FolderAnnouncement {
  nonce: Uint8Array
  name: string
  isInbox: boolean
}

export interface DeviceState {
  peer: PeerKey
  seq: number
  hops: number
  seenS: number
}

export interface MembersMessage {
  states: DeviceState[]
  records: Uint8Array[]
  internet?: Uint8Array | undefined
  wanted: PeerKey[]
}

const OPTION: FrameRules<pb.InternetOption> = {
  field: 'internet',
  maxBytes: MAX_OPTION_BYTES,
  lists: { nodes: MAX_RENDEZVOUS_NODES }
}
const RECORD: FrameRules<pb.DeviceRecord> = {
  field: 'record',
  maxBytes: MAX_RECORD_BYTES,
  lists: { addresses: MAX_DEVICE_ADDRESSES, folders: MAX_GROUP_FOLDERS }
}
const ANNOUNCEMENT: FrameRules<pb.FolderAnnouncement> = {
  field: 'folder',
  maxBytes: MAX_ANNOUNCEMENT_BYTES,
  lists: {}
}

const ADDRESSES = form.list(form.address, MAX_DEVICE_ADDRESSES)
const POINTER = form.record<FolderPointer, pb.FolderPointer>({
  announcement: form.bytes(MAX_ANNOUNCEMENT_BYTES),
  share: form.text(MAX_SHARE_ID_BYTES)
})
const STATE = form.record<DeviceState, pb.DeviceState>({
  peer: form.peer,
  seq: form.count,
  hops: form.uint32,
  seenS: form.uint32
})
const MESSAGE = form.record<MembersMessage, pb.MembersMessage>({
  states: form.list(STATE, MAX_DEVICE_STATES),
  records: form.list(form.bytes(MAX_RECORD_BYTES), MAX_DEVICE_RECORDS),
  internet: form.optionalAsEmpty(form.bytes(MAX_OPTION_BYTES), form.NO_BYTES),
  wanted: form.list(form.peer, MAX_DEVICE_STATES)
})

export const [encodeMembersMessage, decodeMembersMessage] = codecOf(
  pb.MembersMessage,
  MESSAGE,
  MAX_MEMBERS_FRAME_BYTES
)

export function encodeGroupInternetSetting({ seq, isOn, ...rendezvous }: GroupInternetSetting): Uint8Array {
  return writeFrame(
    pb.InternetOption,
    { seq: checkedCount(seq, 'seq'), on: isOn, ...rendezvousToWire(rendezvous) },
    OPTION
  )
}

export function decodeGroupInternetSetting(bytes: Uint8Array): GroupInternetSetting {
  const { seq, on, secret, nodes } = parseFrame(pb.InternetOption, bytes, OPTION)
  return { seq: checkedCount(seq, 'seq'), isOn: on, ...rendezvousFromWire(secret, nodes) }
}

export function encodeFolderAnnouncement({ nonce, name, isInbox }: FolderAnnouncement): Uint8Array {
  const announcement = {
    nonce: fixedBytes(nonce, 'nonce', NONCE_BYTES),
    name: textToBytes(name, 'name', MAX_FOLDER_NAME_BYTES),
    inbox: isInbox
  }
  return writeFrame(pb.FolderAnnouncement, announcement, ANNOUNCEMENT)
}

export function decodeFolderAnnouncement(bytes: Uint8Array): FolderAnnouncement {
  const { nonce, name, inbox } = parseFrame(pb.FolderAnnouncement, bytes, ANNOUNCEMENT)
  return {
    nonce: fixedBytes(nonce, 'nonce', NONCE_BYTES),
    name: textFromBytes(nonEmptyBytes(name, 'name', MAX_FOLDER_NAME_BYTES), 'name', MAX_FOLDER_NAME_BYTES),
    isInbox: inbox
  }
}

export function encodeDeviceRecord({
  seq,
  nickname,
  ticket,
  addresses,
  dhtKey,
  folders = [],
  hasLeft
}: DeviceRecord): Uint8Array {
  const record = {
    seq: checkedCount(seq, 'seq'),
    nickname: form.nickname.toWire(nickname, 'nickname'),
    ...checkedTicket(ticket),
    addresses: ADDRESSES.toWire(addresses, 'addresses'),
    ...(dhtKey !== undefined && { dhtKey: hexToBytes(dhtKey, 'dhtKey', DHT_KEY_BYTES) }),
    folders: folders.map(each => POINTER.toWire(each, 'folders')),
    hasLeft: hasLeft === true
  }
  return writeFrame(pb.DeviceRecord, record, RECORD)
}

export function decodeDeviceRecord(bytes: Uint8Array): DeviceRecord {
  const { seq, nickname, addresses, dhtKey, folders, hasLeft, ...ticket } = parseFrame(
    pb.DeviceRecord,
    bytes,
    RECORD
  )
  return {
    seq: checkedCount(seq, 'seq'),
    nickname: form.nickname.fromWire(nickname, 'nickname'),
    ticket: checkedTicket(ticket),
    addresses: ADDRESSES.fromWire(addresses, 'addresses'),
    dhtKey: dhtKey.length === 0 ? undefined : bytesToHex(fixedBytes(dhtKey, 'dhtKey', DHT_KEY_BYTES)),
    ...(hasLeft && { hasLeft }),
    ...(folders.length > 0 && {
      folders: folders.map(each => POINTER.fromWire(each, 'folders'))
    })
  }
}
