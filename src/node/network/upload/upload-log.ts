/**
 * The upload history: what this node has sent to whom, with one row per peer and folder.
 */
import * as z from 'zod'
import { compareNames } from '../../../base/hit-folders.ts'
import type { Clock, PeerKey } from '../../../base/ports.ts'
import { setMostRecent } from '../../../base/set-most-recent.ts'
import { RateMeter, type SharedPath } from '../../../swarm/index.ts'
import { type FolderUpload, folderUploadSchema, type UploadHistory } from '../../api/upload-history-shapes.ts'
import { DelayedTask } from '../../timing/delayed-task.ts'
import type { Viewer } from '../local-content/ports.ts'
import { RequestedFolders, type UploadedContent, type UploadPlace } from './requested-folders.ts'

export const MAX_HISTORY_ROWS = 1_000
/**
 * The files that a row remembers, so that it counts each once. Twice as many as a folder download fetches at
 * a time.
 */
const MAX_RECENT_FILES = 16
const SHOWN_NAMES = 3
const SAVE_MS = 5_000
/** How long a row stays active without data, in ms: within a file, and between two files. */
const ACTIVE_MS = { inFile: 10_000, betweenFiles: 2_000 }

const rowSchema = folderUploadSchema.omit({ names: true, rate: true, state: true }).extend({
  recent: z.array(z.object({ cid: z.string(), name: z.string(), unsentBytes: z.number() }))
})
const totalSchema = folderUploadSchema.pick({ peer: true, nickname: true, bytes: true })
export const storedUploadsSchema = z.object({
  rows: z.array(rowSchema),
  dropped: z.array(totalSchema),
  droppedRows: z.number()
})
type Row = z.infer<typeof rowSchema>
type Total = z.infer<typeof totalSchema>
type StoredUploads = z.infer<typeof storedUploadsSchema>

export interface UploadLogPorts {
  store: { load(): Promise<StoredUploads>; save(stored: StoredUploads): Promise<void> }
  clock: Clock
  pathsOf(viewer: Viewer, cid: string): SharedPath[]
  nicknameOf(peer: PeerKey): string | undefined
  isProvider(peer: PeerKey, cid: string): boolean
  onError(error: unknown): void
}

export class UploadLog {
  readonly folders: RequestedFolders
  readonly #ports: UploadLogPorts
  readonly #saving: DelayedTask
  /** Least recently active first. */
  readonly #rows = new Map<string, Row>()
  readonly #activity = new WeakMap<Row, { meter: RateMeter; at: number }>()
  /** Caches the lookup for one request, whose bytes are reported in many parts. */
  readonly #places = new WeakMap<UploadedContent, UploadPlace>()
  /** The totals of the rows that no longer fit. */
  readonly #dropped = new Map<PeerKey, Total>()
  #droppedRows = 0
  #isSaved = true

  constructor(ports: UploadLogPorts) {
    this.#ports = ports
    this.folders = new RequestedFolders((peer, cid) => ports.pathsOf({ peer }, cid))
    this.#saving = new DelayedTask(ports.clock, () => this.#save(), ports.onError)
  }

  async start(): Promise<void> {
    const stored = await this.#ports.store.load().catch(this.#ports.onError)
    if (!stored) return

    for (const row of stored.rows) this.#rows.set(keyOf(row.peer, row), row)
    for (const total of stored.dropped) this.#dropped.set(total.peer, total)
    this.#droppedRows = stored.droppedRows
  }

  async stop(): Promise<void> {
    await this.#saving.cancel()
    await this.#save().catch(this.#ports.onError)
  }

  onSent(peer: PeerKey, file: UploadedContent, bytes: number): void {
    const place = this.#places.get(file) ?? this.folders.placeOf(peer, file)
    this.#places.set(file, place)
    this.#add(peer, place, file, bytes)
  }

  onSentToBrowser(address: string, file: UploadedContent, bytes: number): void {
    this.#add(address, { kind: 'browser', folder: null, name: file.name }, file, bytes)
  }

