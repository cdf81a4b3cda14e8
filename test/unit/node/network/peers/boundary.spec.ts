import assert from 'node:assert/strict'
import * as fc from 'fast-check'
import { verdictOn } from '../../../../../src/node/network/peers/boundary.ts'
import { boundaryProblems } from '../../../../../src/node/network/peers/boundary-text.ts'
import {
  MAX_INTERNET_HOPS,
  MAX_REMEMBERED_NEIGHBOURS
} from '../../../../../src/node/network/peers/joined-networks.ts'
import {
  LanTrust,
  type LocalNetwork,
  type SavedTrust
} from '../../../../../src/node/network/peers/lan-trust.ts'
import { joinedNetworks, NEW_BOUNDARY } from '../../../../support/access.ts'
import { ManualClock } from '../../../../support/manual-clock.ts'

/** Two of the networks have the same subnet, as homes and cafes often do. */
const PLACES = {
  flat: { prefix: '192.168.1', gateway: 'aa' },
  cafe: { prefix: '192.168.1', gateway: 'bb' },
  office: { prefix: '10.0.0', gateway: 'cc' },
  cable: { prefix: '172.16.0', gateway: null }
}
type Place = keyof typeof PLACES
const SERVER = { address: '/ip4/11.0.0.1/tcp/4801', isPublic: true, by: 'bootstrap' } as const

function memoryStore<T>(saved: T) {
  return {
    load: async () => saved,
    save: async (next: T) => {
      saved = structuredClone(next)
    }
  }
}

