import assert from 'node:assert/strict'
import { createCtrCipher, formatEncryptedLink } from '../../../../../src/encryption/index.ts'
import type { Content } from '../../../../../src/node/api/api.ts'
import {
  EncryptedFiles,
  type EncryptedFilesPorts
} from '../../../../../src/node/files/requests/encrypted-files.ts'
import { CID_TEXT } from '../../../wire/samples.ts'

describe('an encrypted file', () => {
  it('is decrypted from any offset, and takes its name from the share link', async () => {
    const plain = Uint8Array.from({ length: 100 }, (_, i) => i)
    const key = new Uint8Array(32).fill(5)
    const encrypted = createCtrCipher(key)(plain)
    const content: Content = {
      cid: CID_TEXT,
      name: '0f.p2pe',
      size: 100,
      mime: 'application/octet-stream',
      async *read({ start = 0, end = 100 } = {}) {
        for (let at = start; at < end; at += 7) yield encrypted.subarray(at, Math.min(end, at + 7))
      },
      close: () => undefined
    }
    const link = formatEncryptedLink({ cid: CID_TEXT, key, name: 'film.mp4', addresses: [] })
    const ports = { mimeOf: (name: string) => `type of ${name}`, recordAddresses: async () => undefined }
    const film = await new EncryptedFiles(ports as unknown as EncryptedFilesPorts).open(
      { target: link },
      async ({ target }) => {
        assert.equal(target, CID_TEXT)
        return content
      }
    )
    assert.deepEqual([film.name, film.mime], ['film.mp4', 'type of film.mp4'])
    const part = Buffer.concat(await Array.fromAsync(film.read({ start: 33, end: 81 })))
    assert.deepEqual(new Uint8Array(part), plain.subarray(33, 81))
  })
})