  list(): UploadHistory {
    const rows = [...this.#rows.values()]
    const totals = totalsOf([...this.#dropped.values(), ...rows])
    return { history: rows.map(row => this.#render(row)), totals, droppedRows: this.#droppedRows }
  }

  /** Lists only the rows whose names were public and still are. */
  listPublic(): UploadHistory {
    const isPublic = ({ kind, folder, recent }: Row): boolean =>
      kind === 'public' &&
      recent
        .slice(-SHOWN_NAMES)
        .every(({ cid, name }) =>
          this.#ports
            .pathsOf('public', cid)
            .some(
              ({ path }) =>
                `/${path}`.endsWith(`/${name}`) && (folder === null || path.startsWith(`${folder}/`))
            )
        )
    const rows = [...this.#rows.values()].filter(isPublic)
    return {
      history: rows.map(row => this.#render(row)),
      totals: totalsOf(rows),
      droppedRows: this.#droppedRows
    }
  }

  async clear(): Promise<void> {
    await this.#saving.cancel()
    this.#rows.clear()
    this.#dropped.clear()
    this.#droppedRows = 0
    this.#isSaved = false
    await this.#save()
  }

  #add(peer: PeerKey, place: UploadPlace, { root, size }: UploadedContent, bytes: number): void {
    const { clock, nicknameOf } = this.#ports
    const { kind, folder, name } = place
    const key = keyOf(peer, place)
    const row = this.#rows.get(key) ?? {
      peer,
      nickname: null,
      kind,
      folder,
      files: 0,
      bytes: 0,
      sentAt: 0,
      recent: []
    }

    const file =
      row.recent.find(({ cid }) => cid === root) ?? addFile(row, { cid: root, name, unsentBytes: size })
    file.unsentBytes = Math.max(0, file.unsentBytes - bytes)
    row.bytes += bytes
    row.sentAt = clock.now()
    if (kind !== 'browser') row.nickname = nicknameOf(peer) ?? row.nickname

    const at = clock.steadyNow()
    const meter = this.#activity.get(row)?.meter ?? new RateMeter(at)
    meter.add(bytes, at)
    this.#activity.set(row, { meter, at })

    setMostRecent(this.#rows, key, row, Infinity)
    if (this.#rows.size > MAX_HISTORY_ROWS) this.#dropRow()
    if (!isStored(row)) return

    this.#isSaved = false
    this.#saving.scheduleWithin(SAVE_MS)
  }

  /**
   * Drops the oldest row of the peer that has the most, so that one peer cannot erase the history of the
   * others.
   */
  #dropRow(): void {
    const byPeer = Map.groupBy(this.#rows.values(), ({ peer }) => peer)
    const row = byPeer.values().reduce((most, rows) => (rows.length > most.length ? rows : most))[0] as Row
    const { peer, nickname } = row
    this.#rows.delete(keyOf(peer, row))
    this.#droppedRows++

    const bytes = row.bytes + (this.#dropped.get(peer)?.bytes ?? 0)
    if (isStored(row)) setMostRecent(this.#dropped, peer, { peer, nickname, bytes }, MAX_HISTORY_ROWS)
  }

  #render(row: Row): FolderUpload {
    const { recent, ...shown } = row
    const now = this.#ports.clock.steadyNow()
    const { meter, at = -Infinity } = this.#activity.get(row) ?? {}
    const state = this.#stateOf(row, now - at)
    const names = recent
      .slice(-SHOWN_NAMES)
      .map(({ name }) => name)
      .sort(compareNames)

    return { ...shown, names, state, rate: state === 'sending' ? Math.round(meter?.rate(now) ?? 0) : 0 }
  }

  #stateOf({ peer, kind, files, recent }: Row, idleMs: number): FolderUpload['state'] {
    const isProvided = ({ cid }: { cid: string }): boolean =>
      kind !== 'browser' && this.#ports.isProvider(peer, cid)
    if (files === 1 && recent.every(isProvided)) return 'arrived'

    // The peer may have got the rest of a file elsewhere.
    const isPartial = recent.some(file => file.unsentBytes > 0 && !isProvided(file))
    if (isPartial) return idleMs < ACTIVE_MS.inFile ? 'sending' : 'partial'
    return files > 1 && idleMs < ACTIVE_MS.betweenFiles ? 'sending' : 'sent'
  }

  async #save(): Promise<void> {
    if (this.#isSaved) return

    this.#isSaved = true
    const rows = [...this.#rows.values()].filter(isStored)
    try {
      await this.#ports.store.save({
        rows,
        dropped: [...this.#dropped.values()],
        droppedRows: this.#droppedRows
      })
    } catch (error) {
      this.#isSaved = false
      throw error
    }
  }
}

/** Replaces an earlier version of the file, or else forgets a finished file before an unfinished one. */
function addFile(row: Row, file: Row['recent'][number]): Row['recent'][number] {
  const { recent } = row
  const earlier = row.folder === null ? -1 : recent.findIndex(({ name }) => name === file.name)
  if (earlier === -1) row.files++
  else recent.splice(earlier, 1)

  const finished = recent.findIndex(({ unsentBytes }) => unsentBytes === 0)
  if (recent.length >= MAX_RECENT_FILES) recent.splice(Math.max(0, finished), 1)
  recent.push(file)
  return file
}

function totalsOf(rows: readonly Total[]): Total[] {
  return Array.from(
    Map.groupBy(rows, ({ peer }) => peer),
    ([peer, own]) => ({
      peer,
      nickname: own.findLast(({ nickname }) => nickname !== null)?.nickname ?? null,
      bytes: own.reduce((sum, { bytes }) => sum + bytes, 0)
    })
  ).sort((a, b) => b.bytes - a.bytes)
}

function keyOf(peer: PeerKey, { kind, folder }: Pick<Row, 'kind' | 'folder'>): string {
  return `${peer} ${kind} ${folder ?? ''}`
}

function isStored({ kind }: Row): boolean {
  return kind === 'public' || kind === 'restricted'
}
