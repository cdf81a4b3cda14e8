/**
 * Runs one table of inputs through the command line, the API and the web page's input parser.
 */
import assert from 'node:assert/strict'
import { mkdir, mkdtemp, readFile, rm, writeFile } from 'node:fs/promises'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { Readable } from 'node:stream'
import { run } from '../../src/cli/main.ts'
import { formatEncryptedLink } from '../../src/encryption/index.ts'
import { classifyInput, queryForUrl } from '../../src/page/ui/input-action.ts'
import { eventually } from '../../src/testnet/index.ts'
import { parseTarget } from '../../src/typed/parse-target.ts'
import { aProcessContext } from '../support/cli-context.ts'
import { type Daemon, startDaemon } from '../support/running-daemon.ts'
import { type Meaning, typedInputs } from '../support/typed-inputs.ts'

describe('typed and pasted download targets', () => {
  const resources = new AsyncDisposableStack()
  const stopped = new AbortController()
  const { signal } = stopped
  let folder: string
  let ana: Daemon
  let ben: Daemon
  let inputs: Array<[Meaning, string]>
  let outputs = 0

  before(async () => {
    folder = await mkdtemp(join(tmpdir(), 'p2pnode-typed-'))
    resources.defer(() => rm(folder, { recursive: true, force: true, maxRetries: 5 }))
    const start = async (name: string, flags = {}): Promise<Daemon> => {
      await mkdir(join(folder, name))
      return resources.use(await startDaemon(join(folder, name), { name, reshare: false, ...flags }))
    }
    const photos = join(folder, 'Photos')
    await mkdir(join(photos, '2024'), { recursive: true })
    await writeFile(join(photos, '2024', 'beach.txt'), 'sand')
    await writeFile(join(photos, 'cover.txt'), 'cover')
    ana = await start('Ana')
    ben = await start('ben', { bootstrap: [ana.address] })
    const founder = await start('founder')
    resources.defer(() => stopped.abort())
    await founder.node.group.create('family')
    await ana.node.share(photos)
    const { link, plainLink } = await eventually(() => ana.node.link(photos))
    const file = await ana.node.link(join(photos, 'cover.txt'))
    await eventually(() => ben.node.peers().some(({ files }) => Number(files) >= 2))
    inputs = typedInputs({
      code: '4821-apricot-fox-violin',
      link: plainLink,
      queryLink: link,
      encrypted: formatEncryptedLink({
        ...file,
        name: 'cover.txt',
        size: 5,
        key: new Uint8Array(32).map((_, i) => i * 37)
      }),
      invitation: (await founder.node.group.invite('ben')).link,
      peerId: ana.peerId
    })
  })

  after(async () => await resources.disposeAsync())

  const textsOf = (...meanings: Meaning[]): string[] =>
    inputs.flatMap(([meaning, text]) => (meanings.includes(meaning) ? text : []))

  /** Runs a command with `--json`, and returns the last object that it prints. */
  async function command(words: string[], input = ''): Promise<Record<string, string>> {
    const proc = aProcessContext({ stdin: Readable.from([input]) })
    await run(['--data', ben.data, '--json', ...words], proc)
    return JSON.parse((proc.printed.out || proc.printed.err).trim().split('\n').at(-1) as string)
  }

  /** Returns a short timeout for codes: no sender uses them, so only they wait for the timeout. */
  const timeoutOf = (text: string): number => (parseTarget(text).kind === 'code' ? 1_000 : 30_000)

  const fetchers: Record<string, (text: string, output: string) => Promise<Record<string, unknown>>> = {
    argument: (text, output) =>
      command(['get', '-o', output, '--timeout', `${timeoutOf(text)}ms`, '--', text]),
    prompt: (text, output) => command(['get', '-', '-o', output, '--timeout', `${timeoutOf(text)}ms`], text),
    API: (target, output) => fetched(target, output),
    page: (text, output) => {
      const typed = classifyInput(text, ben.node.peers())
      assert.equal(typed.action, 'fetch', text)
      return fetched(typed.target, output)
    }
  }

  async function fetched(target: string, output: string): Promise<Record<string, unknown>> {
    const timeoutMs = timeoutOf(target)
    const events = ben.client.events('POST /downloads', { body: { target, output, timeoutMs } })
    return await Array.fromAsync(events).then(
      all => ({ ...all.at(-1) }),
      error => error
    )
  }

  for (const [name, fetch] of Object.entries(fetchers)) {
    const attempt = (text: string) => fetch(text, join(folder, `output-${outputs++}`))

    it(`are downloaded through the ${name}`, async () => {
      for (const text of textsOf('folder')) {
        const { path, name, message } = await attempt(text)
        assert.deepEqual([name, message], ['Photos', undefined], text)
        assert.equal(await readFile(join(String(path), 'cover.txt'), 'utf8'), 'cover')
      }
      for (const text of textsOf('file'))
        assert.equal(await readFile(String((await attempt(text)).path), 'utf8'), 'sand')
      for (const text of textsOf('encrypted'))
        assert.partialDeepStrictEqual(await attempt(text), { name: 'cover.txt', decrypted: true }, text)
      for (const text of name === 'page' ? textsOf('damaged') : textsOf('damaged', 'doubtful'))
        assert.equal((await attempt(text)).code, 'bad-input', text)
    })

    it(`are recognised as a transfer code through the ${name}`, async () => {
      const results = await Promise.all(
        textsOf('code').map(async text => [text, await attempt(text)] as const)
      )
      for (const [text, { reason, message }] of results)
        assert.match(String(reason), /unknown-code|sender-not-found/, `${text}: ${message}`)
    })
  }

  it('are accepted by `follow`, `browse` and `cat`', async () => {
    for (const text of [...textsOf('folder'), 'Photos', 'photos']) {
      assert.equal((await command(['follow', '--', text])).name, 'Photos', text)
      assert.equal(
        (await ben.client.request('POST /follows', { body: { target: text } })).author.peerId,
        ana.peerId
      )
      assert.match(JSON.stringify(await command(['browse', '--', text])), /Photos\/cover\.txt/, text)
    }
    assert.equal(ben.node.follows.list().length, 1)
    const inside = await Array.fromAsync(ben.node.browse('ANA/Photos/2024', { signal }))
    assert.deepEqual(
      inside.map(({ path }) => path),
      ['Photos/2024/beach.txt']
    )
    assert.equal((await command(['browse', 'ana/Films'])).code, 'not-found')
    assert.equal((await command(['browse', 'nobody'])).code, 'not-found')
    for (const text of [...textsOf('file'), 'beach.txt', '2024/beach.txt']) {
      assert.equal((await ben.command('cat', text)).out, 'sand', text)
      const content = await ben.node.asGuest('kim').openContent({ target: text }, { signal })
      assert.equal(content.size, 4)
      content.close()
    }
    for (const text of textsOf('file')) assert.equal((await command(['link', text])).name, 'beach.txt')
  })

  it('are refused by the `link` command if they contain a secret, which the error does not repeat', async () => {
    for (const text of textsOf('code', 'encrypted', 'invitation', 'damaged', 'doubtful')) {
      if (text.startsWith('p2p:')) continue
      for (const error of [await command(['link', '--', text]), await command(['link', '-'], text)]) {
        assert.equal(error.reason, 'misplaced-secret', text)
        assert.doesNotMatch(JSON.stringify(error), /4821|violin|[\w-]{30}/)
      }
    }
    assert.equal((await command(['link', '-'], 'ana/Photos/cover.txt\n')).name, 'cover.txt')
    assert.equal((await command(['link', '-'])).code, 'usage')
  })

  it('resolve to a shared file whose name only resembles a transfer code or a key', async () => {
    const path = join(folder, 'banana-waffle')
    await mkdir(join(path, 'coconut'), { recursive: true })
    await writeFile(join(path, 'coconut', 'fox'), 'recipe')
    const random = 'k2v657xBsOVe1PQRwOsHsw3bsG.txt'
    await writeFile(join(path, random), 'random')
    await ana.node.share(path)
    await eventually(() => ana.node.link(path))
    assert.match((await ana.command('link', 'banana-waffle')).out, /name=banana-waffle/)
    await eventually(async () =>
      assert.equal((await ben.command('cat', 'banana-waffle/coconut/fox')).out, 'recipe')
    )
    await eventually(async () => assert.equal((await ben.command('cat', random)).out, 'random'))
  })

  it('may name the local node in `link` and `cat`, whereas `browse` and `follow` report that the target is local', async () => {
    for (const name of ['ana', ana.peerId]) {
      assert.match((await ana.command('link', `${name}/Photos/cover.txt`)).out, /name=cover\.txt/)
      assert.equal((await ana.command('cat', `${name}/Photos/cover.txt`)).out, 'cover')
      for (const place of [name, `${name}/Photos`])
        assert.match((await ana.command('browse', place)).err, /is this node.*p2pnode shares/, place)
      assert.match((await ana.command('follow', `${name}/Photos`)).err, /shared by this node/)
    }
  })

  it('fail with a list of the candidates if several peers have the given nickname', async () => {
    await mkdir(join(folder, 'twin'))
    await using twin = await startDaemon(join(folder, 'twin'), { name: 'ben', bootstrap: [ana.address] })
    await eventually(() => ana.node.peers().filter(({ nickname }) => nickname === 'ben').length === 2)
    const names = [ben, twin].map(({ peerId }) => `ben~${peerId.slice(-4)}`)
    for (const words of [
      ['browse', 'ben'],
      ['get', 'ben/notes'],
      ['block', 'ben']
    ]) {
      const { err } = await ana.command(...words)
      for (const name of names) assert.ok(err.includes(name), err)
    }
    for (const name of names) assert.match((await ana.command('browse', name)).err, /shares no files|get ROW/)
  })

  it('are recognised as group invitations if they contain an invitation link, and `get` then suggests `group join`', async () => {
    for (const text of textsOf('invitation')) {
      assert.equal(
        (await ben.client.request('POST /group/preview', { body: { link: text } })).name,
        'family',
        text
      )
      assert.equal(classifyInput(text).action, 'join')
      const { reason, message } = await command(['get', '--', text])
      assert.equal(reason, 'misplaced-secret')
      assert.match(message as string, /group join LINK$/)
    }
  })

  it('are never sent to peers as a search query if they may contain a secret', async () => {
    for (const text of textsOf('code', 'encrypted', 'invitation', 'damaged')) {
      assert.notEqual(classifyInput(text).action, 'search', text)
      for (const words of [['search'], ['want', 'add'], ['dht', 'closest'], ['follow'], ['browse']]) {
        // `dht closest` accepts a truncated public link like any other key.
        if (words[0] === 'dht' && text.startsWith('p2p:')) continue
        assert.equal((await command([...words, '--', text])).code, 'bad-input', `${words} ${text}`)
      }
      assert.equal((await ben.request('GET', `/search?text=${encodeURIComponent(text)}`)).status, 400, text)
      assert.deepEqual((await ben.client.request('GET /lookup', { query: { name: text } })).files, [])
    }
    for (const text of textsOf('doubtful')) {
      const { done } = await ben.client.request('GET /search', { query: { text } })
      assert.deepEqual(
        [done.gaps.at(-1)?.reason, done.stages.map(({ stage }) => stage)],
        ['withheld', ['catalogue']],
        text
      )
      assert.equal(queryForUrl(text), '')
      for (const words of [['dht', 'closest'], ['follow'], ['browse']])
        assert.equal((await command([...words, '--', text])).code, 'bad-input', `${words} ${text}`)
    }
    for (const text of textsOf('words')) {
      assert.deepEqual(classifyInput(text, ben.node.peers()), { action: 'search', text })
      assert.equal((await command(['search', '--timeout', '0.05s', '--', text])).type, 'done', text)
    }
  })
})
