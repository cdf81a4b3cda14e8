import assert from 'node:assert/strict'
import { randomBytes } from 'node:crypto'
import { type CliNode, startCliNode } from '../../support/cli-node.ts'

describe('groups on the command line', () => {
  let cli: CliNode
  before(async () => {
    cli = await startCliNode()
  })
  after(() => cli[Symbol.asyncDispose]())

  it('does not repeat an invitation that was pasted in the wrong place', async () => {
    const secret = randomBytes(240).toString('base64url')
    const lines = [
      'LINK',
      'help LINK',
      'group LINK',
      'group join x LINK',
      'status --LINK',
      'search x --timeout LINK',
      'start --listen LINK',
      'start --config LINK'
    ]
    for (const line of lines)
      for (const flag of ['--quiet', '--json', '--verbose']) {
        const { code, out, err } = await cli.command(
          `${flag} ${line.replace('LINK', `p2pnode-group:${secret}`)}`
        )
        assert.notEqual(code, 0, line)
        assert.ok(
          !(out + err).includes(secret.slice(0, 8)) && !(out + err).includes(secret.slice(-8)),
          out + err
        )
      }
  })
})
