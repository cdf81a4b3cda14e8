import assert from 'node:assert/strict'
import {
  decodeFollowMessage,
  decodeVersion,
  encodeFollowMessage,
  encodeVersion,
  type FollowMessage,
  MAX_LISTED_VERSIONS,
  MAX_MISSING_CIDS
} from '../../../src/wire/follow-message.ts'
import * as pb from '../../../src/wire/generated/follow.js'
import {
  MAX_FOLLOWED_PATH_BYTES,
  MAX_SHARE_ID_BYTES,
  MAX_UNREADABLE_PATHS,
  MAX_UPSTREAM_FOLDERS,
  MAX_VERSION_ENVELOPE_BYTES
} from '../../../src/wire/limits.ts'
import { CID, PEER } from '../../support/api-samples.ts'

/** The size of an envelope's key, signature and payload type, in bytes. */
const ENVELOPE_OVERHEAD = 160
const LARGEST = {
  share: 's'.repeat(MAX_SHARE_ID_BYTES),
  path: 'p'.repeat(MAX_FOLLOWED_PATH_BYTES),
  seq: Number.MAX_SAFE_INTEGER,
  root: CID,
  issuedAt: Number.MAX_SAFE_INTEGER,
  restricted: true,
  unreadable: Array(MAX_UNREADABLE_PATHS).fill('0123456789abcdef')
}

describe('the codec for folder subscription messages', () => {
  it('round-trips its messages', () => {
    const messages: FollowMessage[] = [
      { type: 'ask', author: PEER, folder: { cid: CID, name: 'Fotos ñ' }, after: 0, wait: false },
      { type: 'ask', author: PEER, folder: { share: 'a1', path: '2026/May' }, after: 2 ** 45, wait: true },
      {
        type: 'ask',
        author: PEER,
        folder: { share: 'a', path: '' },
        after: 1,
        wait: true,
        held: Uint8Array.of(1)
      },
      { type: 'no-newer', reason: 'current', root: CID },
      {
        type: 'no-newer',
        reason: 'current',
        upstream: {
          folders: Array(MAX_UPSTREAM_FOLDERS).fill({
            author: PEER,
            share: LARGEST.share,
            path: LARGEST.path
          }),
          isComplete: false
        }
      },
      { type: 'newer', envelope: Uint8Array.of(1, 2) },
      {
        type: 'newer',
        envelope: new Uint8Array(MAX_VERSION_ENVELOPE_BYTES),
        missing: Array(MAX_MISSING_CIDS).fill(CID)
      },
      {
        type: 'ask',
        author: PEER,
        folder: { share: '-', path: '' },
        after: 1,
        wait: false,
        list: { offset: 0 },
        once: true
      },
      {
        type: 'no-newer',
        reason: 'unknown',
        listed: { envelopes: [Uint8Array.of(1), Uint8Array.of(2)], next: 130 }
      },
      { type: 'no-newer', reason: 'unavailable' }
    ]
    for (const message of messages)
      assert.deepEqual(decodeFollowMessage(encodeFollowMessage(message)), message)
  })

  it('encodes the largest folder version within the size limit of a signed envelope', () => {
    assert.deepEqual(decodeVersion(encodeVersion(LARGEST)), LARGEST)
    assert.ok(encodeVersion(LARGEST).length + ENVELOPE_OVERHEAD <= MAX_VERSION_ENVELOPE_BYTES)
  })

  it('rejects too many listed versions or missing files', () => {
    const newer = pb.FollowMessage.decode(
      encodeFollowMessage({ type: 'newer', envelope: Uint8Array.of(1), missing: [CID] })
    ).newer!
    const oversized = [
      { newer: { ...newer, missing: Array(MAX_MISSING_CIDS + 1).fill(newer.missing[0]) } },
      {
        noNewer: { reason: 2, versions: Array(MAX_LISTED_VERSIONS + 1).fill(Uint8Array.of(1)) } as pb.NoNewer
      }
    ]
    for (const message of oversized)
      assert.throws(() => decodeFollowMessage(pb.FollowMessage.encode(message)), { name: 'WireError' })
  })

  it('rejects a folder version that exceeds a limit', () => {
    const wire = pb.Version.decode(encodeVersion(LARGEST))
    const faults = [
      { share: new Uint8Array() },
      { path: new Uint8Array(MAX_FOLLOWED_PATH_BYTES + 1).fill(97) },
      { root: Uint8Array.of(1) },
      { unreadable: [Uint8Array.of(1)] },
      { unreadable: [...wire.unreadable, new Uint8Array(8)] }
    ]
    for (const fault of faults)
      assert.throws(() => decodeVersion(pb.Version.encode({ ...wire, ...fault })), { name: 'WireError' })
  })
})
