import assert from 'node:assert/strict'
import { join, resolve } from 'node:path'
import { PassThrough, Readable } from 'node:stream'
import { LANGUAGES } from '../../../src/cli/language/language.ts'
import { run } from '../../../src/cli/main.ts'
import type { ProcessContext } from '../../../src/cli/process-context.ts'
import { eventually } from '../../../src/testnet/eventually.ts'
import { aDownload, aHit, anAnswer, aPeer, PEER } from '../../support/api-samples.ts'
import { type CliNode, startCliNode } from '../../support/cli-node.ts'
import { aWorld } from '../../support/cli-world.ts'
import type { FakeNode } from '../../support/fake-node.ts'

describe('p2pnode console', () => {
  let cli: CliNode
  let node: FakeNode
  let data: string

  beforeEach(async () => {
    cli = await startCliNode()
    ;({ node, data } = cli)
  })

  afterEach(() => cli[Symbol.asyncDispose]())

  const piped = async (lines: string[], args: string[] = [], given: Partial<ProcessContext> = {}) => {
    const stdin = Readable.from(lines.map(line => `${line}\n`))
    const world = aWorld({ stdin, home: data, ...given })
    const code = await run(['console', '--data', data, ...args], world)
    return { code, ...world.printed }
  }

  /** Somebody at a dumb terminal. */
  const typed = (given: Partial<ProcessContext> = {}) => {
    const keys = new PassThrough()
    const stdin = Object.assign(keys, { isTTY: true })
    const world = aWorld({ stdin, env: { TERM: 'dumb' }, home: data, ...given })
    const ended = run(['console', '--data', data], world)
    const says = (pattern: RegExp) =>
      eventually(() => assert.match(world.printed.out + world.printed.err, pattern))
    return {
      world,
      ended,
      says,
      type: (text: string) => keys.write(text),
      /** Bytes that were typed and not taken yet. */
      unread: () => keys.readableLength + keys.writableLength,
      close: () => keys.end()
    }
  }

  it('does what piped lines say, one after the other, and ends with 0 at their end', async () => {
    const { code, out, err } = await piped(['add 12 -3.5', 'sum', 'count nodes', 'values'])
    assert.equal(code, 0)
    const added = 'NAME   VALUE\nvalue     12\nvalue   -3.5\n'
    assert.equal(out, `${added}8.5\n8.5\n${added}`)
    assert.match(err, /> 3 nodes in 20 ms\n3 nodes in 20 ms\n$/)
    assert.deepEqual(node.asked, [
      ['addValues', ['12', '-3.5']],
      ['aggregate', { op: 'sum' }],
      ['aggregate', { op: 'count', name: 'nodes' }]
    ])
  })

  it('speaks Spanish by the locale', async () => {
    const { code, out, err } = await piped(
      ['añadir 12 como lluvia', 'suma lluvia', 'xyz', 'salir', 'suma'],
      [],
      {
        env: { LANG: 'es_MX.UTF-8' }
      }
    )
    assert.equal(code, 0)
    assert.equal(out, 'NOMBRE  VALOR\nlluvia     12\n8.5\n')
    assert.match(err, /Conectado a ana~\w{4}, que tiene 1 par\./)
    assert.match(err, /3 nodos en 20 ms\nNo existe la orden "xyz"/)
    assert.deepEqual(node.held, [{ name: 'lluvia', value: '12' }])
  })

  it('asks for what a command needs, and does nothing without it', async () => {
    const { err } = await piped(['1', '7', 'share', '', 'get', '2'])
    assert.match(err, /> Cancelled\.\n/)
    assert.deepEqual(
      node.asked.map(([what]) => what),
      ['addValues', 'get']
    )
    assert.deepEqual(node.asked.at(-1), ['get', { target: '2' }])
  })

  it('gives the reason for a refusal in the language of the user', async () => {
    const lines = ['get bafknobody', 'add as rain', 'peers x']
    const english = await piped(lines)
    assert.match(english.err, /p2pnode: nobody has it\np2pnode: missing required argument 'values'\n/)
    const spanish = await piped(lines, ['--lang', 'es'])
    assert.match(spanish.err, /p2pnode: nadie disponible lo tiene: .*\np2pnode: orden incorrecta: missing/)
    for (const { err, code } of [english, spanish]) {
      assert.equal(code, 0)
      assert.match(err, /unexpected argument 'x'\nhelp: p2pnode peers --help\n$/)
    }
  })

  it('shares a path as one, with spaces and from the home folder, and waits until it is hashed', async () => {
    node.scan = async id => {
      node.asked.push(['scan', id])
      for (const share of node.offered) Object.assign(share, { pending: 0, hashed: 1, state: 'ready' })
      return node.offered
    }
    const { out, err } = await piped(['share ~/my files', 'share relative', 'share missing'])
    assert.match(out, /12 B +ready +all +.*[/\\]my files\n.*\n.* ready +all +(\w:)?[/\\]here[/\\]relative\n$/)
    assert.ok(err.endsWith(`p2pnode: ${resolve('/here/missing')} does not exist\n`), err)
    assert.deepEqual(
      node.offered.map(({ path }) => path),
      [join(data, 'my files'), resolve('/here/relative')]
    )
    assert.deepEqual(node.asked[1], ['scan', 's1'])
  })

  it('names links behind which nodes may be missing', async () => {
    assert.match((await piped(['sum broken'])).err, /incomplete: 1 link failed\n {2}gone: 12D3/)
    const { err } = await piped(['suma broken'], ['--lang', 'es'])
    assert.match(err, /incompleto: 1 enlace con fallos\n {2}se fue: 12D3\w+, a quien preguntó 12D3/)
  })

  it('has a word for a mean of nothing', async () => {
    node.aggregate = async ({ op }) => anAnswer({ op, value: null })
    assert.equal((await piped(['mean'])).out, 'none\n')
    assert.equal((await piped(['media'], ['--lang', 'es'])).out, 'ninguno\n')
  })

  it('knows every command of the shell', async () => {
    const { out, err } = await piped(['value add 5 --as rain', 'p2pnode id', 'help sum', 'doctor --json'])
    assert.match(out, /^NAME {2}VALUE\nrain {6}5\nname +ana~\w{4}\nid +12D3\w+\n/)
    assert.match(out, /Usage: p2pnode sum .*[\s\S]*\{"checks":\[/)
    assert.match(err, /"quit" to exit\.\np2pnode> $/)
  })

  it('does not take the answer to a question for a command: what needs one says how to do without', async () => {
    const talk = typed()
    await talk.says(/p2pnode> $/)
    talk.type('share ~\n')
    await talk.says(/contains your entire home folder .*--yes/)
    talk.type('share ~ --yes\nquit\n')
    assert.equal(await talk.ended, 0)
    assert.deepEqual(
      node.offered.map(({ path }) => path),
      [data]
    )
  })

  it('says what the node refuses, and goes on', async () => {
    const { code, out, err } = await piped(['search refused', 'get bafknobody', 'get bafkbroken', 'sum'])
    assert.equal(code, 0)
    assert.match(err, /p2pnode: .*refused\np2pnode: nobody has it\n/)
    assert.match(err, /p2pnode: wrong bytes\n/)
    assert.equal(out, '8.5\n')
  })

  it('goes on when the node is gone, which may come back', async () => {
    const talk = typed()
    await talk.says(/p2pnode> $/)
    await cli.server.close()
    talk.type('sum\n')
    await talk.says(/p2pnode: no node is running with the data folder .*\nstart one with: .*p2pnode start/)
    talk.type('quit\n')
    assert.equal(await talk.ended, 0)
  })

  it('lets no name of others touch the terminal', async () => {
    const evil = 'a\x1b[2J\x1b]0;x\x07\r\n\u202egpj.exe\u009b31m'
    const provider = { peerId: PEER, nickname: evil, how: 'known', confirmed: true } as const
    node.hits = [aHit({ name: evil, path: `${evil}/${evil}`, providers: [provider] })]
    node.contacts = [aPeer({ nickname: evil, address: evil })]
    node.running = [
      aDownload({ name: evil, path: evil }),
      aDownload({ name: evil, error: evil, state: 'failed' })
    ]
    node.held = [{ name: evil, value: '1' }]
    node.aggregate = async ({ op }) => anAnswer({ op, name: evil })
    node.get = async function* () {
      const download = aDownload({ name: evil, path: evil })
      yield { type: 'progress', ...download }
      yield { type: 'done', ...download }
    }
    const lines = [
      'search a',
      'get 1',
      'peers',
      'downloads',
      'values',
      'sum x',
      `${evil.replace('\r\n', '')} x`
    ]
    for (const language of LANGUAGES) {
      const { out, err } = await piped(lines, ['--lang', language])
      assert.equal(out.match(/\\u\{1b\}\[2J/g)?.length, 12, out)
      assert.match(err, /\\u\{1b\}\[2J/)
      // biome-ignore lint/suspicious/noControlCharactersInRegex: they are what is looked for
      assert.doesNotMatch(out + err, /[\x00-\x09\x0b-\x1f\x7f-\x9f\u202a-\u202e]/)
    }
  })

  it('sends no control characters to a dumb terminal, and shows it the menu', async () => {
    const talk = typed({ stdout: Object.assign(aWorld().stdout, { isTTY: true, columns: 80 }) })
    await talk.says(/p2pnode> $/)
    talk.type('status\n')
    talk.type('quit\n')
    assert.equal(await talk.ended, 0)
    const { out, err } = talk.world.printed
    assert.match(err, /^Connected to ana~\w{4}, which has 1 peer\.\n {3}1 {2}add /)
    // biome-ignore lint/suspicious/noControlCharactersInRegex: they are what is looked for
    assert.doesNotMatch(out + err, /[\x00-\x09\x0b-\x1f\x7f]/)
  })

  it('keeps a hit in its line on a narrow terminal', async () => {
    node.hits = [aHit({ name: 'a.txt', path: `${'deep/'.repeat(30)}a.txt` })]
    const screen = aWorld()
    const talk = typed({ stdout: Object.assign(screen.stdout, { isTTY: true, columns: 60 }) })
    await talk.says(/p2pnode> $/)
    talk.type('search a\nquit\n')
    assert.equal(await talk.ended, 0)
    assert.match(screen.printed.out, /^ +1 .*a\.txt/m)
    for (const line of screen.printed.out.split('\n')) assert.ok(line.length < 60, line)
  })

  it('lists on a dumb terminal what can follow, for a line that ends in Tab', async () => {
    const talk = typed()
    await talk.says(/p2pnode> $/)
    talk.type('d\t\n')
    await talk.says(/p2pnode> downloads\np2pnode> $/)
    talk.type('sum \t\n')
    await talk.says(/nodes {2}files {2}bytes\np2pnode> $/)
    assert.deepEqual(node.asked, [])
    talk.close()
    assert.equal(await talk.ended, 0)
  })

  it('gives back the prompt for an empty line while a download goes on @slow', async () => {
    node.endless = true
    const talk = typed()
    await talk.says(/p2pnode> $/)
    talk.type('get 1\n')
    await talk.says(/Press Enter to return to the prompt/)
    talk.type('\n')
    await talk.says(/continues in the background.*\ncancel it with: .*\np2pnode> $/)
    await eventually(() => assert.equal(node.aborted, 1))
    talk.type('quit\n')
    assert.equal(await talk.ended, 0)
  })

  it('keeps a command that is typed while a download is waited for', async () => {
    const arrives = Promise.withResolvers<void>()
    node.get = async function* () {
      yield { type: 'progress', ...aDownload() }
      await arrives.promise
      yield { type: 'done', ...aDownload() }
    }
    const talk = typed()
    await talk.says(/p2pnode> $/)
    talk.type('get 1\n')
    await talk.says(/a\.txt: finding/)
    talk.type('sum\nquit\n')
    await eventually(() => assert.equal(talk.unread(), 0))
    arrives.resolve()
    assert.equal(await talk.ended, 0)
    assert.equal(talk.world.printed.out, '/tmp/a.txt\n8.5\n')
  })

  it('ends with 130 when it is interrupted, at the prompt and in the middle of something @slow', async () => {
    for (const line of ['', 'search a\n']) {
      node.endless = true
      const interrupt = new AbortController()
      const talk = typed({ signal: interrupt.signal })
      await talk.says(/p2pnode> $/)
      talk.type(line)
      if (line !== '') await talk.says(/Press Enter/)
      interrupt.abort()
      assert.equal(await talk.ended, 130)
    }
  })

  it('ends with 130 on Ctrl-C where that is a key, and stops what it was doing', async () => {
    node.endless = true
    const stdout = Object.assign(new PassThrough(), { isTTY: true, columns: 80 })
    const talk = typed({ stdout, env: { TERM: 'xterm' } })
    await talk.says(/"quit" to exit/)
    talk.type('search a\r')
    await eventually(() => assert.equal(node.asked.length, 1))
    talk.type('\x03')
    assert.equal(await talk.ended, 130)
    await eventually(() => assert.equal(node.aborted, 1))
  })

  it('ends with 0 at the end of the input', async () => {
    const talk = typed()
    await talk.says(/p2pnode> $/)
    talk.close()
    assert.equal(await talk.ended, 0)
    assert.match(talk.world.printed.err, /p2pnode> \n$/)
  })

  it('ends with 2 for a language that there is not, and for --json', async () => {
    assert.equal((await piped([], ['--lang', 'fr'])).code, 2)
    const { code, err } = await piped([], ['--json'])
    assert.equal(code, 2)
    assert.equal(JSON.parse(err).code, 'usage')
  })
})
