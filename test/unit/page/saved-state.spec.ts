import assert from 'node:assert/strict'
import { type SavedFacts, savedStateOf } from '../../../src/page/ui/saved-state.ts'
import { en } from '../../../src/page/words/en.ts'

function followed(changes: Partial<NonNullable<SavedFacts['follow']>>): SavedFacts {
  const author = { peerId: 'a', nickname: 'Ana' }
  return { follow: { state: 'up-to-date', obstacle: null, conflicts: [], pending: null, author, ...changes } }
}

describe('The state of a saved folder', () => {
  const cases: Array<[SavedFacts, string]> = [
    [{}, 'good: You have it'],
    [{ state: 'outdated' }, 'wait: Update available'],
    [{ state: 'conflict', conflicts: 2 }, 'bad: 2 conflicts'],
    [{ state: 'missing' }, 'plain: Moved or deleted'],
    [{ state: 'incomplete' }, 'wait: Incomplete'],
    [{ state: 'unreadable' }, 'bad: Cannot be read'],
    [followed({}), 'good: Kept up to date'],
    [followed({ conflicts: [{ path: 'a', savedAs: null }] }), 'bad: 1 conflict'],
    [followed({ state: 'needs-confirmation' }), 'bad: Confirm the update'],
    [followed({ state: 'updating' }), 'busy: Updating'],
    [followed({ obstacle: 'author-unreachable' }), 'wait: Waiting for Ana'],
    [followed({ obstacle: 'not-shared' }), 'plain: Updates stopped'],
    [followed({ unavailable: ['a'] }), 'wait: Incomplete']
  ]

  for (const [facts, expected] of cases)
    it(`can be "${expected}"`, () => {
      const { tone, text } = savedStateOf(facts, en)
      assert.equal(`${tone}: ${text}`, expected)
    })
})
