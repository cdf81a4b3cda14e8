import { ENTRY_CODEC, ENTRY_KEY_CODEC, type Entry, type EntryKey } from './entry.ts'
import { WireError } from './errors.ts'
import * as form from './form.ts'
import { codecOf } from './frame.ts'
import * as pb from './generated/catalog.js'
import { MAX_ANNOUNCEMENT_BYTES, MAX_DELTA_ENTRIES, MAX_ENVELOPE_BYTES } from './limits.ts'

/** The `baseSeq` of changes to an empty catalog. No head has this `seq`, which is a timestamp. */
export const EMPTY_BASE_SEQ = 1

/** A provider's message on the pubsub topic: its new catalog head, and the changes since an earlier head. */
export interface Announcement {
  /** The signed envelope of the new catalog head. */
  head: Uint8Array
  /**
   * The `seq` of the catalog head that the announced changes apply to. If 0, no changes are included, and the
   * receiver pulls the catalog pages that it lacks.
   */
  baseSeq: number
  added: Entry[]
  removed: EntryKey[]
}

const ANNOUNCEMENT = form.record<Announcement, pb.Announcement>(
  {
    head: form.bytes(MAX_ENVELOPE_BYTES),
    baseSeq: form.count,
    added: form.list(ENTRY_CODEC, MAX_DELTA_ENTRIES),
    removed: form.list(ENTRY_KEY_CODEC, MAX_DELTA_ENTRIES)
  },
  checkBase
)

/**
 * @throws WireError `too-many` or `too-long` if the delta is too large for the topic; the announcement is
 *   then sent with `baseSeq` 0 and no delta
 */
export const [encodeAnnouncement, decodeAnnouncement] = codecOf(
  pb.Announcement,
  ANNOUNCEMENT,
  MAX_ANNOUNCEMENT_BYTES,
  'announcement'
)

function checkBase({ baseSeq, added, removed }: Announcement): void {
  if (baseSeq === 0 && added.length + removed.length > 0) {
    throw new WireError({ code: 'malformed', field: 'baseSeq' })
  }
}
