import assert from 'node:assert/strict'
import { mimeType } from '../../../src/adapters/files/share/mime-type.ts'

describe('mimeType', () => {
  it('derives the type from the file extension, and returns application/octet-stream for a name without an extension', () => {
    for (const [name, expected] of [
      ['film.MP4', 'video/mp4'],
      ['in/a.folder/film.mp4', 'video/mp4'],
      ['site.key', 'application/vnd.apple.keynote'],
      ['key', 'application/octet-stream'],
      ['map', 'application/octet-stream'],
      ['.map', 'application/octet-stream'],
      ['in/key', 'application/octet-stream']
    ] as const)
      assert.equal(mimeType(name), expected, name)
  })
})
