/**
 * What the nodes of one process have in common: the privacy ledger, and the list of every node's folders.
 */
import { isDeepStrictEqual } from 'node:util'
import { detectDataFolderCopy, markDataFolderAsOriginal } from '../../adapters/files/common/copy-detection.ts'
import { Scanner } from '../../adapters/files/index.ts'
import { NodeFolderLists } from '../../adapters/files/share/node-folder-lists.ts'
import type { SqlitePrivacyLedgerStore } from '../../adapters/sqlite/index.ts'
import { hadStore, writeFormatVersion } from '../../adapters/system/data-format.ts'
import { folderOfNode, groupNodeNames } from '../../adapters/system/group-node-folders.ts'
import { MAIN_NODE } from '../../base/node-names.ts'
import type { Clock } from '../../base/ports.ts'
import type { Problem } from '../../base/reasons.ts'
import { realPathAllowingMissing } from '../../node/files/placement/real-path.ts'
import { withFormerFolders } from '../../node/files/share/privacy/other-groups.ts'
import type { NodeFolder } from '../../node/files/share/privacy/ports.ts'
import { identityOf } from '../../node/files/share/privacy/restricted-roots.ts'
import { SharedLedger } from '../../node/files/share/privacy/shared-ledger.ts'
import type { Log } from '../core/options.ts'
import type { AttachedNode, FolderList, Privacy } from '../core/privacy.ts'
import { createPrivacyLedgerStore } from '../core/privacy-ledger-store.ts'

/** The interval between checks for changes that no scan has noticed, in ms. */
const CHECK_MS = 5_000

export class SharedPrivacy implements Privacy {
  readonly store: SqlitePrivacyLedgerStore
  readonly ledger: SharedLedger
  readonly #mainFolder: string
  readonly #clock: Clock
  readonly #log: Log
  readonly #scanner = new Scanner()
  readonly #lists = new NodeFolderLists(err => this.#log.debug({ err }, "another node's folders"))
  readonly #running = new Map<string, AttachedNode>()
  /** The downloads folder that each node last ran with. A flag may have set it. */
  readonly #downloads = new Map<string, string>()
  /** The next refresh, which all calls share until it starts. */
  #next: Promise<void> | undefined
  #last: Promise<void> = Promise.resolve()
  #stopChecking: (() => void) | undefined
  #isClosed = false

