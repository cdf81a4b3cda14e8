/**
 * Messages of `/p2pnode/members/1.0.0`, and the statements that they carry.
 */

import type { PeerKey } from '../base/ports.ts'
import { MAX_RENDEZVOUS_NODES } from '../base/rendezvous-nodes.ts'
import {
  addressesFromBytes,
  addressesToBytes,
  bytesToHex,
  count,
  exactly,
  hexToBytes,
  MAX_UINT32,
  nicknameFromBytes,
  nicknameToBytes,
  some,
  textFromBytes,
  textToBytes,
  whole
} from './fields.ts'
import { type FrameRules, parseFrame, writeFrame } from './frame.ts'
import * as pb from './generated/group.js'
import {
  checkedTicket,
  type RendezvousPlace,
  rendezvousFromWire,
  rendezvousToWire,
  type Ticket
} from './group-message.ts'
import { peerFromBytes, peerToBytes } from './ids.ts'
import { MAX_SHARE_ID_BYTES } from './limits.ts'

export const MAX_DEVICE_STATES = 256
export const MAX_DEVICE_RECORDS = 16
export const MAX_DEVICE_ADDRESSES = 4
export const MAX_MEMBERS_FRAME_BYTES = 96 * 1024
/** Of the records in one message, together. */
export const MAX_RECORDS_BYTES = 64 * 1024
/** That one device has joined. */
export const MAX_GROUP_FOLDERS = 32
export const NONCE_BYTES = 16
/** These three include the envelope. */
const MAX_OPTION_BYTES = 4096
const MAX_RECORD_BYTES = 24 * 1024
const MAX_ANNOUNCEMENT_BYTES = 512
const MAX_FOLDER_NAME_BYTES = 192
const DHT_KEY_BYTES = 32

export interface InternetOption extends RendezvousPlace {
  seq: number
  isOn: boolean
}

export interface DeviceRecord {
  seq: number
  nickname: string
  ticket: Ticket
  addresses: string[]
  /** Hex. */
  dhtKey?: string | undefined
  folders?: FolderPointer[] | undefined
}

export interface FolderPointer {
  /** The creator's envelope. */
  announcement: Uint8Array
  /** Empty if the device adds nothing. */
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
const MESSAGE: FrameRules<pb.MembersMessage> = {
  field: 'frame',
  maxBytes: MAX_MEMBERS_FRAME_BYTES,
  lists: { states: MAX_DEVICE_STATES, records: MAX_DEVICE_RECORDS, wanted: MAX_DEVICE_STATES }
}

export function encodeInternetOption({ seq, isOn, ...place }: InternetOption): Uint8Array {
  return writeFrame(
    pb.InternetOption,
    { seq: count(seq, 'seq'), on: isOn, ...rendezvousToWire(place) },
    OPTION
  )
}

export function decodeInternetOption(bytes: Uint8Array): InternetOption {
  const { seq, on, secret, nodes } = parseFrame(pb.InternetOption, bytes, OPTION)
  return { seq: count(seq, 'seq'), isOn: on, ...rendezvousFromWire(secret, nodes) }
}

export function encodeFolderAnnouncement({ nonce, name, isInbox }: FolderAnnouncement): Uint8Array {
  const announcement = {
    nonce: exactly(nonce, 'nonce', NONCE_BYTES),
    name: textToBytes(name, 'name', MAX_FOLDER_NAME_BYTES),
    inbox: isInbox
  }
  return writeFrame(pb.FolderAnnouncement, announcement, ANNOUNCEMENT)
}

export function decodeFolderAnnouncement(bytes: Uint8Array): FolderAnnouncement {
  const { nonce, name, inbox } = parseFrame(pb.FolderAnnouncement, bytes, ANNOUNCEMENT)
  return {
    nonce: exactly(nonce, 'nonce', NONCE_BYTES),
    name: textFromBytes(some(name, 'name', MAX_FOLDER_NAME_BYTES), 'name', MAX_FOLDER_NAME_BYTES),
    isInbox: inbox
  }
}

export function encodeDeviceRecord({
  seq,
  nickname,
  ticket,
  addresses,
  dhtKey,
  folders = []
}: DeviceRecord): Uint8Array {
  const record = {
    seq: count(seq, 'seq'),
    nickname: nicknameToBytes(nickname),
    ...checkedTicket(ticket),
    addresses: addressesToBytes(addresses, MAX_DEVICE_ADDRESSES),
    ...(dhtKey !== undefined && { dhtKey: hexToBytes(dhtKey, 'dhtKey', DHT_KEY_BYTES) }),
    folders: folders.map(({ announcement, share }) => ({
      announcement: some(announcement, 'announcement', MAX_ANNOUNCEMENT_BYTES),
      share: textToBytes(share, 'share', MAX_SHARE_ID_BYTES)
    }))
  }
  return writeFrame(pb.DeviceRecord, record, RECORD)
}

export function decodeDeviceRecord(bytes: Uint8Array): DeviceRecord {
  const { seq, nickname, addresses, dhtKey, folders, ...ticket } = parseFrame(pb.DeviceRecord, bytes, RECORD)
  return {
    seq: count(seq, 'seq'),
    nickname: nicknameFromBytes(nickname),
    ticket: checkedTicket(ticket),
    addresses: addressesFromBytes(addresses),
    dhtKey: dhtKey.length === 0 ? undefined : bytesToHex(exactly(dhtKey, 'dhtKey', DHT_KEY_BYTES)),
    ...(folders.length > 0 && {
      folders: folders.map(({ announcement, share }) => ({
        announcement: some(announcement, 'announcement', MAX_ANNOUNCEMENT_BYTES),
        share: textFromBytes(share, 'share', MAX_SHARE_ID_BYTES)
      }))
    })
  }
}

export function encodeMembersMessage({ states, records, internet, wanted }: MembersMessage): Uint8Array {
  const message = {
    states: states.map(({ peer, seq, hops, seenS }) => ({
      peer: peerToBytes(peer),
      seq: count(seq, 'seq'),
      hops: whole(hops, 'hops', 0, MAX_UINT32),
      seenS: whole(seenS, 'seenS', 0, MAX_UINT32)
    })),
    records: records.map(record => some(record, 'records', MAX_RECORD_BYTES)),
    ...(internet && { internet: some(internet, 'internet', MAX_OPTION_BYTES) }),
    wanted: wanted.map(peer => peerToBytes(peer, 'wanted'))
  }
  return writeFrame(pb.MembersMessage, message, MESSAGE)
}

export function decodeMembersMessage(bytes: Uint8Array): MembersMessage {
  const { states, records, internet, wanted } = parseFrame(pb.MembersMessage, bytes, MESSAGE)
  return {
    states: states.map(({ peer, seq, hops, seenS }) => ({
      peer: peerFromBytes(peer),
      seq: count(seq, 'seq'),
      hops,
      seenS
    })),
    records: records.map(record => some(record, 'records', MAX_RECORD_BYTES)),
    internet: internet.length === 0 ? undefined : some(internet, 'internet', MAX_OPTION_BYTES),
    wanted: wanted.map(peer => peerFromBytes(peer, 'wanted'))
  }
}
