import assert from 'node:assert/strict'
import { SavedFolders, type SavedFoldersPorts } from '../../../../../src/node/files/listings/saved-folders.ts'

describe('the saved state of a folder', () => {
  const folder = { peerId: 'ana', path: 'Work/notes', share: '0000000a' }
  const saved = new SavedFolders({
    placements: { of: () => [] },
    states: { groupsAround: () => [] },
    follows: () => [
      {
        id: 'f1',
        name: 'notes',
        path: '/notes',
        place: { peerId: 'ana', shareId: folder.share, path: 'notes' }
      }
    ],
    onError: assert.ifError
  } as unknown as SavedFoldersPorts)

  it('is reported only to administrators', async () => {
    assert.deepEqual(await saved.lookupFor({})([folder], false), { followed: 'f1' })
    assert.deepEqual(await saved.lookupFor({ publicOnly: true })([folder], false), {})
  })

  it('does not apply to another share of the same name', async () => {
    assert.deepEqual(await saved.lookupFor({})([{ ...folder, share: '0000000b' }], false), {})
  })
})
