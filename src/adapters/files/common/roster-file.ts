/**
 * Stores the member records and catalog heads of a group's devices. Other members resend them if they are
 * lost.
 */
import * as z from 'zod'
import type { RosterEntry } from '../../../node/network/group/roster.ts'
import { base64Bytes } from './group-file.ts'
import { JsonFile, type StateFileOptions } from './state-files.ts'

const RECORD = z.object({
  seq: z.number(),
  nickname: z.string(),
  addresses: z.array(z.string()),
  dhtKey: z.string().optional(),
  folders: z.array(z.object({ announcement: base64Bytes, share: z.string() })).optional(),
  hasLeft: z.literal(true).optional(),
  envelope: base64Bytes
})
const ENTRIES = z.array(
  z.object({ peer: z.string(), record: RECORD.optional(), seenAt: z.number().optional() })
)
const HEADS = z.array(base64Bytes)

/** `members.json`: the records of the group's members. */
export class RosterFile extends JsonFile<RosterEntry[]> {
  constructor(path: string, options: StateFileOptions) {
    super(path, { schema: ENTRIES, empty: [], encode: entries => ENTRIES.encode(entries) }, options)
  }
}

/** `kept-heads.json`: the signed catalog heads of the group's devices. */
export class MemberHeadsFile extends JsonFile<Uint8Array[]> {
  constructor(path: string, options: StateFileOptions) {
    super(path, { schema: HEADS, empty: [], encode: envelopes => HEADS.encode(envelopes as never) }, options)
  }
}
