import assert from 'node:assert/strict'
import { join, resolve } from 'node:path'
import { daemonOptions } from '../../../src/cli/input/start-options.ts'
import { PROGRAM_PATH } from '../../../src/cli/invocation.ts'
import { startupBanner } from '../../../src/cli/render/startup-banner.ts'
import type { Share } from '../../../src/node/api/api.ts'
import { PEER } from '../../support/api-samples.ts'
import { aProcessContext } from '../../support/cli-context.ts'

const DATA = resolve('/home/ana/.local/share/p2pnode')
const DOWNLOADS = resolve('/home/ana/Downloads/p2pnode')
const LAN = `/ip4/192.168.1.20/tcp/4801/p2p/${PEER}`

const LAN_ONLY = 'from this LAN only; for other networks, see the "doctor" command'

interface Given {
  addresses?: string[]
  paths?: string[]
  env?: Record<string, string>
  log?: string
  isTTY?: boolean
}

/** Returns the lines of the output row labelled `name`, without the label column. */
function row(
  name: string,
  { addresses = [LAN], paths = [], env = {}, log, isTTY = true }: Given = {}
): string[] {
  const context = aProcessContext({ env, cwd: join(PROGRAM_PATH, '../..') })
  context.stdout.isTTY = isTTY
  const ready = { peerId: PEER, nickname: 'ana', addresses, api: 'http://127.0.0.1:4800', data: DATA }
  const shares = paths.map(path => ({ path }) as Share)
  const lines = startupBanner({ ready, shares, log }, daemonOptions({}, DATA, context), context).split('\n')
  const first = lines.findIndex(line => line.startsWith(`${name} `))
  if (first < 0) return []
  const after = lines.slice(first + 1).findIndex(line => !line.startsWith(' '))
  return lines.slice(first, first + 1 + after).map(line => line.slice('downloads  '.length))
}

describe('the output of `start`', () => {
  it('lists the shared paths, wrapped at 80 columns', () => {
    assert.deepEqual(row('shares', { paths: ['/home/ana/Music', '/home/ana/books.zip'] }), [
      '/home/ana/Music, /home/ana/books.zip'
    ])
    const long = ['a', 'b'].map(letter => `/home/ana/${letter.repeat(30)}`)
    assert.deepEqual(row('shares', { paths: long }), long)
  })

  it('leaves the details to `status` in a terminal, but keeps them in a pipe', () => {
    assert.deepEqual(row('details'), ['bin/p2pnode status'])
    assert.deepEqual([row('id'), row('id', { isTTY: false })], [[], [PEER]])
  })

  it('lists at most five shares, and the command that shows the rest', () => {
    const paths = Array.from({ length: 7 }, (_, i) => `/${i}`)
    assert.deepEqual(row('shares', { paths }), ['/0, /1, /2, /3, /4, 2 more, see: bin/p2pnode shares'])
  })

  it('explains how to share if nothing is shared', () => {
    assert.deepEqual(row('shares'), ['nothing yet, share a folder: bin/p2pnode share FOLDER'])
  })

  it('states whether downloads are reshared, and how to disable resharing', () => {
    assert.match(row('downloads').join(' '), /p2pnode,? reshared \(disable with --no-reshare\)$/)
    assert.deepEqual(row('downloads', { env: { P2PNODE_RESHARE: 'off' } }), [`${DOWNLOADS}, not reshared`])
  })

  const joins: [what: string, given: Given, line: string[]][] = [
    [
      "the node's host and port",
      { addresses: [LAN] },
      ['bin/p2pnode --bootstrap 192.168.1.20:4801', LAN_ONLY]
    ],
    [
      'a public address for other networks',
      { addresses: [LAN, `/ip4/11.2.0.1/tcp/4801/p2p/${PEER}`] },
      [
        'bin/p2pnode --bootstrap 192.168.1.20:4801',
        'from other networks: bin/p2pnode --bootstrap 11.2.0.1:4801'
      ]
    ],
    [
      "a server's public address rather than its private address",
      { addresses: [`/ip4/11.2.0.1/tcp/4801/p2p/${PEER}`, LAN] },
      ['bin/p2pnode --bootstrap 11.2.0.1:4801']
    ],
    [
      'the IPv4 and IPv6 addresses of a dual-stack server',
      { addresses: [`/ip4/11.2.0.1/tcp/4801/p2p/${PEER}`, `/ip6/2a00::1/tcp/4801/p2p/${PEER}`] },
      [
        'bin/p2pnode --bootstrap 11.2.0.1:4801',
        `over IPv6: bin/p2pnode --bootstrap /ip6/2a00::1/tcp/4801/p2p/${PEER}`
      ]
    ],
    [
      'a LAN address in preference to loopback',
      { addresses: [`/ip4/127.0.0.1/tcp/4801/p2p/${PEER}`, LAN] },
      ['bin/p2pnode --bootstrap 192.168.1.20:4801', LAN_ONLY]
    ],
    [
      'the full multiaddr of an address that has no host:port form',
      { addresses: [`/ip6/fd00::1/tcp/4801/p2p/${PEER}`] },
      [`bin/p2pnode --bootstrap /ip6/fd00::1/tcp/4801/p2p/${PEER}`, LAN_ONLY]
    ],
    [
      'the word "unavailable" if the node has no listen address',
      { addresses: [] },
      ['unavailable: the node is not listening on any address']
    ],
    [
      'Docker commands for a node in a container',
      { addresses: ['/ip4/172.17.0.2/tcp/4801/p2p/x'], env: { P2PNODE_IMAGE: 'p2pnode' } },
      [
        'docker run p2pnode --bootstrap 172.17.0.2:4801',
        "from other machines: use the host's address, with docker run -p 4801:4801"
      ]
    ]
  ]
  for (const [what, given, lines] of joins) {
    it(`shows, in its instructions for connecting other nodes, ${what}`, () =>
      assert.deepEqual(row('join it', given), lines))
  }

  it('shows how to stop the node with and without a terminal, and the log path', () => {
    assert.deepEqual(row('stop it'), ['Ctrl-C'])
    assert.deepEqual(row('stop it', { isTTY: false }), ['bin/p2pnode stop'])
    assert.deepEqual(row('stop it', { log: '/log' }), ['bin/p2pnode stop'])
    assert.deepEqual(row('log', { log: '/log' }), ['/log'])
  })
})
