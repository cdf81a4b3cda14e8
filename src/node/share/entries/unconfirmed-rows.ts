/**
 * Decides whether a share offers its rows before a scan has confirmed them: after a restart, or when its disk returns.
 *
 * It does if the root, the terms under which they were judged, and the ignore files are unchanged. Otherwise the whole share
 * waits for the scan. Every read of a file checks its stamp in either case.
 */
import type { FileIndex, SectionKey } from '../../library/ports.ts'
import type { ShareScanner } from '../share-ports.ts'

interface Memo {
  terms: string | undefined
  /** A digest of the ignore files, by folder. */
  rules: Array<[folder: string, digest: string]>
}

export interface UnconfirmedRowsPorts {
  index: FileIndex
  scanner: Pick<ShareScanner, 'ignoreDigests'>
  /** Changes with anything that could make the owner withhold a file. Undefined while every file is in doubt. */
  terms(): string | undefined
  /** `isShown` has changed. */
  onChange(): void
  onError(error: unknown): void
}

export class UnconfirmedRows {
  readonly #section: SectionKey
  readonly #ports: UnconfirmedRowsPorts
  #state: 'undecided' | 'shown' | 'doubted'
  #isAway = false
  /** The rows are known to have been judged under the current terms. */
  #areJudged: boolean
  #rules: Map<string, string>
  /** Counts the decisions, so that a slow check does not replace a later one. */
  #decisions = 0

  constructor(section: SectionKey, ports: UnconfirmedRowsPorts) {
    this.#section = section
    this.#ports = ports
    this.#areJudged = ports.index.section(section.id) === undefined
    this.#state = this.#areJudged ? 'shown' : 'undecided'
    this.#rules = new Map(this.#memo()?.rules)
  }

  get isShown(): boolean {
    return this.#state === 'shown' && !this.#isAway
  }

  get isUndecided(): boolean {
    return this.#state === 'undecided'
  }

  /** The share has been missing for too long. */
  get isAway(): boolean {
    return this.#isAway
  }

  /** Some scan has ended since the index got the share's rows. */
  get hasMemo(): boolean {
    return this.#memo() !== undefined
  }

  /** The root was found, at the start or after it was missing. Never rejects. @param isReplaced - it is another directory */
  async onRootFound(real: string, isReplaced: boolean, signal: AbortSignal): Promise<void> {
    const decision = ++this.#decisions
    const isTrusted =
      !isReplaced &&
      this.#checkTerms() &&
      (await this.#hasSameRules(real, signal).catch(this.#ports.onError)) === true
    if (decision === this.#decisions) this.#decide(isTrusted, false)
  }

  /** The names stay for a while, because a drive may be away for a moment. Nothing can be read meanwhile. */
  onRootMissing(isGraceOver: boolean): void {
    this.#decide(this.#checkTerms(), isGraceOver)
  }

  /** A scan has read the ignore files of a folder. */
  onRules(folder: string, digest: string): void {
    const known = this.#rules.get(folder)
    if (known === digest) return
    // Until the scan ends, the rows follow neither version.
    this.#rules.set(folder, known === undefined ? digest : '')
    void this.save()
  }

  /** Every row was confirmed or replaced. @param rules - all ignore files that the scan has read */
  async onScanned(rules: Map<string, string>): Promise<void> {
    this.#rules = rules
    this.#areJudged = true
    this.#decide(true, false)
    await this.save()
  }

  /** Stores the current terms. Never rejects. */
  async save(): Promise<void> {
    const { index, terms, onError } = this.#ports
    if (!this.#areJudged || index.section(this.#section.id) === undefined) return
    try {
      await index.setMemo(
        this.#section,
        JSON.stringify({ terms: terms(), rules: [...this.#rules] } satisfies Memo)
      )
    } catch (error) {
      onError(error)
    }
  }

  #checkTerms(): boolean {
    const terms = this.#ports.terms()
    this.#areJudged ||= terms !== undefined && terms === this.#memo()?.terms
    return this.#areJudged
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

  #decide(isTrusted: boolean, isAway: boolean): void {
    const state = isTrusted ? 'shown' : 'doubted'
    this.#decisions++
    if (state === this.#state && isAway === this.#isAway) return
    this.#state = state
    this.#isAway = isAway
    this.#ports.onChange()
  }

  #memo(): Memo | undefined {
    const memo = this.#ports.index.section(this.#section.id)?.memo
    return memo === undefined ? undefined : JSON.parse(memo)
  }
}
