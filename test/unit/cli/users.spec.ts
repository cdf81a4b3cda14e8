import assert from 'node:assert/strict'
import { PassThrough, Readable } from 'node:stream'
import { readNewPassword } from '../../../src/cli/input/secret.ts'
import { aProcessContext } from '../../support/cli-context.ts'
import { type CliNode, startCliNode } from '../../support/cli-node.ts'

describe('the `user` command', () => {
  let cli: CliNode

  beforeEach(async () => {
    cli = await startCliNode()
  })

  afterEach(async () => await cli[Symbol.asyncDispose]())

  const typed = (text: string) => ({ stdin: Readable.from([text]) })

  it('adds, lists and removes accounts, with a password from standard input @slow', async () => {
    const added = await cli.command('user add ana --role viewer', typed('blue danube\n'))
    assert.deepEqual([added.code, added.out], [0, 'added ana as viewer\n'])
    assert.match((await cli.command('user')).out, /ana +viewer/)
    const again = await cli.command('user passwd ana', typed('another one'))
    assert.deepEqual([again.code, again.out], [0, 'ana has a new password\n'])
    cli.node.uploaded = ['/downloads/dropped/notes.txt']
    const removed = await cli.command('user rm ana')
    assert.equal(removed.code, 0)
    assert.match(removed.err, /still shared \(1\):\s+\/downloads\/dropped\/notes\.txt/)
    assert.match((await cli.command('user ls')).err, /user add NAME/)
  })

  it('rejects a short or missing password, an unknown role and an unknown user', async () => {
    const short = await cli.command('user add ana', typed('short\n'))
    assert.equal(short.code, 2)
    assert.match(short.err, /password/)
    assert.ok(!short.err.includes('short'), short.err)
    assert.match((await cli.command('user add ana', typed(''))).err, /no password was given/)
    assert.equal((await cli.command('user add ana --role root', typed('blue danube\n'))).code, 2)
    assert.equal((await cli.command('user rm bob')).code, 2)
  })
})

describe('the password prompt', () => {
  const type = async (...lines: string[]) => {
    const stdin = Object.assign(new PassThrough(), { isTTY: true })
    const proc = aProcessContext({ stdin })
    const password = readNewPassword(proc)
    for (const line of lines) stdin.write(`${line}\r`)
    return { password: await password, shown: proc.printed.err + proc.printed.out }
  }

  it('prompts twice and does not echo the password', async () => {
    const { password, shown } = await type('blue danube', 'blue danube')
    assert.equal(password, 'blue danube')
    assert.equal(shown, 'password: \nconfirm password: \n')
  })

  it('rejects mismatched passwords, and aborts on Ctrl-C', async () => {
    await assert.rejects(type('blue danube', 'blue donau'), /do not match/)
    await assert.rejects(type('blue\x03'), { code: 'interrupted' })
  })
})
