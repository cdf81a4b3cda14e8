import assert from 'node:assert/strict'
import { mkdtemp, rm, writeFile } from 'node:fs/promises'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { run } from '../../../src/cli/main.ts'
import { aWorld } from '../../support/cli-world.ts'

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
    const world = aWorld({ env })
    const code = await run(['--config', path, '--json', 'config', 'show', ...flags], world)
    if (code !== 0) return { code, message: JSON.parse(world.printed.err).message, row: () => undefined }
    const { settings } = JSON.parse(world.printed.out) as { settings: Row[] }
    const row = (name: string) => {
      const { value, origin } = settings.find(row => row.name === name) as Row
      return [value, origin]
    }
    return { code, message: '', row }
  }

  it('stands behind flags and variables, and before defaults', async () => {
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

  it('has lists, with paths from its own folder', async () => {
    const both = [join(folder, 'music, old'), '/srv/films']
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

  const wrong: [file: string, text: string, message: RegExp][] = [
    [
      'node.yaml',
      'name: ana\ncolour: red\n',
      /^node.yaml, line 2: there is no setting "colour"; there are data, /
    ],
    ['node.yaml', 'name: ana\napi: nowhere\n', /^node.yaml, line 2: api must be HOST:PORT, got "nowhere"/],
    ['node.yaml', 'name: ana\nname: bob\n', /^node.yaml, line 2: .*unique/],
    ['node.yaml', 'name: [ana\n', /^node.yaml, line \d: /],
    ['node.yaml', 'name:\n  first: ana\n', /^node.yaml, line 2: expected a text/],
    ['node.yaml', 'ana\n', /^node.yaml, line 1: expected lines such as/],
    ['.config', '[node]\nname ana\n', /^.config, line 2: expected NAME = VALUE/],
    ['.config', '[node]\nlan = maybe\n', /^.config, line 2: lan must be on or off, got "maybe"/]
  ]
  for (const [file, text, message] of wrong) {
    it(`is refused with its line: ${JSON.stringify(text)}`, async () => {
      const shown = await show(file, text)
      assert.equal(shown.code, 2)
      assert.match(shown.message, message)
    })
  }

  it('must be there', async () => {
    const world = aWorld()
    assert.equal(await run(['--config', join(folder, 'none.yaml'), 'status'], world), 2)
    assert.match(world.printed.err, /none.yaml cannot be read/)
  })
})
