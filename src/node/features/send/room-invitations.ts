/**
 * The invitations of one room code: one for each device that proves the code.
 */
import type { Clock, PeerKey } from '../../../base/ports.ts'
import { INVITATION_FILE_NAME, roomInvitationText } from '../../../typed/invitation-text.ts'
import { peerName } from '../../../typed/peer-name.ts'
import type { SendEvent, SendProgress } from '../../api/api.ts'
import {
  MAX_NAME_LENGTH,
  type RoomEnding,
  type RoomEvent,
  type RoomProgress
} from '../../api/group-shapes.ts'
import type { Membership } from '../../network/group/membership.ts'
import { ChangeSignal } from '../../timing/change-signal.ts'
import { KeyedTaskQueue } from '../../timing/keyed-task-queue.ts'
import { timeLimit } from '../../timing/time-limit.ts'

/** How long a room code works, in ms. */
export const ROOM_LIFETIME_MS = 30 * 60_000
export const MAX_ROOM_INVITATIONS = 100
/** The interval at which the joined devices and the endings are checked, in ms. */
const REFRESH_MS = 250
/** The space in a label for the end of the PeerId and a number. */
const LABEL_SUFFIX_LENGTH = '~7f3k (1000)'.length

export interface RoomPorts {
  membership: Pick<Membership, 'state' | 'removedInvitations'>
  /** Creates an invitation, and returns its link. */
  invite(label: string): Promise<string>
  /** Writes a private file in a new folder, and returns its path. */
  store(name: string, text: string): Promise<string>
  clock: Clock
  onError(error: unknown): void
}

interface Invited {
  id: PeerKey | undefined
  label: string
  link: string
  path?: string
}

export class RoomInvitations {
  readonly #ports: RoomPorts
  readonly #endsAt: number
  readonly #removals: number
  readonly #invited = new Map<PeerKey, Invited>()
  readonly #queue = new KeyedTaskQueue<'all'>(1)
  /** Aborts when the code has ended. Its reason is the error, if there was one. */
  readonly #ended = new AbortController()
  #sent: Pick<SendProgress, 'receivers' | 'wrongCodes'> = { receivers: [], wrongCodes: 0 }

  constructor(ports: RoomPorts) {
    this.#ports = ports
    this.#endsAt = ports.clock.now() + ROOM_LIFETIME_MS
    this.#removals = ports.membership.removedInvitations.size
  }

  /**
   * Returns the file with the device's invitation, which its first attempt creates. Undefined if the code has
   * ended for it.
   */
  fileFor(peer: PeerKey, nickname: string | undefined): Promise<string | undefined> {
    return this.#queue.run('all', async () => {
      if (this.#ended.signal.aborted || this.#ending() !== undefined) return undefined
      if (!this.#invited.has(peer) && this.#invited.size >= MAX_ROOM_INVITATIONS) return undefined

      try {
        const invited = this.#invited.get(peer) ?? (await this.#invite(peer, nickname))
        invited.path ??= await this.#ports.store(INVITATION_FILE_NAME, roomInvitationText(invited.link))
        return invited.path
      } catch (error) {
        this.#ended.abort(error)
        return undefined
      }
    })
  }

  /**
   * Runs the room until its code ends.
   *
   * @param send - starts the send that carries the invitations
   * @throws NodeError if the send fails, or an invitation cannot be created
   */
  async *run(
    send: (path: string, signal: AbortSignal) => AsyncIterable<SendEvent>,
    given: AbortSignal
  ): AsyncGenerator<RoomEvent> {
    const signal = AbortSignal.any([given, this.#ended.signal])
    const changes = new ChangeSignal()
    let code: string | undefined
    const watch = async (): Promise<void> => {
      // A send needs a file, although each device is offered its own instead.
      const path = await this.#ports.store(INVITATION_FILE_NAME, '')
      for await (const event of send(path, signal)) {
        if (event.type === 'progress') this.#sent = event
        if (event.type !== 'code') continue
        code = event.code
        changes.notify()
      }
    }
    const watching = watch().catch(error => {
      this.#ports.onError(error)
      this.#ended.abort(error)
    })
    const pause = async (): Promise<void> => {
      using refresh = timeLimit(this.#ports.clock, REFRESH_MS, signal)
      await changes.waitForChange(changes.count, refresh.signal)
      signal.throwIfAborted()
    }

    let reason: RoomEnding | undefined
    try {
      while (code === undefined) await pause()
      yield { type: 'code', code, endsAt: this.#endsAt }

      for (let reported = ''; reason === undefined; reason = this.#ending()) {
        const view = this.#view()
        const text = JSON.stringify(view)
        if (text !== reported) yield { type: 'progress', ...view }
        reported = text
        await pause()
      }
    } finally {
      this.#ended.abort()
      await Promise.all([watching, this.#queue.whenIdle()])
    }
    yield { type: 'done', reason, ...this.#view() }
  }

  async #invite(peer: PeerKey, nickname: string | undefined): Promise<Invited> {
    const { membership, invite } = this.#ports
    const issued = () => membership.state.founder?.invitations ?? []
    const label = roomLabel(peer, nickname, new Set(issued().map(each => each.label)))

    const link = await invite(label)
    const invited = { id: issued().findLast(each => each.label === label)?.id, label, link }
    this.#invited.set(peer, invited)
    return invited
  }

  #ending(): RoomEnding | undefined {
    const { membership, clock } = this.#ports
    if (membership.removedInvitations.size > this.#removals) return 'removal'
    if (clock.now() >= this.#endsAt) return 'expired'

    // The last devices must be able to fetch their invitations.
    const isServed = (peer: PeerKey): boolean =>
      this.#sent.receivers.some(({ peerId, hasAll, isThere }) => peerId === peer && (hasAll || !isThere))
    const isFull = this.#invited.size >= MAX_ROOM_INVITATIONS && this.#invited.keys().every(isServed)
    return isFull ? 'full' : undefined
  }

  #view(): RoomProgress {
    const used = new Set<PeerKey | undefined>(
      this.#ports.membership.state.devices.map(each => each.invitation)
    )
    const devices = [...this.#invited].map(([peerId, { id, label }]) => ({
      peerId,
      label,
      hasJoined: used.has(id)
    }))
    return { devices, wrongCodes: this.#sent.wrongCodes }
  }
}

/**
 * Returns a label such as `ana~7f3k` that is valid whatever name the device has chosen, and is not `taken`.
 */
export function roomLabel(peerId: PeerKey, nickname: string | undefined, taken: ReadonlySet<string>): string {
  const line = (nickname ?? '').replace(/\p{Cc}/gu, ' ').trim()
  const short = line.slice(0, MAX_NAME_LENGTH - LABEL_SUFFIX_LENGTH).replace(/\p{Cs}/gu, '')
  const name = peerName({ peerId, nickname: short })

  let label = name
  for (let number = 2; taken.has(label); number++) label = `${name} (${number})`
  return label
}
