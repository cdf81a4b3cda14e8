/**
 * Implements the `group` commands.
 */

import type * as z from 'zod'
import { preferredAddresses } from '../../../base/join-addresses.ts'
import { nodeNameFor } from '../../../base/node-names.ts'
import type { Clock, PeerKey } from '../../../base/ports.ts'
import { problemOf, withReason } from '../../../base/reasons.ts'
import { peerName } from '../../../typed/peer-name.ts'
import { formatInvitation, MAX_INVITATION_ADDRESSES, MAX_INVITATIONS } from '../../../wire/group-message.ts'
import type { NodeApi, Replica } from '../../api/api.ts'
import {
  badInputError,
  conflictError,
  forbiddenError,
  formatPathList,
  hasErrorCode,
  NodeError,
  needsForceError
} from '../../api/errors.ts'
import {
  type Group,
  type GroupApi,
  type GroupBackup,
  type GroupDevice,
  type GroupMember,
  type GroupPreview,
  groupCreateSchema,
  groupHideSchema,
  groupLabelSchema,
  groupMemberParamsSchema,
  type Invitation,
  type JoinedGroup,
  type PrivateDhtOptions,
  type RestoredGroup,
  type RestoreOptions,
  type SwitchOptions
} from '../../api/group-shapes.ts'
import { refuseInvitation } from '../../secrets.ts'
import { KeyedTaskQueue } from '../../timing/keyed-task-queue.ts'
import { timeLimit } from '../../timing/time-limit.ts'
import type { GroupState } from './group-ports.ts'
import {
  type InternetState,
  internetConsent,
  rendezvousSecret,
  stateAfterInvitation
} from './internet-option.ts'
import { Membership } from './membership.ts'
import { resolveMember, resolveOfflineDevice } from './named-member.ts'
import type { Roster } from './roster.ts'
import type { GroupStatements } from './statements.ts'

const FOUNDER_LABEL = 'founder'
/** How long a member's removal waits for the connected members to confirm it, in ms. */
const CONFIRMATION_MS = 5_000

export interface GroupRequestPorts {
  self: PeerKey
  /** This node's membership. Undefined in the open network. */
  membership: Membership | undefined
  statements: GroupStatements
  /** Returns the node's API, which remains valid across the restart that a network switch causes. */
  node(): NodeApi
  hasContent(cid: string): boolean
  nicknameOf(peer: PeerKey): string | undefined
  fileCountOf(peer: PeerKey): number | undefined
  /** Returns the roster with refreshed online states. */
  roster(): Pick<Roster, 'isOnline' | 'lastSeenAt' | 'recordOf'>
  /** Returns the addresses at which a joining node can reach a member, best first. */
  addresses(): Promise<string[]>
  /** Whether one of these addresses works from another network. */
  hasPublicAddress(addresses: readonly string[]): boolean
  /** Returns the DHT bootstrap nodes from the `rendezvous` setting. */
  rendezvousNodes(): readonly string[]
  /** @throws NodeError `unreachable`, with the reason why this DHT cannot be used */
  checkDht(nodes: readonly string[]): Promise<void>
  /** Resolves when a change of the Internet option has been sent to the neighbours and applied. */
  flushInternetOption(): Promise<void>
  /** Tells the members that this device is leaving the group. Never rejects. */
  announceLeaving(): Promise<void>
  clock: Clock
  isAddress(text: string): boolean
  /** Returns the state that the data folder has archived from an earlier membership of this group. */
  archivedState(group: PeerKey): Promise<GroupState | undefined>
  /**
   * Presents this node's membership ticket at these addresses, from a host that serves no content. Returns
   * true if a member accepted it.
   */
  probeMembership(membership: Membership, addresses: string[], usesDht: boolean): Promise<boolean>
  /** @throws NodeError `disk` if there is too little free space to restart the node after a network switch */
  checkDiskSpace(): Promise<void>
  /**
   * Withdraws from the current network immediately, and restarts the node in a group or in the open network.
   *
   * @param decide - runs while the node is stopped. If it throws, the node restarts in its previous network.
   * @param onSaved - called once the switch is saved, so that every later start uses the new network
   * @returns false if no peer has received the withdrawal of this node's file list
   */
  switchNetwork(decide: () => Promise<GroupState | undefined>, onSaved: () => void): Promise<boolean>
  backup(path: string, membership: Membership, replace: boolean): Promise<GroupBackup>
  /**
   * Validates a restore. Returns a function that restarts the node with the identity and group of the backup.
   */
  planRestore(path: string, options: RestoreOptions): Promise<() => Promise<RestoredGroup>>
  /**
   * Waits for the first connection to a member after a network switch: up to 10 s if `isExpected`, otherwise
   * up to 3 s (not at all with `lan: false`).
   */
  waitForFirstContact(isExpected: boolean): Promise<boolean>
  onError(error: unknown): void
}

