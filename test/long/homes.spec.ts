import assert from 'node:assert/strict'
import { eventually, whyNoMapping } from '../../src/testnet/index.ts'
import {
  findsAndFetches,
  HomeNodes,
  ifRouters,
  skipWithoutRouters,
  waitUntilReachable
} from '../network/home-nodes.ts'

const mappingSkipReason = await whyNoMapping()
const ADDRESS = '/ip4/11.2.0.1/tcp/4801'
const HOUR_MS = 60 * 60_000
const WITHIN = { within: 30_000 }

describe(`three nodes behind NAT routers without a server${ifRouters}`, () => {
  skipWithoutRouters()

  for (const kind of ['mapping', 'forwarding'] as const) {
    it(`a node reachable through port ${kind} on its router helps the other two connect directly by hole punching`, async function () {
      if (kind === 'mapping' && mappingSkipReason !== undefined) this.skip()
      await using net = await HomeNodes.create({ homes: [kind, 'plain', 'plain'], servers: 0 })
      const ana = await net.start(
        { home: 0 },
        'ana',
        undefined,
        kind === 'mapping' ? { portMapping: true } : { announce: [ADDRESS] }
      )
      await waitUntilReachable(ana)
      const [ben, cy] = await Promise.all([
        net.start({ home: 1 }, 'ben', undefined, { bootstrap: [ADDRESS] }),
        net.start({ home: 2 }, 'cy', undefined, { bootstrap: [ADDRESS] })
      ])
      await Promise.all([waitUntilReachable(ben), waitUntilReachable(cy)])
      await findsAndFetches(ben, cy, 3_000_000)
      const isDirect = async (): Promise<void> =>
        assert.match((await ben.peers()).find(({ peerId }) => peerId === cy.peerId)?.address ?? '', /punched/)
      await eventually(isDirect, WITHIN)
    })
  }
})

describe(`clock skew${ifRouters}`, () => {
  skipWithoutRouters()

  for (const hours of [2, 3, -2, 24, -24]) {
    it(`a node whose clock is off by ${hours} hours exchanges files over a relay, and doctor reports the skew`, async () => {
      await using net = await HomeNodes.create({ homes: ['plain', 'random-ports'], servers: 1 })
      const server = await net.start({ server: 0 }, 'server')
      const [ana, ben] = await Promise.all([
        net.start({ home: 0, clockAheadMs: hours * HOUR_MS }, 'ana', server),
        net.start({ home: 1 }, 'ben', server)
      ])
      await Promise.all([waitUntilReachable(ana), waitUntilReachable(ben)])
      await findsAndFetches(ben, ana, 300_000)
      await findsAndFetches(ana, ben, 300_000)
      await findsAndFetches(server, ana, 300_000)
      await findsAndFetches(ana, server, 300_000)
      const skew = `this machine's clock is ${Math.abs(hours)} hours ${hours > 0 ? 'ahead' : 'behind'}`
      const reportsSkew = async (): Promise<void> =>
        assert.match(JSON.stringify((await ana.cli('doctor')).objects), new RegExp(skew))
      await eventually(reportsSkew, WITHIN)
    })
  }
})
