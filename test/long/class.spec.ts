/**
 * A class of pupils' nodes behind NAT routers, with one public node.
 */

import assert from 'node:assert/strict'
import { execFileSync, spawn } from 'node:child_process'
import { randomBytes } from 'node:crypto'
import { once } from 'node:events'
import { readFile, writeFile } from 'node:fs/promises'
import { join } from 'node:path'
import { MAX_PUBLIC_NEIGHBOURS } from '../../src/reach/limits.ts'
import { eventually, type ProcessNode } from '../../src/testnet/index.ts'
import {
  findsAndFetches,
  HomeNodes,
  ifRouters,
  skipWithoutRouters,
  waitUntilReachable
} from '../network/home-nodes.ts'
import type { Classroom } from '../support/classroom.ts'
import { IS_SOAK } from './soak.ts'

const SCRIPT = join(import.meta.dirname, '../support/classroom.ts')
const PROCESSES = 4
const PUPILS = Number(process.env.P2PNODE_PUPILS ?? (IS_SOAK ? 100 : 40))
const SIZE = 300_000

function nft(namespace: string, rules: string): void {
  execFileSync('ip', ['netns', 'exec', namespace, 'nft', '-f', '-'], { input: rules })
}

/** Starts `nodes` nodes in home 1, firewalled so that they cannot dial each other. */
async function startClass(net: HomeNodes, server: ProcessNode, nodes: number, shares: boolean) {
  const { namespace } = net.internet.homes[1]!
  nft(
    namespace,
    'add table inet apart; add chain inet apart in { type filter hook input priority 0; }; add rule inet apart in iifname lo meta l4proto tcp reject with tcp reset'
  )
  const classroom: Classroom = {
    folder: join(server.folder, 'class'),
    bootstrap: server.address,
    nodes: nodes / PROCESSES,
    shares
  }
  const command = [
    'netns',
    'exec',
    namespace,
    process.execPath,
    ...process.execArgv,
    SCRIPT,
    JSON.stringify(classroom)
  ]
  const children = Array.from({ length: PROCESSES }, () =>
    spawn('ip', command, { stdio: ['ignore', 'inherit', 'inherit', 'ipc'] })
  )
  await Promise.all(children.map(child => once(child, 'message')))
  return {
    run: async <T>(step: string): Promise<T[]> =>
      (
        await Promise.all(
          children.map(child => once(child.send(step) ? child : assert.fail('it has exited'), 'message'))
        )
      ).flatMap(([results]) => results as T[]),
    [Symbol.asyncDispose]: async () => {
      await Promise.all(children.map(child => child.kill('SIGKILL') && once(child, 'exit')))
    }
  }
}

interface PupilStatus {
  neighbours: number
  by: string
  dht: string
  warnings: string[]
}

describe(`classroom nodes behind NAT routers${ifRouters}`, () => {
  skipWithoutRouters()

  for (const layout of ['one address', 'an address each'])
    it(`all download the teacher's file, and are all included in a network-wide node count, when NAT gives them ${layout} @alone`, async () => {
      await using net = await HomeNodes.create({ homes: ['plain', 'plain'], servers: 1 })
      if (layout === 'an address each') {
        const router = net.internet.homes[1]!.namespace.replace(/0$/, 'hub')
        const addresses = Array.from({ length: PUPILS }, (_, i) => `11.3.${i}.1`)
        execFileSync('ip', ['-n', router, '-batch', '-'], {
          input: addresses.map(ip => `address add ${ip}/32 dev wan\n`).join('')
        })
        nft(
          router,
          `insert rule inet filter postrouting oifname wan meta l4proto tcp snat ip to numgen inc mod ${PUPILS} map { ${addresses.map((ip, i) => `${i} : ${ip}`).join(', ')} }`
        )
      }
      const server = await net.start({ server: 0 }, 'server')
      const teacher = await net.start({ home: 0 }, 'teacher', server)
      await using pupils = await startClass(net, server, PUPILS, true)
      const haveJoined = async () => {
        const all = await pupils.run<PupilStatus>('status')
        assert.deepEqual(
          all.filter(({ neighbours, by, dht }) => neighbours === 0 || by !== 'relay' || dht !== 'client'),
          []
        )
      }
      await eventually(haveJoined, { within: PUPILS * 1_500 })
      await writeFile(join(teacher.folder, 'worksheet.bin'), randomBytes(SIZE))
      await teacher.share(join(teacher.folder, 'worksheet.bin'))
      await eventually(async () => (await server.search('worksheet')).hits.length > 0)

      const start = performance.now()
      assert.deepEqual(
        (await pupils.run('fetch')).filter(result => result !== SIZE),
        []
      )
      const seconds = (performance.now() - start) / 1_000
      const { value, complete } = await teacher.aggregate({ op: 'count', name: 'nodes', timeoutMs: 60_000 })
      assert.deepEqual([value, complete], [`${PUPILS + 2}`, true])
      assert.equal((await server.stats()).index?.servers, 0, 'guests are clients of the word index')
      const peak =
        Number(/VmHWM:\s*(\d+)/.exec(await readFile(`/proc/${server.pid}/status`, 'utf8'))?.[1]) * 1_024
      console.log(`      ${seconds.toFixed(1)} s; the public node used at most ${Math.round(peak / 1e6)} MB`)
      assert.ok(peak < 300e6)
    })

  it('become reachable through a relay if the address in their `announce` option is unreachable', async () => {
    await using net = await HomeNodes.create({ homes: ['plain', 'random-ports'], servers: 1 })
    const server = await net.start({ server: 0 }, 'server')
    const ana = await net.start({ home: 0 }, 'ana', server, { announce: ['/ip4/11.2.0.1/tcp/4801'] })
    await eventually(async () => assert.equal((await ana.status()).reach.by, 'relay'), { within: 90_000 })
    await findsAndFetches(await net.start({ home: 1 }, 'ben', server), ana, SIZE)
  })

  if (IS_SOAK)
    it('cannot lock other users out of a public node from one IP address, and connect to a second public node when refused @alone', async () => {
      await using net = await HomeNodes.create({ homes: ['plain', 'plain', 'random-ports'], servers: 2 })
      const server = await net.start({ server: 0 }, 'server')
      await using crowd = await startClass(net, server, MAX_PUBLIC_NEIGHBOURS + 8, false)
      const withoutNeighbours = async () =>
        (await crowd.run<PupilStatus>('status')).filter(({ neighbours }) => neighbours === 0)
      const areRefused = async () =>
        assert.deepEqual(
          (await withoutNeighbours()).map(({ warnings }) => /at their neighbour limit/.test(warnings.join())),
          Array(8).fill(true)
        )
      await eventually(areRefused, { within: 120_000 })

      const ana = await net.start({ home: 0 }, 'ana', server)
      const ben = await net.start({ home: 2 }, 'ben', server)
      await Promise.all([ana, ben].map(waitUntilReachable))
      await findsAndFetches(ben, ana, SIZE)

      await net.start({ server: 1 }, 'second', server)
      await eventually(async () => assert.equal((await withoutNeighbours()).length, 0), { within: 120_000 })
    })
})
