import assert from 'node:assert/strict'
import { mkdtempDisposable, writeFile } from 'node:fs/promises'
import { tmpdir } from 'node:os'
import { join, resolve } from 'node:path'
import { Command } from 'commander'
import { readConfig } from '../../../src/cli/config/config-file.ts'
import { addStartOptions, daemonOptions, type StartFlags } from '../../../src/cli/input/start-options.ts'
import { startArguments, startEnvVariables } from '../../../src/daemon/core/start-arguments.ts'
import type { DaemonOptions } from '../../../src/daemon.ts'
import { aProcessContext } from '../../support/cli-context.ts'

/**
 * Returns the options that `start` parses from `args`, with an empty environment and a different working
 * directory.
 */
function parseStartArguments(args: readonly string[]): DaemonOptions {
  const command = addStartOptions(new Command().option('--data <dir>'))
  const flags = command.parse([...args], { from: 'user' }).opts<StartFlags & { data: string }>()
  return daemonOptions(
    flags,
    flags.data,
    aProcessContext({ cwd: '/', home: '/home/nobody', platform: process.platform })
  )
}

describe('startArguments', () => {
  const env = {
    P2PNODE_BOOTSTRAP: '192.168.1.20,/ip4/10.0.0.1/tcp/4801',
    P2PNODE_SHARE: 'Music,-a b',
    P2PNODE_LISTEN: '/ip4/0.0.0.0/tcp/0',
    P2PNODE_ANNOUNCE: '/ip4/5.6.7.8/tcp/4801',
    P2PNODE_RELAY: 'off',
    P2PNODE_PLEDGE: '10GB',
    P2PNODE_PLEDGE_FOR: 'all,12D3KooWSahP5pFRCEfaziPEba7urXGeif6T1y8jmodzdFUvzBHj',
    P2PNODE_REPLICA_TIMES: 'pollMs=500,repairAfterMs=4000',
    P2PNODE_DOWNLOADS: 'got',
    P2PNODE_NAME: '--ana',
    P2PNODE_API: '[::1]:4900',
    P2PNODE_API_CERT: 'cert.pem',
    P2PNODE_API_KEY: 'key.pem',
    P2PNODE_API_ORIGIN: 'https://files.example',
    P2PNODE_AGGREGATE: 'off',
    P2PNODE_UPLOAD_RATE: '1MB',
    P2PNODE_PEER_UPLOAD_RATE: '500KB',
    P2PNODE_DOWNLOAD_RATE: '2MiB',
    P2PNODE_LOG_LEVEL: 'debug'
  }
  const off = { P2PNODE_RESHARE: 'off', P2PNODE_NO_LAN: '1', P2PNODE_NO_DHT: '1', P2PNODE_NO_DIAL: '1' }

  for (const [what, given] of Object.entries({
    'default options': {},
    'all options set': { ...env, ...off }
  })) {
    it(`returns flags that reproduce the daemon options in another working directory and environment: ${what}`, () => {
      const options = daemonOptions(
        {},
        resolve('/data'),
        aProcessContext({ env: given, cwd: resolve('/here') })
      )
      const withFixedKeys = (all: DaemonOptions) => ({ ...all, fixedBy: Object.keys(all.fixedBy ?? {}) })
      assert.deepEqual(withFixedKeys(parseStartArguments(startArguments(options))), withFixedKeys(options))
    })
  }

  it('passes on the path of a config file, its variables, and only the settings that override it', async () => {
    await using folder = await mkdtempDisposable(join(tmpdir(), 'p2pnode-arguments-'))
    const file = join(folder.path, 'node.env')
    const lines = ['share = $BASE/a', `relay = \${RELAY:-off}`, 'dht = off', 'pledge = 1GB', 'join = secret']
    await writeFile(file, [...lines, 'downloads = got'].join('\n'))

    const env = { BASE: folder.path, OTHER: 'unused', P2PNODE_NO_DHT: '0' }
    const proc = aProcessContext({ env, cwd: folder.path, platform: process.platform })
    proc.config = await readConfig('node.env', proc)
    const options = daemonOptions({ relay: '1GiB', pledge: '0', lan: false }, '/data', proc)

    assert.deepEqual(startArguments(options), [
      '--data=/data',
      `--config=${file}`,
      '--relay=1073741824',
      '--pledge=0',
      '--no-lan'
    ])
    assert.deepEqual(startEnvVariables(options), { BASE: folder.path, RELAY: '', P2PNODE_DHT: 'on' })
  })
})
