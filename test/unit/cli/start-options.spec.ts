import assert from 'node:assert/strict'
import { mkdir, mkdtemp, rm, writeFile } from 'node:fs/promises'
import { tmpdir } from 'node:os'
import { join, resolve } from 'node:path'
import { contextOf } from '../../../src/cli/context.ts'
import { defaultDataFolder, defaultDownloadsFolder } from '../../../src/cli/input/paths.ts'
import { daemonOptions } from '../../../src/cli/input/start-options.ts'
import { aProcessContext } from '../../support/cli-context.ts'
import { requires } from '../../support/platform.ts'

const ADDRESS = '/ip4/10.0.0.1/tcp/4801'

describe('daemonOptions', () => {
  it('has defaults for everything', () => {
    assert.deepEqual(daemonOptions({}, '/data', aProcessContext()), {
      fixedBy: {},
      bootstrap: [],
      shares: [],
      announce: [],
      relay: 1_073_741_824,
      rendezvous: [],
      data: '/data',
      downloads: resolve('/home/ana/Downloads/p2pnode'),
      reshare: true,
      api: { host: '127.0.0.1', port: 4_800, explicit: false },
      lan: true,
      dht: true,
      dial: true,
      aggregate: true,
      rates: { upload: null, peerUpload: null, download: null },
      logLevel: 'info'
    })
  })

  it('refuses an empty --join, which would start the node in the public network instead of a private group', () => {
    assert.throws(
      () => daemonOptions({ join: '' }, '/data', aProcessContext()),
      /--join must be an invitation link/
    )
  })

  it('falls back to environment variables for flags that are not given', () => {
    const env = {
      P2PNODE_BOOTSTRAP: `${ADDRESS}, ${ADDRESS}`,
      P2PNODE_SHARE: 'music',
      P2PNODE_NAME: 'ana',
      P2PNODE_API: '127.0.0.1:0',
      P2PNODE_NO_LAN: '1',
      P2PNODE_DHT: '0',
      P2PNODE_LOG_LEVEL: 'debug'
    }
    const options = daemonOptions({ name: 'bea' }, '/data', aProcessContext({ env }))
    assert.deepEqual(options.bootstrap, [ADDRESS, ADDRESS])
    assert.deepEqual(options.shares, [resolve('/here/music')])
    assert.equal(options.name, 'bea')
    assert.deepEqual(options.api, { host: '127.0.0.1', port: 0, explicit: true })
    assert.deepEqual([options.lan, options.dht, options.dial], [false, false, true])
    assert.equal(options.logLevel, 'debug')
  })

  it('parses rate limits as sizes per second', () => {
    const env = { P2PNODE_PEER_UPLOAD_RATE: '1MiB' }
    const flags = { uploadRate: '2MB/s', downloadRate: '500KB' }
    const { rates } = daemonOptions(flags, '/data', aProcessContext({ env }))
    assert.deepEqual(rates, { upload: 2_000_000, peerUpload: 1_048_576, download: 500_000 })
  })

  it('points to --bootstrap when --relay is given an address', () => {
    for (const relay of [
      '10.0.0.1:4801',
      '10.0.0.1',
      'hub.example:4801',
      'hub.example',
      '[::1]:4801',
      ADDRESS
    ])
      assert.throws(() => daemonOptions({ relay }, '/data', aProcessContext()), {
        code: 'bad-input',
        field: 'relay',
        message: /--bootstrap/
      })
    for (const relay of ['much', '1.5XB'])
      assert.throws(() => daemonOptions({ relay }, '/data', aProcessContext()), {
        message: /^(?!.*--bootstrap)/
      })
    assert.equal(daemonOptions({ relay: '1.5GB' }, '/data', aProcessContext()).relay, 1_500_000_000)
  })

  const wrong: [object, Record<string, string>, string][] = [
    [{ bootstrap: ['10.0.0:4801'] }, {}, 'bootstrap'],
    [{ listen: ['4801'] }, {}, 'listen'],
    [{ announce: ['here'] }, {}, 'announce'],
    [{ relay: 'much' }, {}, 'relay'],
    [{ pledge: 'much' }, {}, 'pledge'],
    [{ pledge: '1GB', pledgeFor: ['bob'] }, {}, 'pledge-for'],
    [{ replicaTimes: 'never' }, {}, 'replica-times'],
    [{ api: 'here' }, {}, 'api'],
    [{ logLevel: 'loud' }, {}, 'log-level'],
    [{ uploadRate: 'fast' }, {}, 'upload-rate'],
    [{ downloadRate: '1KB' }, {}, 'download-rate'],
    [{}, { P2PNODE_PEER_UPLOAD_RATE: '-3' }, 'P2PNODE_PEER_UPLOAD_RATE'],
    [{ name: 'a\nb' }, {}, 'name'],
    [{ downloads: '' }, {}, 'downloads'],
    [{}, { P2PNODE_NO_DIAL: 'perhaps' }, 'P2PNODE_NO_DIAL'],
    [{}, { P2PNODE_API: 'here' }, 'P2PNODE_API']
  ]
  for (const [flags, env, field] of wrong) {
    it(`reports bad-input for an invalid ${field}`, () => {
      assert.throws(() => daemonOptions(flags, '/data', aProcessContext({ env })), {
        code: 'bad-input',
        field
      })
    })
  }
})

