/**
 * Collects the group folders that are listed in the devices' records. Each announcement is verified once.
 */
import { hash } from 'node:crypto'
import type { PeerKey } from '../../../base/ports.ts'
import { decodeFolderAnnouncement } from '../../../wire/members-message.ts'
import type { GroupSigner } from '../../network/group/group-ports.ts'
import type { RosterEntry } from '../../network/group/roster.ts'
import type { AnnouncedGroupFolder } from './folder-rules.ts'

const ID_CHARS = 32

export interface KnownFolder extends AnnouncedGroupFolder {
  /** The share id of each device that has joined; an empty string if the device shares no subfolder. */
  shares: Map<PeerKey, string>
}

export class FolderAnnouncements {
  readonly #signers: Pick<GroupSigner, 'open'>
  readonly #onError: (error: unknown) => void
  #opened = new Map<string, Promise<AnnouncedGroupFolder | undefined>>()

  constructor(signers: Pick<GroupSigner, 'open'>, onError: (error: unknown) => void) {
    this.#signers = signers
    this.#onError = onError
  }

  /**
   * Verifies and decodes an announcement.
   *
   * @throws if the announcement is forged or malformed
   */
  async open(envelope: Uint8Array): Promise<AnnouncedGroupFolder> {
    const opened = await this.#signers.open('folder', envelope)
    if (opened === undefined) throw new Error('a group folder has no valid signature')
    const { name, isInbox } = decodeFolderAnnouncement(opened.payload)
    const id = hash('sha256', Buffer.concat([Buffer.from(opened.signer), opened.payload])).slice(0, ID_CHARS)
    return { id, name, isInbox, creator: opened.signer, envelope }
  }

  /** Returns the folders listed in the devices' records, by id. Invalid announcements are skipped. */
  async foldersListedBy(devices: readonly RosterEntry[]): Promise<Map<string, KnownFolder>> {
    const folders = new Map<string, KnownFolder>()
    const used = new Map<string, Promise<AnnouncedGroupFolder | undefined>>()
    for (const { peer, record } of devices)
      for (const { announcement, share } of record?.folders ?? []) {
        const key = Buffer.from(announcement).toString('latin1')
        const opening =
          used.get(key) ??
          this.#opened.get(key) ??
          this.open(announcement).catch(error => void this.#onError(error))
        used.set(key, opening)
        const announced = await opening
        if (announced === undefined) continue
        const folder = folders.get(announced.id) ?? { ...announced, shares: new Map() }
        folders.set(folder.id, folder)
        folder.shares.set(peer, share)
      }
    this.#opened = used
    return folders
  }
}
