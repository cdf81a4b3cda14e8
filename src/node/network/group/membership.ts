/**
 * This node's view of its group: which peers have presented a membership ticket, and which invitations are
 * revoked.
 */
import { createHash } from 'node:crypto'
import type { PeerKey } from '../../../base/ports.ts'
import { MAX_REMOVAL_LISTS, type Ticket } from '../../../wire/group-message.ts'
import { stoppingError } from '../../api/errors.ts'
import type { Group } from '../../api/group-shapes.ts'
import { ChangeSignal } from '../../timing/change-signal.ts'
import type { GroupState } from './group-ports.ts'
import { type InternetState, internetConsent, supersedes } from './internet-option.ts'
import type { GroupStatements } from './statements.ts'

/**
 * The maximum number of devices per invitation. Anyone who has an invitation can create any number of
 * tickets.
 */
export const MAX_DEVICES = 256

export interface MembershipPorts {
  self: PeerKey
  statements: GroupStatements
  /** Saves the state, in call order. The write is durable when the promise resolves. */
  save(state: GroupState): Promise<void>
  onError(error: unknown): void
}

export type MembershipChange = 'devices' | 'removals' | 'internet'

export type MembershipVerdict = 'member' | 'removed' | 'stranger'

export class Membership {
  readonly #ports: MembershipPorts
  readonly #state: GroupState
  /** The id of this node's invitation. */
  readonly invitation: PeerKey
  readonly #devices: Map<PeerKey, PeerKey>
  readonly #removed = new Set<PeerKey>()
  readonly #listeners: Array<(change: MembershipChange) => void> = []
  /**
   * The number of removals covered by each past or current value of `removalsDigest`. Each digest covers a
   * prefix of `#removed`, which only grows.
   */
  readonly #removalCounts = new Map<string, number>()
  /** How many member removals each device has confirmed since this node started. */
  readonly #confirmed = new Map<PeerKey, number>()
  /** Notified when a device confirms more removals. */
  readonly confirmations = new ChangeSignal()
  #lists: Array<{ envelope: Uint8Array; ids: PeerKey[] }> = []
  #digest = digestOf([])
  #saved: Promise<void> = Promise.resolve()
  #isStopped = false
  /** The founder's PeerId before this start, if its key was lost or replaced. */
  formerIdentity: PeerKey | undefined
  /** Whether a peer is connected. Connected devices are never evicted. */
  isConnected: (peer: PeerKey) => boolean = () => false

  private constructor(state: GroupState, invitation: PeerKey, ports: MembershipPorts) {
    this.#ports = ports
    this.#state = state
    this.invitation = invitation
    this.#devices = new Map(state.devices.map(({ peer, invitation }) => [peer, invitation]))
    this.#devices.set(ports.self, invitation)
  }

  /** @throws Error when a signature or key in `state` is not valid */
  static async open(state: GroupState, ports: MembershipPorts): Promise<Membership> {
    const { statements, self } = ports
    const invitation = await statements.invitationOf(state.ticket, state.id, self)
    if (invitation === undefined) throw new Error('its proof of membership is not valid for this node')
    if (
      state.founder !== undefined &&
      (await statements.signers.publicIdOf(state.founder.secret)) !== state.id
    )
      throw new Error('its group key does not match the group')
    const membership = new Membership(state, invitation, ports)
    for (const envelope of state.removals) {
      const ids = await statements.readRemovalList(envelope, state.id)
      if (ids === undefined) throw new Error('its removal list is not signed by the group')
      membership.#addRemovalList(envelope, ids)
    }
    return membership
  }

