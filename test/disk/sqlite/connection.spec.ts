import assert from 'node:assert/strict'
import { connect } from '../../../src/adapters/sqlite/connection.ts'

describe('A database connection', () => {
  it("asks macOS to flush the drive's cache", () => {
    using database = connect(':memory:')
    assert.equal(database.prepare('pragma fullfsync').get()?.fullfsync, 1)
  })
})