  constructor(mainFolder: string, clock: Clock, log: Log) {
    this.#mainFolder = mainFolder
    this.#clock = clock
    this.#log = log
    this.store = createPrivacyLedgerStore(mainFolder, (path, error) => {
      for (const node of this.#running.values()) node.onCorrupt(path, error)
    })
    this.ledger = new SharedLedger({
      store: this.store,
      scanner: this.#scanner,
      clock,
      onError: this.#onError
    })
  }

  get folders(): readonly NodeFolder[] {
    return this.store.groups?.folders ?? []
  }

  async attach(name: string, node: AttachedNode, signal: AbortSignal): Promise<void> {
    this.#running.set(name, node)
    this.#downloads.set(name, node.downloads)
    signal.addEventListener('abort', () => this.#running.delete(name))

    await this.ledger.open()
    await this.refresh()
    if (name !== MAIN_NODE) await this.#admit(name)
  }

  /**
   * Registers a new group node in the ledger, and then records that in the node's folder. From then on, a
   * ledger that does not list the node is known to be a replacement.
   */
  async #admit(name: string): Promise<void> {
    const folder = folderOfNode(this.#mainFolder, name)
    const isNew = !(await hadStore(folder, 'hasLedger'))
    if (isNew) this.store.addNode(name, this.ledger.unrecorded && 'restored')

    const recordInFolder = async (): Promise<void> => {
      const isCopy = detectDataFolderCopy(folder) !== undefined
      if (isCopy) this.store.setGap('restored', node => node === name)

      await this.store.flush()
      if (isCopy) markDataFolderAsOriginal(folder)
      if (isNew) await writeFormatVersion(folder, { hasLedger: true })
    }
    await recordInFolder().catch(this.#onError)
  }

  async [Symbol.asyncDispose](): Promise<void> {
    this.#isClosed = true
    this.#stopChecking?.()
    await this.ledger.close()
  }

  watched<Item>(list: FolderList<Item>): FolderList<Item> {
    return { load: () => list.load(), save: items => list.save(items).then(() => this.refresh()) }
  }

  warnings(name: string): Problem[] {
    const damaged = (this.store.groups?.damage ?? []).filter(
      ([node, file]) => node !== name && !file.startsWith('private.db')
    )
    if (this.store.gapOf(name) !== 'damaged') return []

    return [...new Set(damaged.map(([node]) => node))].map(node => ({
      reason: 'other-group-unreadable',
      message: `the list of folders in ${folderOfNode(this.#mainFolder, node)} is damaged or unreadable, so new files are withheld; check that none of them belongs to that node's group, then run: p2pnode shares --confirm`
    }))
  }

  refresh(): Promise<void> {
    this.#next ??= this.#last.then(() => {
      this.#next = undefined
      return this.#refresh().catch(this.#onError)
    })
    this.#last = this.#next
    return this.#next
  }

  async #refresh(): Promise<void> {
    const damage: Array<[node: string, file: string]> = []
    let names: string[] = []
    try {
      names = groupNodeNames(this.#mainFolder)
    } catch (error) {
      this.#onError(error)
      damage.push(['', 'groups'])
    }
    if (this.#isClosed || (names.length + damage.length === 0 && this.store.groups === undefined)) return
    this.#stopChecking ??= this.#clock.timers.every(CHECK_MS, () => void this.refresh())

    const listed = [MAIN_NODE, ...names].flatMap(node => {
      const list = this.#lists.read(folderOfNode(this.#mainFolder, node))
      damage.push(...list.damage.map((file): [string, string] => [node, file]))

      const group = list.groupName === undefined ? `the node ${node}` : `the group ${list.groupName}`
      const downloads = this.#downloadsOf(node, list.downloads).map(path => ({
        path,
        use: 'received' as const
      }))
      return [...downloads, ...list.folders].map((folder): NodeFolder => ({ ...folder, node, group }))
    })
    const found = await Promise.all(listed.map(folder => this.#locate(folder)))
    if (!this.#isClosed) await this.#update(found.flat(), damage)
  }

  #downloadsOf(node: string, saved: string | undefined): string[] {
    const inUse = this.#downloads.get(node)
    if (node === MAIN_NODE && inUse !== undefined) return [inUse]

    const next = saved ?? `${this.#downloads.get(MAIN_NODE)}-${node}`
    return [...new Set([inUse ?? next, next])]
  }

  /** Returns a folder with its real path and identity, and also the directory that its share last found. */
  async #locate(folder: NodeFolder): Promise<NodeFolder[]> {
    // A share's saved path is real. There may be thousands, and no share leaves out a public one.
    if (folder.use === 'public') return [folder]

    const found = await this.#scanner.inspect(folder.path)
    const isMissing = typeof found === 'string'
    const path = isMissing ? await realPathAllowingMissing(folder.path, this.#scanner) : found.real
    const identity = isMissing || found.kind === 'file' ? undefined : identityOf(found)

    const here = { ...folder, path, identity, isMissing }
    const hasMoved = folder.identity !== undefined && folder.identity !== identity
    return hasMoved ? [here, { ...folder, isFormer: true }] : [here]
  }

  async #update(listed: NodeFolder[], damage: Array<[node: string, file: string]>): Promise<void> {
    const { store } = this
    const known = store.groups?.damage ?? []
    const folders = withFormerFolders(listed, this.folders)
    if (JSON.stringify([folders, damage]) === JSON.stringify([this.folders, known])) return

    store.updateGroups({ folders, damage })
    for (const each of damage)
      if (!known.some(earlier => isDeepStrictEqual(earlier, each)))
        store.setGap('damaged', node => node !== each[0])

    for (const node of this.#running.values()) node.onFoldersChanged()
    await store.flush()
  }

  readonly #onError = (err: unknown): void => this.#log.error({ err }, 'private downloads')
}