export class GroupRequests implements GroupApi {
  readonly #ports: GroupRequestPorts
  readonly #queue = new KeyedTaskQueue<'all'>(1)
  /** A description of the network switch. Set once the node begins to stop for it. */
  #activity: string | undefined
  #pendingChanges = 0

  constructor(ports: GroupRequestPorts) {
    this.#ports = ports
  }

  /** Whether a create, join, leave or restore has been requested and has not finished. */
  get isSwitchingNetwork(): boolean {
    return this.#pendingChanges > 0
  }

  /** The network switch in progress, such as `joining the group family`. */
  get switchDescription(): string | undefined {
    return this.isSwitchingNetwork ? this.#activity : undefined
  }

  current(): Group | null {
    return this.#ports.membership?.view() ?? null
  }

  create(input: string, options: Parameters<GroupApi['create']>[1] = {}): Promise<Group> {
    return this.#enqueueNetworkChange(async () => {
      const { statements, self } = this.#ports
      refuseInvitation('name', input)
      const name = checked('name', groupCreateSchema.shape.name, input)
      this.#refuseOtherGroup(undefined, name)
      await this.#refuseLosingLastReplicas(options)
      const secret = statements.signers.newSecret()
      const id = await statements.signers.publicIdOf(secret)
      // Members recognise the founder by an invitation that has the id of the group. No link is ever issued
      // for this invitation.
      const own = await statements.invite(secret, secret)
      const founder = { secret, invitations: [{ id: own.id, label: FOUNDER_LABEL }] }
      const ticket = await statements.issueTicket(id, own, self)
      const internet =
        options.internet === true ? await this.#signInternet(secret, true, options.rendezvous) : undefined
      if (internet !== undefined) await this.#ports.checkDht(internet.nodes)
      const state = { id, name, ticket, addresses: [], removals: [], devices: [], founder, internet }
      await this.#switchTo(name, `creating the group ${name}`, async () => state)
      const view = internet && { internet: { state: 'on' as const, rendezvous: internet.nodes } }
      return { id, name, isFounder: true, isRemoved: false, ...view }
    })
  }

  setInternet(isOn: boolean, { rendezvous }: PrivateDhtOptions = {}): Promise<Group> {
    return this.#enqueue(async () => {
      if (typeof isOn !== 'boolean') throw badInputError('on', '"on" must be true or false')
      const membership = this.#requireMembership()
      const { founder, internet: current } = membership.state
      if (!isOn && current?.isOn !== true) return membership.view()
      const next =
        founder === undefined
          ? this.#withUserAnswer(membership, isOn)
          : await this.#signInternet(founder.secret, isOn, rendezvous, current)
      if (isOn) await this.#ports.checkDht(next.nodes)
      await membership.setInternetState(next)
      await this.#ports.flushInternetOption()
      return membership.view()
    })
  }

  #withUserAnswer({ state: { name, internet: current } }: Membership, isYes: boolean): InternetState {
    if (current?.isOn === true) return { ...current, answer: { isYes, nodes: current.nodes } }
    // A member that lost its connections when the Internet option was turned off cannot learn that it is on
    // again, so it may search the DHT that it last used.
    const isAlone = this.#ports.node().status().neighbours === 0
    const rendezvous = isAlone && current?.answer && { secret: current.secret, nodes: current.answer.nodes }
    const state = rendezvous ? stateAfterInvitation(rendezvous, current, true) : undefined
    if (state !== undefined) return state
    throw forbiddenError(
      `only the founder of ${name} can turn its Internet option on; if it is already on, ask the founder for a new invitation`
    )
  }

  /**
   * Signs a new state of the Internet option. The group keeps its current DHT unless `named` or the setting
   * specifies one.
   */
  async #signInternet(
    secret: Uint8Array,
    isOn: boolean,
    named: PrivateDhtOptions['rendezvous'],
    current?: InternetState
  ): Promise<InternetState> {
    const { statements, clock } = this.#ports
    const rendezvous = checked('rendezvous', groupCreateSchema.shape.rendezvous.default([]), named)
    if (rendezvous.length === 0) rendezvous.push(...this.#ports.rendezvousNodes())
    const nodes = !isOn ? [] : rendezvous.length > 0 || current?.isOn !== true ? rendezvous : current.nodes
    const seq = Math.max((current?.seq ?? 0) + 1, Math.floor(clock.now()))
    const option = { seq, isOn, secret: rendezvousSecret(secret), nodes }
    const statement = await statements.signInternetOption(secret, option)
    return { ...option, statement, answer: { isYes: isOn, nodes } }
  }

  invite(input: string): Promise<Invitation> {
    return this.#enqueue(async () => {
      const label = checked('label', groupLabelSchema.shape.label, input)
      const { membership, secret, invitations } = requireFounder(this.#ports.membership, 'invite')
      if (invitations.some(each => each.label === label && !membership.removedInvitations.has(each.id)))
        throw conflictError(
          `${label} already has an invitation; choose another label, or revoke it with: p2pnode group remove ${/^[\w.-]+$/.test(label) ? label : 'LABEL'}`
        )
      if (invitations.length >= MAX_INVITATIONS)
        throw conflictError(`a group can issue at most ${MAX_INVITATIONS} invitations`)
      const { id, ...credentials } = await this.#ports.statements.invite(secret)
      const addresses = preferredAddresses(await this.#ports.addresses(), MAX_INVITATION_ADDRESSES)
      const rendezvous =
        internetConsent(membership.internetState) === 'on' ? membership.internetState : undefined
      const link = formatInvitation({ ...credentials, name: membership.view().name, addresses, rendezvous })
      // An invitation that is not on disk could never be revoked.
      await membership.addInvitation(id, label)
      if (rendezvous !== undefined) return { label, link, rendezvous: rendezvous.nodes }
      return { label, link, ...(!this.#ports.hasPublicAddress(addresses) && { isLocalOnly: true as const }) }
    })
  }

  async preview(text: string): Promise<GroupPreview> {
    const { group, name, rendezvous } = await this.#ports.statements.readLink(text)
    this.#refuseOtherGroup(group, name)
    const node = this.#ports.node()
    return {
      id: group,
      name,
      ...(this.current()?.isRemoved === false && { isMember: true as const }),
      // A share for everyone reaches a group only once it has been shared there.
      shares: node
        .shares()
        .filter(({ to, offered }) => to !== 'all' || offered === 'group')
        .map(({ name, path, to }) => ({ name, path, to })),
      values: [...new Set(node.values().map(({ name }) => name))],
      stranded:
        this.#ports.membership === undefined
          ? (await this.#findReplicasAtRisk()).map(({ cid, name, isOwn }) => ({ cid, name, isOwn }))
          : [],
      ...(rendezvous && { rendezvous: rendezvous.nodes })
    }
  }

  join(text: string, options: SwitchOptions = {}): Promise<JoinedGroup> {
    return this.#enqueueNetworkChange(async () => {
      const { statements, self, membership, onError } = this.#ports
      const { group: id, name, ...link } = await statements.readLink(text)
      this.#refuseOtherGroup(id, name)
      if (membership === undefined) await this.#refuseLosingLastReplicas(options)
      const earlier = membership?.state ?? (await this.#ports.archivedState(id))
      const addresses = link.addresses.filter(each => this.#ports.isAddress(each) && !each.endsWith(self))
      const ticket = await statements.issueTicket(id, link, self)
      const internet = stateAfterInvitation(link.rendezvous, earlier?.internet, membership !== undefined)
      const state = { removals: [], devices: [], ...earlier, id, name, ticket, addresses, internet }
      const trial = await Membership.open(state, { self, statements, save: async () => {}, onError })
      const refuseRevoked = (): void => {
        if (trial.view().isRemoved) throw revoked(name, 'nothing was changed')
      }
      refuseRevoked()
      const dhtFailure =
        link.rendezvous && (await this.#ports.checkDht(link.rendezvous.nodes).catch(problemOf))
      let isAdmitted = false
      // Admission is checked during the network switch, so that the node does not serve its old network in
      // the seconds that a member may take to respond.
      await this.#switchTo(name, `joining the group ${name}`, async () => {
        isAdmitted = await this.#ports.probeMembership(
          trial,
          addresses,
          link.rendezvous !== undefined && !dhtFailure
        )
        refuseRevoked()
        if (dhtFailure && !isAdmitted && options.force !== true)
          throw new NodeError({
            code: 'unreachable',
            ...withReason(dhtFailure.reason),
            message: `no member could be reached, because ${dhtFailure.message}; to join anyway and keep trying, use --force`
          })
        return trial.state
      })
      const isConnected = await this.#ports.waitForFirstContact(isAdmitted)
      if (this.#ports.node().group.current()?.isRemoved)
        throw revoked(
          name,
          'this node is now in the group but has no access; join with a new link, or run: p2pnode group leave'
        )
      const isReplaced = membership !== undefined && membership.invitation !== trial.invitation
      return {
        ...trial.view(),
        isReached: isAdmitted || isConnected,
        ...(isReplaced && { replacedInvitation: true })
      }
    })
  }

  async members(): Promise<GroupMember[]> {
    const { self, nicknameOf, fileCountOf } = this.#ports
    const membership = this.#requireMembership()
    const roster = this.#ports.roster()
    const { founder, devices, hidden } = membership.state
    const labels = new Map(founder?.invitations.map(({ id, label }) => [id, label]))
    const seen = Map.groupBy(devices, ({ invitation }) => invitation)
    const members = [...new Set([...labels.keys(), ...seen.keys()])].map(id => ({
      id,
      label: labels.get(id) ?? null,
      isRemoved: membership.removedInvitations.has(id),
      devices: (seen.get(id) ?? []).map(({ peer }) => {
        const [lastSeenAt, files] = [roster.lastSeenAt(peer), fileCountOf(peer)]
        return {
          peerId: peer,
          nickname: nicknameOf(peer) ?? null,
          isConnected: peer === self || (membership.isMember(peer) && membership.isConnected(peer)),
          isOnline: roster.isOnline(peer),
          ...(lastSeenAt !== undefined && { lastSeenAt }),
          ...(files !== undefined && { files }),
          ...(roster.recordOf(peer)?.hasLeft && { hasLeft: true as const }),
          ...(hidden?.includes(peer) && { isHidden: true as const })
        }
      })
    }))
    const others = members.filter(
      ({ id, isRemoved, devices }) => !isRemoved && (id !== membership.invitation || devices.length > 1)
    )
    return members.map(member => {
      if (!member.isRemoved) return member
      const confirmers = membership.peersConfirmingRemoval(member.id)
      const confirmed = others.filter(({ devices }) => devices.some(({ peerId }) => confirmers.has(peerId)))
      return { ...member, confirmations: { confirmed: confirmed.length, members: others.length } }
    })
  }

  hide(input: string): Promise<GroupDevice> {
    return this.#enqueue(async () => {
      refuseInvitation('device', input)
      const device = resolveOfflineDevice(
        await this.members(),
        checked('device', groupHideSchema.shape.device, input)
      )
      await this.#requireMembership().hide(device.peerId)
      return { ...device, isHidden: true }
    })
  }

  remove(label: string, { force }: SwitchOptions = {}): Promise<GroupMember> {
    return this.#enqueue(async () => {
      refuseInvitation('label', label)
      checked('label', groupMemberParamsSchema.shape.label, label)
      const { membership, secret } = requireFounder(this.#ports.membership, 'remove')
      const member = resolveMember(await this.members(), label, this.#ports.self)
      if (member.id === membership.invitation)
        throw badInputError(
          'label',
          'this node uses that invitation; to revoke it, first switch this node to a new invitation (p2pnode group invite NEW-LABEL, then p2pnode group join LINK) and repeat this command; to leave the group: p2pnode group leave'
        )
      const puts = await this.#lastReplicasAt(member)
      const lastCopies = puts.map(({ cid, name }) => ({
        cid,
        name,
        hasOriginal: this.#ports.hasContent(cid)
      }))
      const stranded = puts.filter(({ cid }) => !this.#ports.hasContent(cid))
      if (stranded.length > 0 && !member.isRemoved && force !== true)
        throw needsForceError(
          `removing ${label} would make the last copy of a file unreachable: no other node is known to have your ${this.#formatPutsWithAdvice(stranded)}; to proceed anyway, use --force`
        )
      const ids = new Set([...membership.removedInvitations, member.id])
      await membership.mergeRemovalLists([await this.#ports.statements.signRemovalList(secret, ids)])
      await membership.save()
      await this.#untilConfirmed(membership, member.id)
      return { ...resolveMember(await this.members(), member.id), wasRemoved: member.isRemoved, lastCopies }
    })
  }

  /**
   * Returns this node's replicated content that the member may store, and of which no other peer has a
   * confirmed replica.
   */
  async #lastReplicasAt({ devices }: GroupMember): Promise<Replica[]> {
    const isTheirs = ({ peerId }: { peerId: PeerKey }): boolean =>
      devices.some(each => each.peerId === peerId)
    const { replicas } = await this.#ports.node().replicas.list()
    return replicas
      .filter(put => put.isOwn && possibleHolders(put).some(isTheirs))
      .filter(({ holders }) => !holders.some(holder => holder.state === 'here' && !isTheirs(holder)))
  }

  /** Returns the members from which this node's replicated content could still be restored. */
  #sourcesOf(put: Replica): Replica['holders'] {
    const { membership } = this.#ports
    if (membership?.view().isRemoved === true) return []
    return possibleHolders(put).filter(({ peerId }) => membership?.isRemoved(peerId) !== true)
  }

  /** Formats the names of replicated files and folders, followed by instructions for restoring them. */
  #formatPutsWithAdvice(puts: readonly Replica[]): string {
    const absent = puts.flatMap(put => (put.state === 'lost' ? this.#sourcesOf(put).map(peerName) : []))
    const wait =
      absent.length === 0
        ? ''
        : `${formatPathList([...new Set(absent)])} cannot be reached now; once connected, `
    return `${formatPathList(puts.map(({ name }) => name))} (${wait}restore the files with: p2pnode replicas --restore DIR)`
  }

  async #untilConfirmed(membership: Membership, removed: PeerKey): Promise<void> {
    using limit = timeLimit(this.#ports.clock, CONFIRMATION_MS)
    while (!limit.signal.aborted) {
      const seen = membership.confirmations.count
      const confirmers = membership.peersConfirmingRemoval(removed)
      const isAwaited = ({ peer }: { peer: PeerKey }): boolean =>
        !confirmers.has(peer) && membership.isMember(peer) && membership.isConnected(peer)
      if (!membership.state.devices.some(isAwaited)) return
      await membership.confirmations.waitForChange(seen, limit.signal)
    }
  }

  backup(path: string, { force = false }: SwitchOptions = {}): Promise<GroupBackup> {
    return this.#enqueue(async () => {
      refuseInvitation('path', path)
      return await this.#ports.backup(path, this.#requireMembership(), force)
    })
  }

  restore(path: string, options: RestoreOptions = {}): Promise<RestoredGroup> {
    return this.#enqueueNetworkChange(async () => {
      refuseInvitation('path', path)
      const restore = await this.#ports.planRestore(path, options)
      await this.#ports.checkDiskSpace()
      this.#activity = 'restoring a backup'
      return await restore()
    })
  }

  leave(options: SwitchOptions = {}): Promise<Group> {
    return this.#enqueueNetworkChange(async () => {
      const group = this.#requireMembership().view()
      await this.#refuseLosingLastReplicas(options)
      const hasMembers = [...this.#requireMembership().devices].some(peer => peer !== this.#ports.self)
      const isWithdrawn = await this.#switchTo(
        undefined,
        `leaving the group ${group.name}`,
        async () => undefined
      )
      return isWithdrawn || !hasMembers || group.isRemoved ? group : { ...group, isStillListed: true }
    })
  }

  async #enqueueNetworkChange<T>(work: () => Promise<T>): Promise<T> {
    this.#pendingChanges++
    try {
      return await this.#enqueue(work)
    } finally {
      this.#pendingChanges--
    }
  }

  #enqueue<T>(work: () => Promise<T>): Promise<T> {
    return this.#queue.run('all', async () => {
      if (this.#activity !== undefined)
        throw conflictError('the node has just switched networks; see: p2pnode group')
      return await work()
    })
  }

  /**
   * @param next - the name of the new group; undefined for the open network
   * @throws NodeError whose message states which network the node is in
   */
  async #switchTo(
    next: string | undefined,
    activity: string,
    decide: () => Promise<GroupState | undefined>
  ): Promise<boolean> {
    const network = (name: string | undefined): string =>
      name === undefined ? 'the open network' : `the group ${name}`
    let outcome = `the node is still in ${network(this.current()?.name)}`
    try {
      await this.#ports.checkDiskSpace()
      this.#activity = activity
      if (next === undefined) await this.#ports.announceLeaving()
      return await this.#ports.switchNetwork(decide, () => {
        outcome = `the change is saved, and the node will start in ${network(next)}`
      })
    } catch (cause) {
      // The error for a revoked invitation already states whether the node has joined the group.
      if (hasErrorCode(cause, 'forbidden')) throw cause
      const message = `${problemOf(cause).message}; ${outcome}`
      throw cause instanceof NodeError
        ? new NodeError({ ...cause.fault, message }, { cause })
        : new Error(message, { cause })
    }
  }

  #requireMembership(): Membership {
    return requireMembership(this.#ports.membership)
  }

  /** @param id - of the group that an invitation is for; undefined for a new group */
  #refuseOtherGroup(id: PeerKey | undefined, name: string): void {
    const group = this.current()
    if (group === null || group.id === id) return
    throw otherGroupError(
      group,
      `${id === undefined ? 'create NAME' : 'join LINK'} --group ${nodeNameFor(name)}`
    )
  }

  async #findReplicasAtRisk(): Promise<Replica[]> {
    const { replicas } = await this.#ports.node().replicas.list()
    return replicas.filter(replica =>
      replica.isOwn
        ? this.#sourcesOf(replica).length > 0 && !this.#ports.hasContent(replica.cid)
        : this.#ports.hasContent(replica.cid) && !replica.holders.some(({ state }) => state === 'here')
    )
  }

  async #refuseLosingLastReplicas({ force }: SwitchOptions): Promise<void> {
    if (force === true) return
    const stranded = await this.#findReplicasAtRisk()
    const own = stranded.filter(({ isOwn }) => isOwn)
    const held = formatPathList(stranded.flatMap(({ isOwn, name }) => (isOwn ? [] : name)))
    const reasons = [
      own.length > 0 && `only other nodes are known to have your ${this.#formatPutsWithAdvice(own)}`,
      held && `this node may hold the last copy of ${held} (hand it over with: p2pnode leave)`
    ].filter(Boolean)
    if (reasons.length > 0)
      throw needsForceError(
        `switching networks would make the last copy of a file unreachable: ${reasons.join('; ')}; to proceed anyway, use --force`
      )
  }
}

