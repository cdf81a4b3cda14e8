import assert from 'node:assert/strict'
import * as fc from 'fast-check'
import { WireError } from '../../../src/wire/errors.ts'
import { formatInvitation, parseInvitation } from '../../../src/wire/group-message.ts'
import {
  decodeDeviceRecord,
  decodeFolderAnnouncement,
  decodeGroupInternetSetting,
  decodeMembersMessage,
  encodeDeviceRecord,
  encodeFolderAnnouncement,
  encodeGroupInternetSetting,
  encodeMembersMessage,
  MAX_DEVICE_RECORDS,
  MAX_DEVICE_STATES,
  MAX_GROUP_FOLDERS
} from '../../../src/wire/members-message.ts'
import { PEER } from '../../support/api-samples.ts'

const bytes = (length: number) => new Uint8Array(length).fill(7)
const dht = { secret: bytes(32), nodes: ['dht.example.org:49737', '11.1.0.1:1'] }

describe('group member messages', () => {
  it('survive a round trip at their maximum size', () => {
    const message = {
      states: Array(MAX_DEVICE_STATES).fill({ peer: PEER, seq: 2 ** 52, hops: 8, seenS: 2 ** 31 }),
      records: Array(MAX_DEVICE_RECORDS).fill(bytes(4096)),
      internet: bytes(4096),
      wanted: [PEER]
    }
    assert.deepEqual(decodeMembersMessage(encodeMembersMessage(message)), message)
    const option = { ...dht, seq: 3, isOn: true }
    assert.deepEqual(decodeGroupInternetSetting(encodeGroupInternetSetting(option)), option)
    const ticket = { invitation: bytes(200), membership: bytes(200) }
    const record = {
      seq: 1,
      nickname: 'ñu',
      ticket,
      addresses: ['/ip4/11.1.0.1/tcp/1'],
      dhtKey: 'ab'.repeat(32),
      folders: Array(MAX_GROUP_FOLDERS).fill({ announcement: bytes(512), share: '01234567' })
    }
    assert.deepEqual(decodeDeviceRecord(encodeDeviceRecord(record)), record)
    const folder = { nonce: bytes(16), name: '夏'.repeat(64), isInbox: true }
    assert.deepEqual(decodeFolderAnnouncement(encodeFolderAnnouncement(folder)), folder)
  })

  it('throw only WireError for arbitrary bytes', async () => {
    await fc.assert(
      fc.property(fc.uint8Array({ maxLength: 64 }), input => {
        for (const decode of [
          decodeMembersMessage,
          decodeGroupInternetSetting,
          decodeDeviceRecord,
          decodeFolderAnnouncement
        ])
          try {
            decode(input)
          } catch (error) {
            assert.ok(error instanceof WireError)
          }
      })
    )
  })

  it('can list DHT nodes in an invitation, which is rejected if a node address is not a valid HOST:PORT', () => {
    const link = {
      invitation: bytes(100),
      secret: bytes(32),
      name: 'family',
      addresses: [],
      rendezvous: dht
    }
    assert.deepEqual(parseInvitation(formatInvitation(link)), link)
    for (const node of ['1.2.3.4@host:1', 'host', 'host:0', 'host:65536', 'host:1\n', '[::1]:1'])
      assert.throws(
        () => parseInvitation(formatInvitation({ ...link, rendezvous: { ...dht, nodes: [node] } })),
        WireError
      )
  })
})