describe('the daemonOptions error for an invalid value', () => {
  const cases: Array<[field: string, value: string, example: RegExp]> = [
    ['listen', '4801', /\/ip4\/0\.0\.0\.0\/tcp\/4801/],
    ['api', 'here', /127\.0\.0\.1:4800/],
    ['api', '127.0.0.1:70000', /127\.0\.0\.1:4800/],
    ['logLevel', 'loud', /info/],
    ['name', 'x'.repeat(65), /ana/]
  ]
  for (const [field, value, example] of cases) {
    it(`includes the value and a valid example for ${field} ${value.slice(0, 40)}`, () => {
      const given = field === 'listen' ? [value] : value
      assert.throws(
        () => daemonOptions({ [field]: given }, '/data', aProcessContext()),
        ({ message }: Error) => message.includes(value) && example.test(message)
      )
    })
  }
})

it('the error for an invalid --aggregate lists the allowed values', () => {
  const options = () => daemonOptions({ aggregate: 'maybe' }, '/data', aProcessContext())
  assert.throws(options, /--aggregate must be on or off, got "maybe"; for example: off/)
})

it('an empty --data is rejected instead of selecting the default folder', () => {
  assert.throws(() => contextOf(aProcessContext(), { data: '' }), { code: 'bad-input', field: 'data' })
})

describe('path options', () => {
  const home = { env: {}, home: '/home/ana' }
  it("default to the platform's data folder", () => {
    assert.equal(defaultDataFolder({ ...home, platform: 'linux' }), join('/home/ana/.local/share/p2pnode'))
    assert.equal(
      defaultDataFolder({ ...home, platform: 'linux', env: { XDG_DATA_HOME: '/x' } }),
      join('/x/p2pnode')
    )
    assert.equal(
      defaultDataFolder({ ...home, platform: 'darwin' }),
      join('/home/ana/Library/Application Support/p2pnode')
    )
  })

  it("default to the desktop's localised downloads folder", async function () {
    requires(this, 'POSIX paths')
    // The file format is that of user-dirs.dirs(5).
    const folder = await mkdtemp(join(tmpdir(), 'p2pnode-home-'))
    const at = (env = {}) => defaultDownloadsFolder({ env, platform: 'linux', home: folder })
    try {
      assert.equal(at(), join(folder, 'Downloads/p2pnode'))
      await mkdir(join(folder, '.config'))
      await writeFile(join(folder, '.config/user-dirs.dirs'), '# x\nXDG_DOWNLOAD_DIR="$HOME/Descargas"\n')
      assert.equal(at(), join(folder, 'Descargas/p2pnode'))
      await mkdir(join(folder, 'other'))
      await writeFile(join(folder, 'other/user-dirs.dirs'), 'XDG_DOWNLOAD_DIR="/media/big one"\n')
      assert.equal(at({ XDG_CONFIG_HOME: join(folder, 'other') }), '/media/big one/p2pnode')
      await writeFile(join(folder, 'other/user-dirs.dirs'), 'XDG_DOWNLOAD_DIR="$HOME/"\n')
      assert.equal(at({ XDG_CONFIG_HOME: join(folder, 'other') }), join(folder, 'Downloads/p2pnode'))
      // A downloads folder created by an earlier version stays in use.
      await mkdir(join(folder, 'Downloads/p2pnode'), { recursive: true })
      assert.equal(at(), join(folder, 'Downloads/p2pnode'))
    } finally {
      await rm(folder, { recursive: true })
    }
  })

  it('require --data if the user has no home folder', () => {
    const withoutHome = aProcessContext({ home: '' })
    assert.throws(() => contextOf(withoutHome, {}), {
      code: 'usage',
      message: /no home folder was found; set HOME, or use --data/
    })
    assert.equal(contextOf(withoutHome, { data: '/data' }).dataFolder, resolve('/data'))
  })

  it('expand ~ and strip quotes in environment variables', () => {
    const env = { P2PNODE_SHARE: '~/music', P2PNODE_DOWNLOADS: "'~/my files'" }
    const { shares, downloads } = daemonOptions({}, '/data', aProcessContext({ env }))
    assert.deepEqual([shares, downloads], [[resolve('/home/ana/music')], resolve('/home/ana/my files')])
  })
})
