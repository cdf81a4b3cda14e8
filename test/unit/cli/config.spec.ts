import assert from 'node:assert/strict'
import { mkdir, mkdtemp, rm, writeFile } from 'node:fs/promises'
import { tmpdir } from 'node:os'
import { join, resolve } from 'node:path'
import * as z from 'zod'
import { JsonFile } from '../../../src/adapters/files/common/state-files.ts'
import { run } from '../../../src/cli/main.ts'
import { aProcessContext } from '../../support/cli-context.ts'

interface Row {
  name: string
  value: unknown
  origin: string
}

describe('a config file', () => {
  let folder: string

  beforeEach(async () => {
    folder = await mkdtemp(join(tmpdir(), 'p2pnode-config-'))
  })

  afterEach(async () => await rm(folder, { recursive: true }))

  const show = async (name: string, text: string, flags: string[] = [], env = {}) => {
    const path = join(folder, name)
    await writeFile(path, text)
    const context = aProcessContext({ env, platform: process.platform })
    const code = await run(['--config', path, '--json', 'config', 'show', ...flags], context)
    if (code !== 0) return { code, message: JSON.parse(context.printed.err).message, row: () => undefined }
    const { settings } = JSON.parse(context.printed.out) as { settings: Row[] }
    const row = (name: string) => {
      const { value, origin } = settings.find(row => row.name === name) as Row
      return [value, origin]
    }
    return { code, message: '', row }
  }

  it('has lower precedence than flags and environment variables, and higher than defaults', async () => {
    const text = 'name: file\nlan: false\ndht: false\napi: 127.0.0.1:1\ndata: node\nupload-rate: 2MB\n'
    const { row } = await show('node.yaml', text, ['--name=flag'], {
      P2PNODE_API: '127.0.0.1:2',
      P2PNODE_NO_DHT: '0'
    })
    assert.deepEqual(row('name'), ['flag', '--name'])
    assert.deepEqual(row('api'), ['127.0.0.1:2', 'P2PNODE_API'])
    assert.deepEqual(row('lan'), [false, 'node.yaml, line 2: lan'])
    assert.deepEqual(row('dht'), [true, 'P2PNODE_NO_DHT'])
    assert.deepEqual(row('data'), [join(folder, 'node'), 'node.yaml, line 5: data'])
    assert.deepEqual(row('upload-rate'), [2_000_000, 'node.yaml, line 6: upload-rate'])
    assert.deepEqual(row('reshare'), [true, 'default'])
  })

  it('supports lists, and resolves relative paths against its own folder', async () => {
    const both = [join(folder, 'music, old'), resolve(folder, '/srv/films')]
    const yaml = await show(
      'node.yml',
      'share:\n  - music, old\n  - /srv/films\nbootstrap: a.example:1, b.example:2\n'
    )
    assert.deepEqual(yaml.row('share')?.[0], both)
    assert.deepEqual(yaml.row('bootstrap')?.[0], ['/dns/a.example/tcp/1', '/dns/b.example/tcp/2'])
    const plain = await show(
      '.config',
      '# a node\n[files]\nshare = music, old\nshare = /srv/films\n\n[network]\nlog_level = debug\n'
    )
    assert.deepEqual(plain.row('share')?.[0], both)
    assert.deepEqual(plain.row('log-level'), ['debug', '.config, line 7: log-level'])
  })

  it('treats YAML null as unset', async () => {
    for (const none of ['~', 'null', 'NULL', '', '[~]', '\n  -']) {
      const { row } = await show('node.yaml', `share: ${none}\ndownloads: ${none}\ndata: ${none}\n`)
      assert.deepEqual(row('share'), [[], 'default'], none)
      assert.deepEqual([row('downloads')?.[1], row('data')?.[1]], ['default', 'default'], none)
    }
    assert.deepEqual((await show('node.yaml', 'share: "null"')).row('share')?.[0], [join(folder, 'null')])
  })

  it('does not split a shared path at its comma', async () => {
    const path = join(folder, 'photos, public')
    assert.deepEqual((await show('node.yaml', 'share: ["photos, public"]')).row('share')?.[0], [path])
    await writeFile(path, '')
    assert.deepEqual((await show('node.yaml', 'share: photos, public')).row('share')?.[0], [path])
    assert.deepEqual((await show('node.yaml', '', [], { P2PNODE_SHARE: path })).row('share')?.[0], [path])
  })

  const read: [file: string, text: string, setting: string, value: unknown][] = [
    ['.config', 'name = ana # me', 'name', 'ana'],
    ['.config', 'name = ana ; me', 'name', 'ana'],
    ['.config', 'name = team #1', 'name', 'team #1'],
    ['.config', 'name = C#', 'name', 'C#'],
    ['.config', 'name = "ana # b" # me', 'name', 'ana # b'],
    ['.config', "name = '$USER'", 'name', '$USER'],
    ['.config', 'name = $USER-laptop', 'name', 'ana-laptop'],
    ['.config', 'name = $money', 'name', '$money'],
    ['.config', 'name = ana, ben', 'name', 'ana, ben'],
    ['.config', 'name = ana\nname = ana', 'name', 'ana'],
    ['.config', '[node] ; mine\nname: ana', 'name', 'ana'],
    ['.env', 'export P2PNODE_UPLOAD_RATE="2MB"', 'upload-rate', 2_000_000],
    ['.config', 'no_lan = true', 'lan', false],
    ['.config', 'no_port_mapping = true', 'port-mapping', false],
    ['.config', 'no_port_mapping = false', 'port-mapping', null],
    ['.config', 'pledge = none', 'pledge', null],
    ['node.yaml', 'reshare: none', 'reshare', false],
    ['node.yaml', 'reshare: null', 'reshare', true],
    ['node.yaml', 'port-mapping: none', 'port-mapping', false],
    ['node.yaml', 'aggregate: NONE', 'aggregate', false],
    ['node.json', '{"dht": "none"}', 'dht', false],
    ['.config', 'lan = None', 'lan', false],
    ['.config', 'relay = none', 'relay', 0],
    ['.config', '[sharing]\nshare = /srv', 'share', [resolve('/srv')]],
    ['.config', 'seed = None\nshare = null\nshare =', 'share', []],
    [
      '.config',
      'bootstrap = ["1.2.3.4:5", "[::1]:6"] # two',
      'bootstrap',
      ['/ip4/1.2.3.4/tcp/5', '/ip6/::1/tcp/6']
    ],
    ['.config', 'seeds = [1.2.3.4:5, 1.2.3.4:6]', 'bootstrap', ['/ip4/1.2.3.4/tcp/5', '/ip4/1.2.3.4/tcp/6']],
    ['.config', 'seed_url = http://localhost:5000/', 'bootstrap', ['/dns/localhost/tcp/5000']],
    ['.config', 'ip = localhost\nport = 5001', 'listen', ['/ip4/127.0.0.1/tcp/5001']],
    [
      '.config',
      'port = 5001\n[SuperPeer]\nip = 10.0.0.1\nport = 5000',
      'bootstrap',
      ['/ip4/10.0.0.1/tcp/5000']
    ],
    ['.config', 'port = 5001\n[SuperPeer]\nip = 10.0.0.1\nport = 5000', 'listen', ['/ip4/0.0.0.0/tcp/5001']],
    ['.config', '{"port": 1, "superpeer": {"ip": "::1", "port": 2}}', 'bootstrap', ['/ip6/::1/tcp/2']],
    ['.config', 'seed:\n  - 1.2.3.4:5', 'bootstrap', ['/ip4/1.2.3.4/tcp/5']],
    ['.config', 'ip = 127.0.0.1:5001', 'listen', ['/ip4/127.0.0.1/tcp/5001']],
    ['.config', 'ip = 127.0.0.1', 'lan', false],
    ['.config', 'ip = 127.0.0.1\nlan = on', 'lan', true],
    ['.config', '[anything]\nname = ana;', 'name', 'ana'],
    ['.config', 'api_port = 8001', 'api', '127.0.0.1:8001'],
    ['node.json', '{"uploadRate": "2MB", "name": null}', 'upload-rate', 2_000_000],
    ['node.yaml', 'announce: &a [1.2.3.4:5]\nbootstrap: [*a]', 'bootstrap', ['/ip4/1.2.3.4/tcp/5']]
  ]
  for (const [file, text, setting, value] of read) {
    it(`yields the setting ${setting} from ${JSON.stringify(text)}`, async () => {
      const { row, message } = await show(file, text, [], { USER: 'ana' })
      assert.deepEqual(row(setting)?.[0], value, message)
    })
  }

  it('treats a value as a path if that path exists, rather than as a comment, a variable or a list', async () => {
    for (const name of ['Track', 'Track #1', 'a ; b', '$BIN', 'none', 'x', 'y', 'x,y'])
      await mkdir(join(folder, name))
    for (const file of ['.config', 'node.yaml'])
      for (const name of ['Track #1', 'a ; b', '$BIN', 'none', 'x,y'])
        assert.deepEqual((await show(file, `share: ${name}`)).row('share')?.[0], [join(folder, name)], name)
    const split = await show('.config', 'directory = x, y # both')
    assert.deepEqual(split.row('share')?.[0], [join(folder, 'x'), join(folder, 'y')])
    const expanded = await show('.config', 'downloads = %BASE%/got', [], { BASE: folder })
    assert.equal(expanded.row('downloads')?.[0], join(folder, 'got'))
  })

  it('selects default data and downloads folders whose names end in the configured port number', async () => {
    assert.match(String((await show('.config', 'port = 5001')).row('downloads')?.[0]), /p2pnode-5001$/)
    const dataOf = async (text: string) => (await show('.config', text)).row('data')?.[0]
    assert.equal(await dataOf('port = 5001'), `${await dataOf('')}-5001`)
    assert.equal(await dataOf('port = 5001\ndata = mine'), join(folder, 'mine'))
  })

  it("refuses a share in an ordinary section that has a group's name", async () => {
    const text = 'data = data\n[general]\nshare = exams'
    assert.equal((await show('.config', text)).code, 0)

    await mkdir(join(folder, 'data/groups/general'), { recursive: true })
    assert.match(
      (await show('.config', text)).message,
      /^.config, line 3: share is ambiguous under "general"/
    )
  })

  it('opens a rate that an earlier release saved with a small b, as bytes', async () => {
    await mkdir(join(folder, 'data'))
    const file = new JsonFile(join(folder, 'data/settings.json'), { schema: z.unknown(), empty: {} })
    await file.save({ 'upload-rate': '8Mb/s' })

    const { row } = await show('node.yaml', 'data: data')
    assert.deepEqual([row('upload-rate')?.[0], row('reshare')?.[0]], [8_000_000, true])
  })

  it('is refused if it is too large or too deeply nested', async () => {
    assert.match((await show('.config', '#'.repeat(300_000))).message, /larger than the limit of 256 KiB/)
    assert.match((await show('node.yaml', `share:\n${'- '.repeat(20_000)}x`)).message, /nested too deeply/)
  })

  const wrong: [file: string, text: string, message: RegExp][] = [
    [
      'node.yaml',
      'name: ana\ncolour: red\n',
      /^node.yaml, line 2: unknown setting "colour"; valid settings: data, /
    ],
    ['node.yaml', 'name: ana\napi: nowhere\n', /^node.yaml, line 2: api must be HOST:PORT, got "nowhere"/],
    ['node.yaml', 'name: ana\nname: bob\n', /^node.yaml, line 2: name is set twice.*line 1/],
    ['node.yaml', 'name: [ana\n', /^node.yaml, line \d: /],
    ['node.yaml', 'node:\n  name:\n    first: ana\n', /^node.yaml, line 3: expected a string/],
    ['.config', 'port = 5001\n\nport = 5002\n', /^.config, line 3: port is set twice.*line 1/],
    ['.config', '[logging]\ndirectory = logs', /^.config, line 2: directory is ambiguous/],
    ['.config', '[server]\nport = 1', /^.config, line 2: port is ambiguous/],
    ['node.yaml', 'database:\n  name: mine', /^node.yaml, line 2: name is ambiguous/],
    ['.config', '[class]\nshare = exams', /^.config, line 2: share is ambiguous under "class"/],
    ['.config', '[group class]\nshare = exams', /^.config, line 2: share is ambiguous/],
    ['node.yaml', 'listen: none', /^node.yaml, line 1: listen cannot be "none"/],
    ['node.yaml', 'api: none', /^node.yaml, line 1: api cannot be "none"/],
    ['node.yaml', 'pledge: 1GB\npledge-for: [none]', /^node.yaml, line 2: pledge-for cannot be "none"/],
    ['.config', 'rendezvous = None', /^.config, line 1: rendezvous cannot be "none"/],
    ['.config', 'api_port = none', /^.config, line 1: api-port cannot be "none"/],
    ['node.yaml', 'upload-rate: 8Mb/s', /^node.yaml, line 1: upload-rate .*1MB\/s.*8MB\/s/],
    ['node.json', '// my node\n{\n  "name": "ana"\n}', /^node.json, line 1: JSON does not allow comments/],
    ['node.json', '\n/* my node */\n{\n"name": "ana"}', /^node.json, line 2: JSON does not allow comments/],
    ['node.json', '// my node\n{}', /^node.json, line 1: JSON does not allow comments/],
    ['.config', '// my node\n{"name": "ana"}', /^.config, line 1: JSON does not allow comments/],
    ['.config', 'port = 50o1\n', /^.config, line 1: port must be a port number/],
    ['node.yaml', 'name: [ana, ben]\n', /^node.yaml, line 1: name takes one value/],
    ['.config', 'share = $MUSIC/old\n', /^.config, line 1: share: the variable \$MUSIC is not set/],
    ['.config', 'name = "ana\n', /^.config, line 1: the closing quote is missing/],
    ['.config', 'share = [\n"a"]\n', /^.config, line 1: expected a list on one line/],
    ['.config', 'share = .., public\n', /^.config, line 1: share: neither .* unclear whether the comma/],
    ['node.yaml', 'share: "C:\\new\\temp"\n', /^node.yaml, line 1: share: .* single quotes/],
    ['node.yaml', 'share: "C:\\Users"\n', /^node.yaml, line 1: .* single quotes/],
    ['node.yaml', 'share: *.mp3\n', /^node.yaml, line 1: .*not defined/],
    ['node.yaml', 'name: a\n---\nname: b\n', /^node.yaml, line 2: a second YAML document/],
    ['node.yaml', 'share: &a [*a]\n', /^node.yaml, line 1: .*contain themselves/],
    ['node.yaml', `share: ${'['.repeat(100)}`, /^node.yaml, line 1: .*nested too deeply/],
    ['node.yaml', 'ana\n', /^node.yaml, line 1: expected lines such as/],
    ['.config', '[node]\nname ana\n', /^.config, line 2: expected NAME = VALUE/],
    ['.config', '[node]\nlan = maybe\n', /^.config, line 2: lan must be on or off, got "maybe"/]
  ]
  for (const [file, text, message] of wrong) {
    it(`is refused with the line number of the error: ${JSON.stringify(text)}`, async () => {
      const shown = await show(file, text)
      assert.equal(shown.code, 2)
      assert.match(shown.message, message)
    })
  }

  it('makes the CLI exit with 2 if the file named by --config does not exist', async () => {
    const context = aProcessContext()
    assert.equal(await run(['--config', join(folder, 'none.yaml'), 'status'], context), 2)
    assert.match(context.printed.err, /none.yaml cannot be read/)
  })
})
