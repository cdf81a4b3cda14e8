/**
 * Exchanges the roster and the group's Internet option with the neighbours, and keeps this device's own
 * record current.
 */
import type { Clock, PeerKey } from '../../../base/ports.ts'
import {
  type DeviceRecord,
  decodeDeviceRecord,
  encodeDeviceRecord,
  type FolderPointer,
  type MembersMessage
} from '../../../wire/members-message.ts'
import { DelayedTask } from '../../timing/delayed-task.ts'
import { timeLimit } from '../../timing/time-limit.ts'
import type { GroupSigner } from './group-ports.ts'
import type { Membership } from './membership.ts'
import type { Roster, RosterEntry } from './roster.ts'

/** Changes within this interval are sent in one batch, in ms. */
const BATCH_MS = 100
const RETRY_MS = 5_000
const PUSH_MS = 20_000
const SAVE_MS = 2_000

export interface RosterSyncPorts {
  self: PeerKey
  membership: Membership
  roster: Roster
  signers: Pick<GroupSigner, 'open'>
  /** Signs a `device` statement with this node's key. */
  sign(payload: Uint8Array): Promise<Uint8Array>
  ownRecord(): Omit<DeviceRecord, 'seq' | 'ticket'>
  connectedPeers(): PeerKey[]
  neighbours(): PeerKey[]
  /** Sends a message and returns the response. */
  push(peer: PeerKey, message: MembersMessage, signal: AbortSignal): Promise<MembersMessage>
  store: { load(): Promise<RosterEntry[]>; save(entries: RosterEntry[]): Promise<void> }
  clock: Clock
  onAddresses(peer: PeerKey, addresses: string[], from: PeerKey): void
  /**
   * Called with folder pointers that this device signed but lost in a restore. Its next record is signed
   * after the promise resolves.
   */
  onFolderPointersRecovered(folders: FolderPointer[]): Promise<void>
  /** Called when a device's record or online state has changed. */
  onChange(): void
  onError(error: unknown): void
}

export class RosterSync {
  readonly #ports: RosterSyncPorts
  readonly #syncing: DelayedTask
  readonly #saving: DelayedTask
  readonly #pushes = new Map<PeerKey, Promise<void>>()
  /** The `internet` statement that each neighbour has been sent. */
  readonly #sentOption = new Map<PeerKey, Uint8Array>()
  #running = AbortSignal.abort()
  /** The content of this device's record, as last signed since the node started. */
  #signed: string | undefined
  #hasSupersededOwnRecord = false
  /**
   * Whether a neighbour has confirmed that it has no record of this device that is newer than the local one.
   */
  #isLatest = false
  #hasChanges = false

  constructor(ports: RosterSyncPorts) {
    this.#ports = ports
    this.#syncing = new DelayedTask(ports.clock, () => this.#sync(), ports.onError)
    this.#saving = new DelayedTask(ports.clock, () => ports.store.save(ports.roster.entries()), ports.onError)
  }

  async start(signal: AbortSignal): Promise<void> {
    this.#ports.roster.restore(await this.#ports.store.load())
    this.#running = signal
    this.scheduleSync()
  }

