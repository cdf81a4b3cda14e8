import assert from 'node:assert/strict'
import { existsSync, readFileSync } from 'node:fs'
import { resolve } from 'node:path'
import { Readable } from 'node:stream'
import { EXIT_CODES } from '../../../src/client/exit-codes.ts'
import { EXAMPLE_CODE } from '../../../src/send/index.ts'
import { type CliNode, startCliNode } from '../../support/cli-node.ts'

describe('the send command', () => {
  let cli: CliNode
  beforeEach(async () => {
    cli = await startCliNode()
  })
  afterEach(() => cli[Symbol.asyncDispose]())

  it("prints the receiver's command on stdout, and progress on stderr", async () => {
    const { code, out, err } = await cli.command('send photo.jpg notes')
    assert.deepEqual([code, out], [EXIT_CODES.done, `p2pnode get ${EXAMPLE_CODE}\n`])
    assert.deepEqual(cli.node.calls, [
      ['send', { paths: [resolve('/here/photo.jpg'), resolve('/here/notes')], keep: false }]
    ])
    assert.match(err, /^photo\.jpg: waiting for the receiver$/m)
    assert.match(err, /^photo\.jpg: 50%, 6 B of 12 B, 3 B\/s, to bob~/m)
    assert.match(err, /^wrong codes tried: 1; the code expires after 5 wrong attempts$/m)
    assert.match(err, /^photo\.jpg was received by bob~/m)
  })

  it("suggests that the receiver use the sender's --bootstrap addresses, but omits those addresses from the command in --json output", async () => {
    const line = 'send photo.jpg --bootstrap 127.0.0.1:4801 --bootstrap [::1]:4801'
    const command = `p2pnode get ${EXAMPLE_CODE}`
    // Outside a group, a temporary node would send instead of this one.
    const status = {
      ...cli.node.status(),
      group: { id: 'a', name: 'class', isFounder: true, isRemoved: false }
    }
    Object.assign(cli.node, { status: () => status })

    const { out, err } = await cli.command(line, { platform: 'linux' })
    assert.equal(out, `${command}\n`)
    assert.ok(err.includes(`${command} --bootstrap 127.0.0.1:4801 --bootstrap '[::1]:4801'\n`), err)
    assert.equal((await cli.command(`${line} --json`)).objects()[0].command, command)
  })

  it('prints the access code first and `done` last with --json', async () => {
    const { out, err } = await cli.command('send photo.jpg --json')
    const lines = out
      .trimEnd()
      .split('\n')
      .map(line => JSON.parse(line))
    assert.deepEqual(lines[0], { type: 'code', code: EXAMPLE_CODE, command: `p2pnode get ${EXAMPLE_CODE}` })
    assert.deepEqual(
      lines.map(({ type }) => type),
      ['code', 'progress', 'progress', 'done']
    )
    assert.equal(err, '')
  })

  it('lists skipped files even with --quiet, and reports a transfer to a browser as "sent" rather than "arrived"', async () => {
    const errors = [{ path: 'app/link', message: 'a broken link' }]
    const { send } = cli.node
    cli.node.send = async function* (request, options) {
      assert.equal(request.secrets, true)
      for await (const event of send.call(cli.node, request, options)) {
        if (event.type === 'code') yield { ...event, errors }
        if (event.type === 'done')
          yield {
            ...event,
            errors,
            receivers: event.receivers.map(receiver => ({ ...receiver, isBrowser: true }))
          }
      }
    }
    assert.equal(
      (await cli.command('send app --with-secrets --quiet')).err,
      'not sent: app/link: a broken link\n'
    )
    const { err } = await cli.command('send app --with-secrets --web')
    assert.match(err, /was sent to a browser at .*except the items listed above/)
    assert.doesNotMatch(err, /arrived/)
  })

  it('warns of an ignore rule that excludes nothing, even with --quiet', async () => {
    const { send } = cli.node
    cli.node.send = async function* (request, options) {
      for await (const event of send.call(cli.node, request, options))
        yield event.type === 'code' ? { ...event, warnings: ['app: matches nothing'] } : event
    }

    assert.match((await cli.command('send app --quiet')).err, /^warning: app: matches nothing$/m)
  })

  it('lists a data folder in one line, and allows that a changed file was deleted', async () => {
    const errors = ['app/a/key', 'app/a/peers', 'app/b/key'].map(path => ({
      path,
      message: "ignored (a node's state)"
    }))
    const { send } = cli.node
    cli.node.send = async function* (request, options) {
      for await (const event of send.call(cli.node, request, options)) {
        if (event.type === 'code') yield { ...event, errors }
        if (event.type === 'done') yield { ...event, changed: ['app/c'] }
      }
    }

    const { err } = await cli.command('send app')

    assert.deepEqual(err.match(/^not sent.*/gm), [
      "not sent: app/a: the node's state in this folder",
      "not sent: app/b: the node's state in this folder"
    ])
    assert.match(err, /app\/c has changed or disappeared/)
  })

  it('exits on an interrupt with 0 if --keep was given, and with 130 if it was not', async () => {
    cli.node.endless = true
    for (const [line, expected] of [
      ['send photo.jpg --keep', EXIT_CODES.done],
      ['send photo.jpg', EXIT_CODES.interrupted]
    ] as const) {
      const interrupt = new AbortController()
      const ended = cli.command(line, { signal: interrupt.signal })
      while (cli.node.calls.length === 0) await new Promise(setImmediate)
      interrupt.abort()
      assert.equal((await ended).code, expected)
      cli.node.calls.length = 0
    }
  })

  it('sends piped input as a temporary file, which is deleted when the command ends', async () => {
    const seen: string[] = []
    const { send } = cli.node
    cli.node.send = (request, options) => {
      seen.push(request.paths[0] as string, readFileSync(request.paths[0] as string, 'latin1'))
      return send.call(cli.node, request, options)
    }
    assert.equal((await cli.command('send', { stdin: Readable.from(['a wórd']) })).code, EXIT_CODES.done)
    await cli.command('send -', { stdin: Readable.from([Buffer.of(0xff, 0xfe, 0)]) })
    const [text, words, data, bytes] = seen as [string, string, string, string]
    assert.match(text, /[/\\]text\.txt$/)
    assert.match(data, /[/\\]piped$/)
    assert.deepEqual([words, bytes], [Buffer.from('a wórd').toString('latin1'), '\u00ff\u00fe\u0000'])
    assert.deepEqual([text, data].map(existsSync), [false, false])
  })

  it('exits with a usage error if there is nothing to send', async () => {
    const { code, err } = await cli.command('send')
    assert.equal(code, EXIT_CODES.usage)
    assert.match(err, /specify a file or folder to send/)
  })
})

describe('the get command', () => {
  it('accepts a sender’s access code typed with spaces or piped in, and refuses other extra arguments', async () => {
    await using cli = await startCliNode()
    const { code, err } = await cli.command('get 4821 apricot fox violin')
    assert.equal(code, EXIT_CODES.done)
    assert.match(err, /looking for the sender/)
    assert.deepEqual(cli.node.calls, [['get', { target: EXAMPLE_CODE }]])
    cli.node.calls.length = 0
    const hidden = await cli.command('get -', { stdin: Readable.from([`${EXAMPLE_CODE}\n`]) })
    assert.deepEqual([hidden.code, cli.node.calls], [EXIT_CODES.done, [['get', { target: EXAMPLE_CODE }]]])
    assert.match((await cli.command('get -')).err, /specify a link or a code, such as 4821/)
    const wrong = await cli.command('get 1 2')
    assert.equal(wrong.code, EXIT_CODES.usage)
    assert.match(wrong.err, /unexpected argument '2'/)
  })
})
