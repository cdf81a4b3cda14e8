import assert from 'node:assert/strict'
import { mkdtemp, rm, writeFile } from 'node:fs/promises'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { CID, PEER } from '../../support/api-samples.ts'
import { type CliNode, startCliNode } from '../../support/cli-node.ts'

describe('the CLI, in its commands for teaching distributed systems,', () => {
  let cli: CliNode
  let folder: string

  beforeEach(async () => {
    cli = await startCliNode()
    folder = await mkdtemp(join(tmpdir(), 'p2pnode-numbers-'))
  })

  afterEach(async () => {
    await cli[Symbol.asyncDispose]()
    await rm(folder, { recursive: true })
  })

  it("prints the DHT routing table, the peers closest to a key, the providers of a cid and the node's ring neighbours", async () => {
    for (const line of ['dht', 'dht table', 'dht closest summer', `dht providers ${CID}`]) {
      const { code, out } = await cli.command(line)
      assert.equal(code, 0, line)
      assert.match(out, new RegExp(`SAME BITS.*\n90 +3 +.*${PEER}`), line)
    }
    assert.match((await cli.command('ring')).out, /successor, predecessor/)
    assert.equal(JSON.parse((await cli.command('ring --json')).out).successor.peerId, PEER)
  })

  it('stores the numbers in a file with `value add --file`, and refuses ambiguous formats such as decimal commas', async () => {
    const cases: [string, string[]][] = [
      ['12\n-3.5\r\n\n7\n', ['12', '-3.5', '7']],
      ['12-7-30', ['12', '7', '30']],
      ['-3 - 5--2', ['-3', '5', '-2']],
      ['12 -3.5', ['12', '-3.5']],
      ['5\t-3\t\u22121', ['5', '-3', '-1']],
      ['5-7-30-', ['5', '7', '30']],
      ['5-\n7-\n', ['5', '7']],
      ['1- 2\n3- 4', ['1', '2', '3', '4']],
      ['# mine\n1, -2,\n3;4 # more\n"5","6"\n7,8,9', ['1', '-2', '3', '4', '5', '6', '7', '8', '9']]
    ]
    const path = join(folder, 'numbers.txt')
    for (const [text, numbers] of cases) {
      await writeFile(path, text)
      assert.equal((await cli.command(`value add --file ${path}`)).code, 0, text)
      assert.deepEqual(cli.node.calls.at(-1), ['addValues', numbers])
    }
    const refused = {
      abc: /"abc" is not a number/,
      '1,5': /decimal comma/,
      '1,5;2,5': /decimal comma/,
      '1,5 2,5': /decimal comma/,
      '"1,5","2"': /decimal comma/,
      '1,234,567': /thousands/,
      '1. 50': /numbered list/,
      '12 345': /thousands/,
      '2024-01-05': /date/,
      '- 5': /"-" is not a number/,
      '1e-3': /exponent/,
      '3.5-': /trailing minus/,
      '1;#N/A;2': /"#N\/A" is not a number/
    }
    for (const [text, reason] of Object.entries(refused)) {
      await writeFile(path, `12\n7\n${text}\n`)
      const { code, err } = await cli.command(`value add --file ${path}`)
      assert.equal(code, 2, text)
      assert.match(err, /numbers.txt, line 3: /)
      assert.match(err, reason)
    }
  })

  it('stores 10,000 numbers from one file', async () => {
    const path = join(folder, 'numbers.txt')
    await writeFile(path, '1234567890\n'.repeat(10_000))
    assert.equal((await cli.command(`value add --file ${path}`)).code, 0)
    assert.equal(cli.node.namedValues.filter(({ value }) => value === '1234567890').length, 10_000)
  })
})