/** @param command - the words of the refused command, with a `--group` flag */
export function otherGroupError({ name }: Group, command: string): NodeError {
  const what = command.startsWith('join LINK')
    ? 'this invitation is for another group, and this node is'
    : 'this node is already'
  return conflictError(
    `${what} in the group ${name}; to be in both groups, run: p2pnode group ${command}; or leave the current group first (p2pnode group leave)`,
    'other-group'
  )
}

function requireMembership(membership: Membership | undefined): Membership {
  if (membership !== undefined) return membership
  throw conflictError('this node is in the open network, not in a group; see: p2pnode group --help')
}

/** @throws NodeError `conflict` in the open network; `forbidden` on any member but the founder */
export function requireFounder(
  given: Membership | undefined,
  verb: string
): NonNullable<GroupState['founder']> & { membership: Membership } {
  const membership = requireMembership(given)
  const { founder, name } = membership.state
  if (founder !== undefined) return { ...founder, membership }
  throw forbiddenError(`only the founder of ${name} can ${verb} members`)
}

/**
 * Returns the peers that may store a replica of the content. For content in the state `lost`, these are its
 * offline replica hosts, which may return with an intact replica.
 */
function possibleHolders({ state, holders }: Replica): Replica['holders'] {
  return state === 'lost' ? holders.filter(holder => holder.state === 'away' && !holder.isDamaged) : holders
}

function checked<Value>(field: string, schema: z.ZodType<Value>, input: unknown): Value {
  const { data, error } = schema.safeParse(input)
  if (data === undefined) throw badInputError(field, `${field}: ${error?.issues[0]?.message}`)
  return data
}

function revoked(name: string, outcome: string): NodeError {
  const message = `the founder of ${name} has revoked this invitation; ${outcome}`
  return new NodeError({ code: 'forbidden', reason: 'invitation-revoked', message })
}
