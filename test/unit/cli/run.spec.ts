import assert from 'node:assert/strict'
import { rm, stat } from 'node:fs/promises'
import { join, resolve, sep } from 'node:path'
import { writeApiFile } from '../../../src/adapters/http/index.ts'
import { run } from '../../../src/cli/main.ts'
import type { AskOptions } from '../../../src/node/api/api.ts'
import { aDownload, anEntry, CID, PEER } from '../../support/api-samples.ts'
import { aProcessContext } from '../../support/cli-context.ts'
import { type CliNode, startCliNode } from '../../support/cli-node.ts'
import type { FakeNode } from '../../support/fake-node.ts'
import { IS_WINDOWS } from '../../support/platform.ts'

describe('the CLI', () => {
  let cli: CliNode
  let node: FakeNode
  let data: string

  beforeEach(async () => {
    cli = await startCliNode()
    ;({ node, data } = cli)
  })

  afterEach(() => cli[Symbol.asyncDispose]())

  const command: CliNode['command'] = (...asked) => cli.command(...asked)

  it('uses an api.json that only its owner can read', async () => {
    if (!IS_WINDOWS) assert.equal((await stat(join(data, 'api.json'))).mode & 0o777, 0o600)
  })

  it('`cat` prints the bytes and nothing else', async () => {
    node.readable.bytes = Uint8Array.from([0, 255, 10, 200])
    const { code, out, err } = await command('cat 1')
    assert.deepEqual([code, out, err], [0, '\x00\xff\n\xc8', ''])
  })

  it('`cat` resumes after an interrupted stream, and fails if no more data arrives', async () => {
    const { bytes } = node.readable
    const asked: number[] = []
    const targets: string[] = []
    let interruptions = 1
    node.openContent = async ({ target }) => ({
      ...node.readable,
      size: bytes.length,
      async *read({ start = 0 } = {}) {
        asked.push(start)
        targets.push(target)
        yield bytes.subarray(start, start + 5)
        if (interruptions-- > 0) throw new Error('gone')
        yield bytes.subarray(start + 5)
      },
      close: () => undefined
    })
    const { code, out } = await command('cat 1')
    assert.deepEqual([code, out, asked], [0, Buffer.from(bytes).toString(), [0, 5]])
    // The retry uses the cid, because row 1 may refer to other content by then.
    assert.deepEqual(targets, ['1', CID])
    const link = `p2p:${CID}?n=a.txt`
    interruptions = 1
    assert.equal((await command(['cat', link])).code, 0)
    assert.deepEqual(targets.slice(2), [link, link])
    node.openContent = async () => ({
      ...node.readable,
      size: bytes.length,
      async *read() {
        yield await Promise.reject(new Error('gone'))
      },
      close: () => undefined
    })
    assert.equal((await command('cat 1')).code, 1)
  })

  it('`cat` exits with 4 and empty stdout if the content has no source', async () => {
    const { code, out, err } = await command('cat bafknobody')
    assert.deepEqual([code, out], [4, ''])
    assert.match(err, /nobody has it/)
  })

  const lists = ['shares', 'downloads', 'uploads', 'peers']
  for (const name of lists) {
    it(`${name} --json prints one object whose first key is named after the command`, async () => {
      const { code, objects } = await command(`${name} --json`)
      assert.equal(code, 0)
      assert.deepEqual(
        objects().map(object => Object.keys(object)),
        [name === 'uploads' ? [name, 'history', 'totals', 'droppedRows'] : [name]]
      )
    })
  }

  it('accepts common flags before the command as well', async () => {
    assert.equal((await command('--json status')).objects()[0].peerId, PEER)
  })

  it("`status` states that its count of catalog entries includes this node's own entries", async () => {
    const { out } = await command('status')
    assert.match(out, /^catalogue +1 entry, from this node and 1 peer, complete$/m)
  })

  it('`get` resolves --output against the current folder, and prints the resulting path', async () => {
    const { code, out } = await command(`get ${CID} -o music/ --on-exists skip --timeout 1m --sequential`)
    assert.equal(code, 0)
    assert.equal(out, `${resolve('/here/music')}${sep}\n`)
    const asked = {
      target: CID,
      output: resolve('/here/music') + sep,
      onExists: 'skip',
      sequential: true,
      timeoutMs: 60_000
    }
    assert.deepEqual(node.calls, [['get', asked]])
  })

  it('`get` accepts a row number from the last search', async () => {
    await command('get 3 --json')
    assert.deepEqual(node.calls, [['get', { target: '3' }]])
  })

  const failures: [line: string, code: number, fault: string][] = [
    ['get bafknobody --json', 4, 'no-source'],
    ['get bafkbroken --json', 5, 'bad-content'],
    ['search refused --json', 2, 'bad-input']
  ]
  for (const [line, code, fault] of failures) {
    it(`"${line}" exits with ${code}, and prints a JSON error both at the end of stdout and on stderr`, async () => {
      const result = await command(line)
      assert.equal(result.code, code)
      assert.partialDeepStrictEqual(result.objects().at(-1), { type: 'error', code: fault })
      assert.partialDeepStrictEqual(result.errors(), [{ type: 'error', code: fault }])
    })
  }

  const refusals: [line: string, field: string | undefined][] = [
    ['search a --ttl 8', 'ttl'],
    ['search a --strategy fast', 'strategy'],
    ['search a --timeout soon', 'timeout'],
    ['search a --limit', 'limit'],
    ['get 1 --on-exists explode', 'on-exists'],
    ['get 1 --nothing', 'nothing'],
    ['connect ana', 'address'],
    ['share /x --to nobody', 'to'],
    ['demo one', 'nodes'],
    ['start --api here', 'api'],
    ['peers extra', undefined],
    ['serch a', undefined]
  ]
  for (const [line, field] of refusals) {
    it(`${line} is refused as a usage error`, async () => {
      const { code, out, errors } = await command(
        `${line} --json`.replace('--limit --json', '--json --limit')
      )
      assert.equal(code, 2)
      assert.equal(errors()[0].field, field)
      if (line.startsWith('peers') || line.startsWith('serch')) assert.equal(out, '')
    })
  }

  const usageErrors: [line: string, message: string, help: string][] = [
    ['search a --nothing', "unknown option '--nothing'", 'p2pnode search --help'],
    ['value add', "missing required argument 'values'", 'p2pnode value add --help'],
    ['--data', "option '--data <dir>' argument missing", 'p2pnode --help']
  ]
  for (const [line, message, help] of usageErrors) {
    it(`${line} prints the error and the relevant help command`, async () => {
      const context = aProcessContext()
      assert.equal(await run(line.split(' '), context), 2)
      assert.equal(context.printed.err, `p2pnode: ${message}\nhelp: ${help}\n`)
    })
  }

  for (const [word, meant] of [
    ['ls', 'shares'],
    ['list', 'shares'],
    ['version', '--version'],
    ['-v', '--version'],
    ['add', 'share'],
    ['download', 'get'],
    ['quit', 'stop']
  ] as const) {
    it(`suggests "${meant}" for the unknown command "${word}"`, async () => {
      const { code, err } = await command(word)
      assert.equal(code, 2)
      assert.ok(err.includes(`'${word}'\n(Did you mean ${meant}?)\nhelp: p2pnode --help\n`), err)
    })
  }

  it('suggests the closest command for a typo', async () => {
    assert.match((await command('serch a')).err, /Did you mean search\?/)
  })

  it('`share` continues if one of several paths cannot be shared', async () => {
    const { code, objects, errors } = await command('share missing music --to lan --json')
    assert.equal(code, 9)
    assert.deepEqual(
      objects()[0].shares.map((share: { path: string }) => share.path),
      [resolve('/here/music')]
    )
    assert.match(errors()[0].message, /missing does not exist/)
    assert.equal((await command('share missing')).code, 2)
  })

  it('`unshare` accepts an id or a relative path', async () => {
    await command('share music')
    await command('unshare music')
    assert.deepEqual(node.calls.at(-1), ['unshare', resolve('/here/music')])
    await command('share music')
    assert.equal((await command('unshare s1 --json')).objects()[0].id, 's1')
    assert.equal((await command('unshare s1')).code, 2)
  })

  it('`scan --json` ends with a `done` event that lists the shares', async () => {
    assert.deepEqual((await command('scan --json')).objects(), [{ type: 'done', shares: [] }])
  })

  it('pauses, resumes and cancels downloads', async () => {
    node.running.push(aDownload())
    assert.equal((await command('pause d1 --json')).objects()[0].state, 'paused')
    assert.equal((await command('resume d1 --json')).objects()[0].state, 'downloading')
    assert.equal((await command('cancel d1')).code, 0)
    assert.equal((await command('cancel d9')).code, 2)
  })

  it('`downloads` labels the download of a non-public file as "restricted"', async () => {
    node.running.push(aDownload({ state: 'done', restricted: true }))
    assert.match((await command('downloads')).out, /done, restricted/)
  })

  it('`peers` prints each PeerId only once', async () => {
    const { out } = await command('peers')
    assert.match(out, /lan .* to \/ip4\/192\.168\.1\.5\/tcp\/4801\n$/)
    assert.equal(out.split(PEER).length, 2)
  })

  it("`browse --json` prints all of a peer's shared files in one JSON object", async () => {
    node.own = [anEntry(), anEntry({ name: 'b.txt', path: 'docs/b.txt' })]
    assert.deepEqual((await command(`browse ${PEER} --json`)).objects(), [{ entries: node.own }])
    assert.equal((await command('browse nobody')).code, 4)
  })

  it('`browse` prints table rows as they arrive', async () => {
    const { promise: printed, resolve } = Promise.withResolvers<void>()
    node.browse = async function* () {
      yield anEntry({ path: 'docs/a.txt' })
      await printed
      yield anEntry({ path: 'docs/b\u202e.txt' })
    }
    let out = ''
    const write = (text: string | Uint8Array) => {
      out += text
      if (out.includes('docs/a.txt')) resolve()
    }
    const { code, err } = await command(`browse ${PEER}`, { stdout: { write } })
    const [heading, ...rows] = out.trimEnd().split('\n')
    assert.match(heading ?? '', /^ +ROW +SIZE {2}MODIFIED {4}CID +PATH$/)
    assert.deepEqual(
      rows.map(row => row.slice(heading?.indexOf('PATH'))),
      ['docs/a.txt', 'docs/b\\u{202e}.txt', 'docs/']
    )
    assert.deepEqual([code, err], [0, 'download one with: p2pnode get ROW\n'])
  })

  it('`browse` fits each row on one terminal line, keeping its number and the end of its path', async () => {
    node.own = [anEntry({ path: `${'folder/'.repeat(20)}b.txt`, size: 1_500_000, modified: 0 })]
    let out = ''
    const write = (text: string | Uint8Array) => {
      out += text
    }
    await command(`browse ${PEER}`, { stdout: { write, isTTY: true, columns: 80 } })
    const row = out.trimEnd().split('\n')[1] ?? ''
    assert.match(row, /^ {4}1 {3}1\.4 MiB {2}1970-01-01 {2}folder\/.*…/)
    assert.ok(row.endsWith('/b.txt'))
    assert.equal(row.length, 79)
  })

  it('tells the node which terminal ran a command if that command prints or accepts result row numbers', async () => {
    const terminals: unknown[] = []
    const spy = new Proxy(node, {
      get: (target, method: keyof FakeNode) => {
        const value = target[method]
        if (typeof value !== 'function') return value
        return (first: unknown, options?: AskOptions) => {
          if (method !== 'status') terminals.push(options?.terminal)
          return Reflect.apply(value, target, [first, options])
        }
      }
    })
    await using listening = await startCliNode(spy)
    for (const line of ['search a', `browse ${PEER}`, 'get 1', 'cat 1']) {
      await listening.command(line, { terminal: 'tty-7' })
      await listening.command(line)
    }
    assert.deepEqual(terminals, ['tty-7', '', 'tty-7', '', 'tty-7', '', 'tty-7', ''])
  })

  it('`events` prints events until the node ends the stream', async () => {
    node.eventLog = [{ type: 'neighbour:left', peerId: PEER, nickname: 'bob' }]
    const { objects } = await command('events --json')
    assert.deepEqual(objects(), [
      { type: 'neighbour:left', peerId: PEER, nickname: 'bob', at: 1_000 },
      { type: 'done' }
    ])
  })

  it('prints only the result with --quiet', async () => {
    const { out, err } = await command('search a --quiet')
    assert.notEqual(out, '')
    assert.equal(err, '')
  })

  it('exits with 130 when the user interrupts it', async () => {
    node.endless = true
    const interrupt = new AbortController()
    const stdout = { write: () => interrupt.abort() }
    const { code } = await command('search a --json', { signal: interrupt.signal, stdout })
    assert.equal(code, 130)
  })

  it('exits with 7 and suggests the start command if no node is running', async () => {
    await cli.server.close()
    const { code, err } = await command('peers')
    assert.equal(code, 7)
    assert.match(err, /p2pnode start --data/)
    await rm(join(data, 'api.json'))
    assert.equal((await command('peers')).code, 7)
  })

  it('exits with 8 if the token is wrong', async () => {
    await writeApiFile(data, { url: cli.server.url, token: 'other', pid: 1 })
    assert.equal((await command('peers')).code, 8)
  })

  it('prints help and version to stdout', async () => {
    assert.match((await command('search --help')).out, /--explain[\s\S]*--data/)
    assert.match((await command('--version')).out, /^\d+\.\d+\.\d+\n$/)
  })
})