  get state(): GroupState {
    const devices = [...this.#devices].map(([peer, invitation]) => ({ peer, invitation }))
    return { ...this.#state, removals: this.removalLists, devices }
  }

  get devices(): Iterable<PeerKey> {
    return this.#devices.keys()
  }

  get internetState(): InternetState | undefined {
    return this.#state.internet
  }

  get ticket(): Ticket {
    return this.#state.ticket
  }

  get removalLists(): Uint8Array[] {
    return this.#lists.map(({ envelope }) => envelope)
  }

  get removedInvitations(): ReadonlySet<PeerKey> {
    return this.#removed
  }

  /** A hash of the revoked invitations. Equal on nodes that know the same removals. */
  get removalsDigest(): string {
    return this.#digest
  }

  view(): Group {
    const { id, name, founder } = this.#state
    const isRemoved = this.#removed.has(this.invitation)
    const use = isRemoved ? undefined : internetConsent(this.internetState)
    const internet = use && { state: use, rendezvous: this.internetState?.nodes ?? [] }
    return { id, name, isFounder: founder !== undefined, isRemoved, ...(internet && { internet }) }
  }

  /**
   * Whether the peer has presented a membership ticket, and neither its invitation nor this node's is
   * revoked.
   */
  isMember(peer: PeerKey): boolean {
    return this.#devices.has(peer) && !this.isRemoved(peer) && !this.#removed.has(this.invitation)
  }

  isRemoved(peer: PeerKey): boolean {
    return this.#removed.has(this.#devices.get(peer) ?? '')
  }

  /** Records the removal digest that a device has reported. */
  recordRemovalsDigest(peer: PeerKey, digest: string): void {
    const size = this.#removalCounts.get(digest) ?? 0
    if (!this.#devices.has(peer) || size <= (this.#confirmed.get(peer) ?? 0)) return
    this.#confirmed.set(peer, size)
    this.confirmations.notify()
  }

  /** Returns the devices that have confirmed the removal of an invitation. */
  peersConfirmingRemoval(invitation: PeerKey): Set<PeerKey> {
    const index = [...this.#removed].indexOf(invitation)
    return new Set([...this.#confirmed].flatMap(([peer, size]) => (index >= 0 && size > index ? peer : [])))
  }

  /**
   * Verifies a peer's ticket and registers the device.
   *
   * @param peer - the PeerId authenticated by the handshake
   */
  async admit(peer: PeerKey, ticket: Ticket | undefined): Promise<MembershipVerdict> {
    const invitation = ticket && (await this.#ports.statements.invitationOf(ticket, this.#state.id, peer))
    if (invitation === undefined) return 'stranger'
    if (this.#removed.has(invitation)) return 'removed'
    const known = this.#devices.get(peer)
    if (known === invitation) return 'member'
    const siblings = [...this.#devices].flatMap(([other, id]) => (id === invitation ? [other] : []))
    if (siblings.length >= MAX_DEVICES) {
      const idle = siblings.find(other => other !== this.#ports.self && !this.isConnected(other))
      if (idle === undefined) return 'stranger'
      this.#devices.delete(idle)
      this.#confirmed.delete(idle)
    }
    this.#devices.set(peer, invitation)
    this.#saveAndNotify('devices')
    return 'member'
  }

  /**
   * Applies removal lists immediately. An old list changes nothing, and a list that the group has not signed
   * is ignored.
   */
  async mergeRemovalLists(lists: readonly Uint8Array[]): Promise<void> {
    for (const envelope of lists) {
      const ids = await this.#ports.statements.readRemovalList(envelope, this.#state.id)
      if (ids === undefined)
        this.#ports.onError(new Error('a peer sent a removal list that the group has not signed'))
      else if (this.#addRemovalList(envelope, ids)) this.#saveAndNotify('removals')
    }
  }

  /**
   * Applies an Internet option statement, retaining the user's answer. An older statement changes nothing,
   * and one that the group has not signed is ignored.
   */
  async mergeInternetOption(statement: Uint8Array): Promise<void> {
    const option = await this.#ports.statements.readInternetOption(statement, this.#state.id)
    if (option === undefined)
      return this.#ports.onError(
        new Error('a peer sent a change to the Internet option that the group has not signed')
      )
    if (!supersedes(option, this.internetState)) return
    this.#state.internet = { ...option, statement, answer: this.internetState?.answer }
    this.#saveAndNotify('internet')
  }

  /**
   * Sets the Internet option, and notifies the listeners once it is stored.
   *
   * @throws NodeError `disk`
   */
  async setInternetState(internet: InternetState): Promise<void> {
    const before = this.internetState
    this.#state.internet = internet
    await this.save().catch(error => {
      this.#state.internet = before
      throw error
    })
    for (const listener of this.#listeners) listener('internet')
  }

  /** @throws NodeError `disk` */
  async addInvitation(id: PeerKey, label: string): Promise<void> {
    const invitations = this.#state.founder?.invitations ?? []
    invitations.push({ id, label })
    await this.save().catch(error => {
      invitations.pop()
      throw error
    })
    for (const listener of this.#listeners) listener('devices')
  }

  /** @throws NodeError `disk` */
  async hide(peer: PeerKey): Promise<void> {
    const { hidden = [] } = this.#state
    this.#state.hidden = [...new Set([...hidden, peer])]
    await this.save().catch(error => {
      this.#state.hidden = hidden
      throw error
    })
    for (const listener of this.#listeners) listener('devices')
  }

  unhide(isBack: (peer: PeerKey) => boolean): void {
    if (!this.#state.hidden?.some(isBack)) return
    this.#state.hidden = this.#state.hidden.filter(peer => !isBack(peer))
    this.#saveAndNotify('devices')
  }

  /** @throws NodeError `disk` */
  async save(): Promise<void> {
    // Nothing is saved after stopping, because the node may since have switched its data folder to another
    // network.
    if (this.#isStopped) throw stoppingError()
    const saving = this.#ports.save(this.state)
    this.#saved = saving.catch(this.#ports.onError)
    await saving
  }

  /** Resolves when all pending saves have succeeded or failed. */
  async waitForSaves(): Promise<void> {
    await this.#saved
  }

  onChange(listener: (change: MembershipChange) => void): void {
    this.#listeners.push(listener)
  }

  async stop(): Promise<void> {
    this.#isStopped = true
    await this.#saved
  }

  /** Adds a removal list. Returns false if it contains no new removal. */
  #addRemovalList(envelope: Uint8Array, ids: PeerKey[]): boolean {
    if (ids.every(id => this.#removed.has(id))) return false
    const added = new Set(ids)
    const others = this.#lists.filter(list => list.ids.some(id => !added.has(id)))
    this.#lists = [{ envelope, ids }, ...others].slice(0, MAX_REMOVAL_LISTS)
    for (const id of ids) this.#removed.add(id)
    this.#digest = digestOf([...this.#removed])
    this.#removalCounts.set(this.#digest, this.#removed.size)
    return true
  }

  #saveAndNotify(change: MembershipChange): void {
    // `save` logs its failure.
    this.save().catch(() => undefined)
    for (const listener of this.#listeners) listener(change)
  }
}

function digestOf(ids: PeerKey[]): string {
  return createHash('sha256').update(ids.sort().join('')).digest('hex')
}