/** A computer with two adapters. It runs the real rules, and keeps a plain record of its user's choices. */
class Machine {
  readonly peer: string
  readonly #adapters: Array<{ place: Place; attachment: number } | undefined> = []
  readonly #stores = {
    lan: memoryStore<SavedTrust | undefined>(undefined),
    boundary: memoryStore(NEW_BOUNDARY)
  }
  #attachments = 0
  /** The distance from the Internet that peers see. */
  hops: number | undefined
  hasOwnReason = false
  lan!: LanTrust
  joined!: ReturnType<typeof joinedNetworks>

  /** Undefined until the machine has a home, or its user has chosen. */
  trusted: Set<Place> | undefined
  readonly named = new Map<Machine, string>()
  /** `${attachment} ${peer}` for each named peer that was reached at its given address since the start. */
  reached = new Set<string>()
  /** `${prefix} ${peer}` */
  readonly met = new Set<string>()

  constructor(index: number) {
    this.peer = `${index + 2}`
  }

  get places() {
    return this.#adapters.flatMap(adapter => adapter?.place ?? [])
  }

  ipAt(place: Place) {
    return `${PLACES[place].prefix}.${this.peer}`
  }

  networkAt(place: Place): LocalNetwork {
    const { prefix, gateway } = PLACES[place]
    return {
      subnet: `${prefix}.0/24`,
      scope: 'private',
      attachment: this.#adapters.find(adapter => adapter?.place === place)?.attachment ?? null,
      gateway,
      isGatewayUnknown: false,
      neighbours: gateway === null ? [] : [gateway]
    }
  }

  trusts(place: Place) {
    return this.trusted?.has(place) ?? PLACES[place].gateway === null
  }

  async start({ isPublished = false, hasServer = false } = {}) {
    const networks = () => this.places.map(place => this.networkAt(place))
    this.lan = new LanTrust({
      store: this.#stores.lan,
      networks: { list: networks, subnets: () => [], refresh: async () => {}, hasPeers: () => true },
      configured: [],
      mayBeHome: network => this.joined.mayBeHome(network),
      clock: new ManualClock(),
      onGranted() {},
      onError: assert.ifError
    })
    this.joined = joinedNetworks({ store: this.#stores.boundary, lan: this.lan, networks, isPublished })
    await this.lan.start()
    await this.joined.start()
    this.joined.setBootstrap(hasServer ? [SERVER] : [])
    this.reached = new Set()
    this.hasOwnReason = isPublished || hasServer
    this.state()
  }

  state() {
    this.hops = this.joined.internetHops()
    this.joined.isOnInternet = this.hops !== undefined
  }

  async plug(adapter: number, place: Place | undefined) {
    const other = this.#adapters[1 - adapter]
    if (place && other && PLACES[other.place].prefix === PLACES[place].prefix) return
    this.#adapters[adapter] = place && { place, attachment: ++this.#attachments }
    await this.lan.refresh()

    const routed = this.places.filter(each => PLACES[each].gateway !== null)
    if (routed.length > 0) this.trusted ??= new Set(routed)
  }

  async trust(place: Place) {
    await this.lan.trust(this.networkAt(place).subnet)
    this.trusted = new Set(this.trusted).add(place)
  }

  async forget() {
    await this.lan.forget(undefined, subnets => this.joined.forgetNeighbours(subnets))
    this.trusted = new Set(this.trusted).difference(new Set(this.places))
    for (const each of this.met)
      if (this.places.some(place => each.startsWith(`${PLACES[place].prefix} `))) this.met.delete(each)
  }

  async connect(other: Machine, place: Place) {
    const ip = other.ipAt(place)
    await this.joined.name({
      address: `/ip4/${ip}/tcp/1`,
      peer: other.peer,
      ip,
      isPublic: false,
      by: 'connect'
    })
    this.named.set(other, ip)
  }

  async disconnect(other: Machine) {
    await this.joined.unname(other.peer)
    this.named.delete(other)
  }

  factsOf(other: Machine, place: Place) {
    return {
      peer: other.peer,
      place: 'private',
      networks: [this.networkAt(place)],
      ip: other.ipAt(place),
      internetHops: other.hops
    } as const
  }

  admits(other: Machine, place: Place) {
    return verdictOn(this.factsOf(other, place), this.joined) === 'belongs'
  }

  hasChosen(other: Machine, place: Place) {
    const { attachment } = this.networkAt(place)
    const isJoined = this.named.keys().some(({ peer }) => this.reached.has(`${attachment} ${peer}`))
    return this.trusts(place) || isJoined || this.met.has(`${PLACES[place].prefix} ${other.peer}`)
  }
}

const MACHINES = 4
const someone = fc.nat(MACHINES - 1)
const somewhere = fc.constantFrom(...(Object.keys(PLACES) as Place[]))
type Step = { who: number } & (
  | { plug: number; place: Place | undefined }
  | { trust: Place }
  | { forget: true }
  | { connect: number }
  | { disconnect: number }
  | { restart: Parameters<Machine['start']>[0] }
)
const stepOf = (weight: number, fields: Record<string, fc.Arbitrary<unknown>>) => ({
  weight,
  arbitrary: fc.record({ who: someone, ...fields }) as fc.Arbitrary<Step>
})
const histories = fc.array(
  fc.oneof(
    stepOf(8, { plug: fc.nat(1), place: fc.option(somewhere, { nil: undefined }) }),
    stepOf(1, { trust: somewhere }),
    stepOf(1, { forget: fc.constant(true) }),
    stepOf(4, { connect: someone }),
    stepOf(2, { disconnect: someone }),
    stepOf(2, { restart: fc.constantFrom({}, {}, { isPublished: true }, { hasServer: true }) })
  ),
  { maxLength: 60, size: 'max' }
)

type Link = [Machine, Machine, Place]

/** Lets the machines on each LAN identify one another until nothing changes. Returns both ends of each link. */
function settle(machines: Machine[]): Link[] {
  const links = machines.flatMap(one =>
    machines.flatMap(other =>
      one === other
        ? []
        : one.places.flatMap((at): Link[] => (other.places.includes(at) ? [[one, other, at]] : []))
    )
  )

  for (let round = 0; round <= MAX_INTERNET_HOPS + MACHINES; round++) {
    for (const [one, other, at] of links) one.joined.onIdentified(one.factsOf(other, at), [other.ipAt(at)])
    for (const machine of machines) machine.state()
  }

  for (const [one, other, at] of links) {
    if (one.named.get(other) === other.ipAt(at))
      one.reached.add(`${one.networkAt(at).attachment} ${other.peer}`)
    if (!one.admits(other, at) || !other.admits(one, at)) continue
    one.joined.onNeighbour(other.peer, one.factsOf(other, at))
    if (one.trusts(at)) one.met.add(`${PLACES[at].prefix} ${other.peer}`)
  }
  return links
}

/** Checks every link after every step of random histories. */
async function forEveryLink(check: (...link: Link) => void) {
  const property = fc.asyncProperty(histories, async history => {
    const machines = Array.from({ length: MACHINES }, (_, index) => new Machine(index))
    for (const machine of machines) await machine.start()

    for (const step of history) {
      const one = machines[step.who]!
      if ('plug' in step) await one.plug(step.plug, step.place)
      if ('trust' in step && one.places.includes(step.trust)) await one.trust(step.trust)
      if ('forget' in step) await one.forget()
      if ('disconnect' in step) await one.disconnect(machines[step.disconnect]!)
      if ('restart' in step) await one.start(step.restart)
      if ('connect' in step && step.connect !== step.who) {
        const common = one.places.find(at => machines[step.connect]!.places.includes(at))
        if (common) await one.connect(machines[step.connect]!, common)
      }
      for (const link of settle(machines)) check(...link)
    }
  })
  await fc.assert(property, { numRuns: 150 })
}

describe('the boundary, over random histories of networks, adapters, named peers and restarts', () => {
  it('admits a LAN peer exactly if it is named, on a trusted or joined LAN, or remembered', async () => {
    await forEveryLink((one, other, at) => {
      const isChosen = one.named.has(other) || one.hasChosen(other, at)
      assert.equal(one.admits(other, at), other.joined.isOnInternet ? one.joined.isOnInternet : isChosen)
    })
  })

  it('has no link that both ends admit between a node off the Internet and one on it', async () => {
    await forEveryLink((one, other, at) => {
      if (one.admits(other, at) && other.admits(one, at))
        assert.equal(one.joined.isOnInternet, other.joined.isOnInternet)

      const passerBy = { ...one.factsOf(other, at), peer: 'passer-by', place: 'public' } as const
      assert.equal(verdictOn(passerBy, one.joined) === 'belongs', one.joined.isOnInternet)
    })
  })

  it('puts a node on the Internet exactly if its named peers lead to a node with a reason of its own', async () => {
    await forEveryLink((one, _, at) => {
      const reached = new Set([one])
      for (const each of reached) for (const named of each.named.keys()) reached.add(named)

      // A node keeps what an absent peer last said.
      if (reached.values().every(each => each.places.includes(at)))
        assert.equal(
          one.joined.isOnInternet,
          reached.values().some(each => each.hasOwnReason)
        )
    })
  })
})

describe('the joined networks', () => {
  const lan = { isTrusted: () => true, isGranted: () => true }
  const home: LocalNetwork = {
    subnet: '192.168.1.0/24',
    scope: 'private',
    attachment: 1,
    gateway: 'aa',
    isGatewayUnknown: false,
    neighbours: ['aa']
  }

  it('make a machine with a public address a server only if it has never been behind a router', async () => {
    const ports = { store: memoryStore(NEW_BOUNDARY), mayBeServer: true, hasPublicIPv4: () => true }
    const first = joinedNetworks({ ...ports, networks: () => [home] })
    await first.start()
    assert.equal(first.internetHops(), 0)

    first.onNetworksRead()
    await first.forgetNeighbours([home.subnet])
    const second = joinedNetworks(ports)
    await second.start()
    assert.equal(second.internetHops(), undefined)
  })

  it('take a port for forwarded by its owner only on a trusted LAN, and if no run has mapped it', async () => {
    const ports = { store: memoryStore(NEW_BOUNDARY), mayBeServer: true, networks: () => [home] }
    const isServerAfter = async (port: number, trust = {}) => {
      const joined = joinedNetworks({ ...ports, ...trust })
      await joined.start()
      joined.onForwarded([home], port)
      await joined.recordMappedPort(4801)
      return joined.internetHops() === 0
    }

    assert.equal(await isServerAfter(4801), false)
    assert.equal(await isServerAfter(4801, { lan }), false)
    assert.equal(await isServerAfter(4802, { lan }), true)
  })

  it('take no other peer at a private bootstrap address behind another router, also after a restart', async () => {
    const store = memoryStore(NEW_BOUNDARY)
    const given = {
      address: '/ip4/192.168.1.9/tcp/1',
      ip: '192.168.1.9',
      isPublic: false,
      by: 'bootstrap'
    } as const
    const names = async (peer: string, gateway: string, trust = {}) => {
      const joined = joinedNetworks({ store, networks: () => [{ ...home, gateway }], ...trust })
      await joined.start()
      joined.setBootstrap([given])
      await joined.name({ ...given, peer })
      return joined.isNamed(peer)
    }

    assert.equal(await names('ben', 'home'), true)
    assert.equal(await names('lookalike', 'cafe'), false)
    assert.equal(await names('ben, reinstalled', 'home'), true)
    assert.equal(await names('teacher', 'class', { lan }), true)
  })

  it('remember only the latest neighbours', async () => {
    const joined = joinedNetworks({ lan })
    await joined.start()

    for (let index = 0; index <= MAX_REMEMBERED_NEIGHBOURS; index++)
      joined.onNeighbour(`${index}`, { place: 'private', networks: [home], ip: undefined })

    assert.deepEqual([joined.remembers('0', home), joined.remembers('1', home)], [false, true])
  })
})

describe('the problems of a boundary', () => {
  it('count the public peers that came to this node, but not those that it has dialled', () => {
    const strangers = (['inbound', 'inbound', 'outbound'] as const).map(direction => ({
      peerId: 'a',
      address: 'a',
      reason: 'public-peer' as const,
      direction
    }))

    const [problem, ...more] = boundaryProblems(
      { everyone: 'lan', named: [], strangers, refusals: [] },
      'self'
    )

    assert.deepEqual([problem?.reason, more], ['not-on-internet', []])
    assert.match(problem?.message ?? '', /refused 2 nodes from the Internet.*port-mapping on/)
  })
})
