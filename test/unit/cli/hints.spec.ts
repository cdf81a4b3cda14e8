import assert from 'node:assert/strict'
import { resolve } from 'node:path'
import { commandFor, PROGRAM, withInvocation } from '../../../src/cli/invocation.ts'
import { Output } from '../../../src/cli/output.ts'
import { aWorld } from '../../support/cli-world.ts'

const cwd = resolve(PROGRAM, '../..')

describe('suggested commands', () => {
  it('name the program and the data folder, except in a pipe', () => {
    const world = aWorld({ cwd }, true)
    const out = new Output(world, { json: false, quiet: false, verbose: false, dataFolder: '/a b' })
    const [text, pasteable] = ['see: p2pnode shares\n', "see: bin/p2pnode --data '/a b' shares\n"]
    out.note(text.trim())
    out.result({}, () => text)
    Object.assign(world.stdout, { isTTY: true })
    out.result({}, () => text)
    assert.deepEqual(world.printed, { err: pasteable, out: text + pasteable })
  })

  it('stay unchanged if they are for somebody else, or complete already', () => {
    const world = aWorld({ cwd })
    for (const text of [
      'they run: p2pnode group join LINK',
      'ask the founder to run p2pnode group internet on',
      `run: ${commandFor(world, '/d', 'start')}`
    ])
      assert.equal(withInvocation(text, world, '/d'), text)
  })
})
