import assert from 'node:assert/strict'
import { execFileSync } from 'node:child_process'
import { reportJoin } from '../../src/cli/join-report.ts'
import { Output } from '../../src/cli/output.ts'
import { withHostPorts } from '../../src/cli/render/host-port.ts'
import { displayWidth } from '../../src/cli/render/safe-text.ts'
import { aProcessContext } from '../support/cli-context.ts'
import { requires } from '../support/platform.ts'
import { type LocalNode, LocalNodes } from './local-nodes.ts'

const TERMINAL = { isTTY: true, columns: 80 }

describe('A terminal of 80 columns', () => {
  let net: LocalNodes
  let ana: LocalNode
  let ben: LocalNode

  before(async () => {
    net = await LocalNodes.onLoopback()
    ana = await net.join('ana')
    ben = await net.join('ben-with-a-very-long-host-name')
    await net.write('Distributed Systems/Lectures/Lecture 03 - Chord.pdf')
    await ana.share(net.path('Distributed Systems'))
    await ben.get({ target: `${ana.peerId}/Distributed Systems/Lectures/Lecture 03 - Chord.pdf` })
  })
  after(() => net[Symbol.asyncDispose]())

  it('shows status, peers, uploads and a search without wrapping, paths and commands aside', async () => {
    for (const words of [['status'], ['peers'], ['uploads'], ['search', 'chord', '--ttl', '2']]) {
      const { out, err } = await ana.terminal(TERMINAL, ...words)
      const lines = (out + err).split('\n').filter(line => !line.includes(net.folder))
      assert.deepEqual(
        lines.filter(line => displayWidth(line) > 80),
        []
      )
    }
  })

  it('names the file first in uploads', async () => {
    assert.match((await ana.terminal(TERMINAL, 'uploads')).out, /^Lecture 03 - Chord\.pdf +Dist.* ben/m)
  })

  it('shows addresses as host:port, unlike a pipe', async () => {
    for (const command of ['status', 'doctor']) {
      assert.match((await ana.terminal(TERMINAL, command)).out, / 127\.0\.0\.1:\d+/)
      assert.match((await ana.cli(command)).out, /\/ip4\/127\.0\.0\.1\/tcp/)
    }
    assert.equal(
      withHostPorts(
        '/ip6/::1/tcp/1/p2p/A, /dns/a.example/tcp/443/tls/ws/p2p/A, /ip4/192.0.2.1/tcp/2/p2p/A/p2p-circuit/p2p/B'
      ),
      '[::1]:1, wss://a.example:443, 192.0.2.1:2 (relay)'
    )
  })

  it('learns whether a new node has joined', async () => {
    const report = async (name: string, address: string) => {
      const { node } = await net.start(name, [], { bootstrap: [address] })
      const proc = aProcessContext()
      Object.assign(proc.stdout, TERMINAL)
      const out = new Output(proc, { json: false, quiet: false, verbose: false })
      await reportJoin({ out, proc }, [address], () => node.status(), new AbortController().signal)
      return proc.printed.err
    }

    assert.equal(await report('cleo', ana.address), 'joined the network: 1 neighbour\n')
    assert.match(
      await report('dan', '/ip4/127.0.0.1/tcp/1'),
      /^not joined yet: no connection to 127\.0\.0\.1:1;/
    )
  })

  it('does not offer a new data folder to git', function () {
    requires(this, 'git')
    execFileSync('git', ['init', '-q', net.path('ana')])
    assert.doesNotMatch(
      String(execFileSync('git', ['-C', net.path('ana'), 'add', '--dry-run', '.'])),
      /data\//
    )
  })
})