  async stop(): Promise<void> {
    const { roster, store, onError } = this.#ports
    await Promise.all([this.#syncing.cancel(), this.#saving.cancel(), ...this.#pushes.values()])
    this.refresh()
    await store.save(roster.entries()).catch(onError)
  }

  /** Schedules a sync, because the roster or the Internet option may have changed. */
  scheduleSync(): void {
    if (!this.#running.aborted) this.#syncing.scheduleWithin(BATCH_MS)
  }

  onNeighbour(peer: PeerKey): void {
    this.#ports.roster.resendAll(peer)
    this.#sentOption.delete(peer)
    this.scheduleSync()
  }

  onDisconnected(peer: PeerKey): void {
    this.#ports.roster.onDisconnected(peer)
    this.#sentOption.delete(peer)
    this.scheduleSync()
  }

  /** Brings the online states up to date, without waiting for the next batch. */
  refresh(): void {
    const { roster, membership, connectedPeers, neighbours, clock } = this.#ports
    const state = {
      devices: new Set(membership.devices),
      isMember: (peer: PeerKey) => membership.isMember(peer),
      connected: connectedPeers(),
      neighbours: neighbours()
    }
    if (roster.update(state, clock.now())) this.#hasChanges = true
    membership.unhide(peer => roster.isOnline(peer))
  }

  /** Resolves when all pending updates have been sent to the neighbours, or sending has failed. */
  async flush(): Promise<void> {
    await this.#sync()
    await Promise.all(this.#pushes.values())
  }

  /**
   * Handles a neighbour's message, and responds with the devices whose records this node wants.
   *
   * @throws WireError for a record that is signed but malformed
   */
  async respond(from: PeerKey, { states, records, internet }: MembersMessage): Promise<MembersMessage> {
    const { self, roster, membership, clock } = this.#ports
    const received: Array<PeerKey | undefined> = []
    for (const envelope of records) received.push(await this.#onRecord(from, envelope))
    // Device records that arrived in this message are not requested again, or a rejected record would be
    // requested forever.
    const wanted = roster.onDeviceStates(from, states, clock.now()).filter(peer => !received.includes(peer))
    const ownSeq = roster.recordOf(self)?.seq ?? 0
    if (!this.#isLatest && states.some(({ peer, seq }) => peer === self && seq > 0 && seq <= ownSeq)) {
      this.#isLatest = true
      this.#signed = undefined
    }
    if (internet !== undefined) await membership.mergeInternetOption(internet)
    this.scheduleSync()
    return { states: [], records: [], wanted }
  }

  /** @returns the record's signer, or undefined if the signature is invalid */
  async #onRecord(from: PeerKey, envelope: Uint8Array): Promise<PeerKey | undefined> {
    const { self, roster, signers, onAddresses, onError } = this.#ports
    const opened = await signers.open('device', envelope)
    if (opened === undefined)
      return void onError(new Error(`${from} sent a device record without a valid signature`))
    const peer = opened.signer
    const { ticket, ...record } = decodeDeviceRecord(opened.payload)
    const isNewer = record.seq > (roster.recordOf(peer)?.seq ?? 0)
    if (isNewer && peer === self)
      await this.#ports.onFolderPointersRecovered(record.folders ?? []).catch(onError)
    if (isNewer && (await this.#accepts(peer, ticket)) && roster.put(peer, { ...record, envelope })) {
      this.#hasChanges = true
      if (peer !== self && record.addresses.length > 0) onAddresses(peer, record.addresses, from)
    }
    return peer
  }

  async #accepts(peer: PeerKey, ticket: DeviceRecord['ticket']): Promise<boolean> {
    const { self, membership } = this.#ports
    // The ticket that a connected device has presented may be newer than the one in its record.
    if (peer !== self)
      return membership.isConnected(peer) || (await membership.admit(peer, ticket)) === 'member'
    // This device signed the record but has since lost it, so it signs a new record with a higher `seq`. It
    // does so only once, because a node with the same identity would do likewise.
    if (this.#hasSupersededOwnRecord) return false
    this.#hasSupersededOwnRecord = true
    this.#signed = undefined
    return true
  }

  async #sync(): Promise<void> {
    const { neighbours, onChange } = this.#ports
    if (this.#running.aborted) return
    await this.#signOwnRecord()
    this.refresh()
    if (this.#hasChanges) {
      this.#hasChanges = false
      this.#saving.scheduleWithin(SAVE_MS)
      onChange()
    }
    for (const peer of neighbours()) {
      if (this.#pushes.has(peer)) continue
      this.#pushes.set(
        peer,
        this.#push(peer).finally(() => this.#pushes.delete(peer))
      )
    }
  }

  async #signOwnRecord(): Promise<void> {
    const { self, roster, membership, ownRecord, sign, clock } = this.#ports
    const content = ownRecord()
    if (JSON.stringify(content) === this.#signed) return
    this.#signed = JSON.stringify(content)
    // The clock is used only once a neighbour has confirmed that this device has its own latest record. After
    // restoring a backup, a clock-based number would replace that record before this device has read it.
    const seq = Math.max((roster.recordOf(self)?.seq ?? 0) + 1, this.#isLatest ? Math.floor(clock.now()) : 0)
    const envelope = await sign(encodeDeviceRecord({ ...content, seq, ticket: membership.ticket }))
    roster.put(self, { ...content, seq, envelope })
  }

  /** Sends updates until the neighbour is up to date. Never rejects. */
  async #push(peer: PeerKey): Promise<void> {
    const { roster, membership, push, clock, onError } = this.#ports
    try {
      for (;;) {
        const updates = roster.updatesFor(peer, clock.now())
        const statement = membership.internetState?.statement
        const internet = statement === this.#sentOption.get(peer) ? undefined : statement
        if (updates.states.length + updates.records.length === 0 && internet === undefined) return
        if (internet !== undefined) this.#sentOption.set(peer, internet)
        using limit = timeLimit(clock, PUSH_MS, this.#running)
        const response = await push(peer, { ...updates, internet, wanted: [] }, limit.signal)
        roster.onRecordsRequested(peer, response.wanted)
      }
    } catch (error) {
      onError(error)
      roster.resendAll(peer)
      this.#sentOption.delete(peer)
      if (!this.#running.aborted) this.#syncing.scheduleWithin(RETRY_MS)
    }
  }
}
