import assert from 'node:assert/strict'
import { ShareFiles } from '../../../../../src/node/files/share/share-files.ts'
import type { SavedShare } from '../../../../../src/node/files/share/share-ports.ts'

describe('ShareFiles', () => {
  it('lists a repeated file error once, and removes it when the errors of its folder or of the whole share are cleared', () => {
    const saved: SavedShare = { id: 's', path: '/s', name: 's', kind: 'share', network: 'open', to: 'all' }
    const files = new ShareFiles(saved)
    const unreadable = { path: 'a/b', message: 'it cannot be read' }
    const other = { path: 'c', message: 'it cannot be read' }
    for (const error of [unreadable, other, unreadable]) files.addError(error)
    assert.deepEqual(files.view('ready').errors, [unreadable, other])
    files.clearErrors(new Set(['a']))
    assert.deepEqual(files.view('ready').errors, [other])
    files.clearErrors()
    assert.deepEqual(files.view('ready').errors, [])
  })
})
