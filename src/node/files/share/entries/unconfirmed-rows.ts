/**
 * Decides whether a share serves its stored index rows before a scan has confirmed them, after a restart or
 * when its disk is remounted.
 *
 * The rows are served if the root, the ignore files and the privacy terms (the privacy ledger revision and
 * share settings under which the rows were classified) are unchanged. Otherwise the whole share waits for the
 * scan. In either case, every read of a file checks its file stamp.
 */
import type { FileIndex, SectionKey } from '../../../network/library/ports.ts'
import type { ShareScanner } from '../share-ports.ts'

interface Memo {
  terms: string | undefined
  /** A digest of the ignore files, by folder. */
  rules: Array<[folder: string, digest: string]>
}

export interface UnconfirmedRowsPorts {
  index: FileIndex
  scanner: Pick<ShareScanner, 'ignoreDigests'>
  /**
   * Returns a value that changes whenever the share might have to withhold a file. Undefined while any file
   * may be private.
   */
  privacyRevision(): string | undefined
  /** Called when `isShown` has changed. */
  onChange(): void
  onError(error: unknown): void
}

export class UnconfirmedRows {
  readonly #section: SectionKey
  readonly #ports: UnconfirmedRowsPorts
  #state: 'undecided' | 'shown' | 'doubted'
  #isOffline = false
  /**
   * Whether the index rows are known to have been classified under the current privacy ledger revision and
   * share settings.
   */
  #areClassified: boolean
  #rules: Map<string, string>
  /**
   * Counts the decisions on whether to serve the stored index rows, so that a slow check does not override a
   * later decision.
   */
  #decisions = 0

  constructor(section: SectionKey, ports: UnconfirmedRowsPorts) {
    this.#section = section
    this.#ports = ports
    this.#areClassified = ports.index.section(section.id) === undefined
    this.#state = this.#areClassified ? 'shown' : 'undecided'
    this.#rules = new Map(this.#loadMemo()?.rules)
  }

  get isShown(): boolean {
    return this.#state === 'shown' && !this.#isOffline
  }

  get isUndecided(): boolean {
    return this.#state === 'undecided'
  }

  /** Whether the share's root has been missing for longer than the grace period. */
  get isOffline(): boolean {
    return this.#isOffline
  }

  /** Whether a scan has finished since the share's rows were added to the index. */
  get hasFinishedScan(): boolean {
    return this.#loadMemo() !== undefined
  }

  /**
   * Called when the root is found, at startup or after it was missing. Never rejects.
   *
   * @param isReplaced - whether the root is a different directory than before
   */
  async onRootFound(real: string, isReplaced: boolean, signal: AbortSignal): Promise<void> {
    const decision = ++this.#decisions
    const isTrusted =
      !isReplaced &&
      this.#checkTerms() &&
      (await this.#hasSameRules(real, signal).catch(this.#ports.onError)) === true
    if (decision === this.#decisions) this.#setVisibility(isTrusted, false)
  }

  /**
   * Called while the share's root is missing. The share's files stay listed, though unreadable, until a grace
   * period is over, because a drive may be unmounted only briefly.
   */
  onRootMissing(isGraceOver: boolean): void {
    this.#setVisibility(this.#checkTerms(), isGraceOver)
  }

  /** Called when a scan has read the ignore files of a folder. */
  onIgnoreRules(folder: string, digest: string): void {
    const known = this.#rules.get(folder)
    if (known === digest) return
    // Until the scan ends, the index rows match neither the old nor the new ignore files.
    this.#rules.set(folder, known === undefined ? digest : '')
    void this.save()
  }

  /**
   * Called when a scan has confirmed or replaced every index row.
   * @param rules - the digests of all ignore files that the scan has read
   */
  async onScanned(rules: Map<string, string>): Promise<void> {
    this.#rules = rules
    this.#areClassified = true
    this.#setVisibility(true, false)
    await this.save()
  }

  /**
   * Stores the current privacy ledger revision, the share's privacy settings and the digests of the ignore
   * files. Never rejects.
   */
  async save(): Promise<void> {
    const { index, privacyRevision, onError } = this.#ports
    if (!this.#areClassified || index.section(this.#section.id) === undefined) return
    try {
      await index.setMemo(
        this.#section,
        JSON.stringify({ terms: privacyRevision(), rules: [...this.#rules] } satisfies Memo)
      )
    } catch (error) {
      onError(error)
    }
  }

  #checkTerms(): boolean {
    const terms = this.#ports.privacyRevision()
    this.#areClassified ||= terms !== undefined && terms === this.#loadMemo()?.terms
    return this.#areClassified
  }

  async #hasSameRules(root: string, signal: AbortSignal): Promise<boolean> {
    const { index, scanner } = this.#ports
    if (index.row(this.#section.id, '') !== undefined) return true
    const batch = {}
    for (const folders of index.folders(this.#section.id)) {
      const digests = await scanner.ignoreDigests(root, folders, { signal, batch })
      if (folders.some((folder, i) => digests[i] !== this.#rules.get(folder))) return false
    }
    return true
  }

  #setVisibility(isTrusted: boolean, isOffline: boolean): void {
    const state = isTrusted ? 'shown' : 'doubted'
    this.#decisions++
    if (state === this.#state && isOffline === this.#isOffline) return
    this.#state = state
    this.#isOffline = isOffline
    this.#ports.onChange()
  }

  #loadMemo(): Memo | undefined {
    const memo = this.#ports.index.section(this.#section.id)?.memo
    return memo === undefined ? undefined : JSON.parse(memo)
  }
}
