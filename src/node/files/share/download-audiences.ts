/**
 * Turns `share`, `unshare` and audience changes into reshare rules, and applies those rules to the listed
 * reshares.
 */
import { basename } from 'node:path'
import { admits, commonAudience, type RuleAudience } from '../../../base/audiences.ts'
import { containsRealPath } from '../../paths.ts'
import type { DownloadSubject } from '../placement/reshare-policy.ts'
import type { ActiveShare } from './active-share.ts'
import type { ShareList } from './share-list.ts'
import type { SavedShare, SharePorts } from './share-ports.ts'

type Ports = Pick<SharePorts, 'resharePolicy' | 'downloadedFiles' | 'onError'>

export interface UnsharedDownloads {
  /** Represents the downloads that were still shared, if there were any. */
  ended: SavedShare | undefined
  hadInnerReshares: boolean
}

export class DownloadAudiences {
  readonly #list: ShareList
  readonly #ports: Ports

  constructor(list: ShareList, ports: Ports) {
    this.#list = list
    this.#ports = ports
  }

  /**
   * Unshares the present and queued downloads at a real path, and removes `share`.
   *
   * @param isWholePath - false to unshare only the downloads that `share` serves
   * @throws NodeError `disk`
   */
  async unshare(
    real: string,
    share: ActiveShare | undefined,
    isWholePath: boolean
  ): Promise<UnsharedDownloads> {
    const { resharePolicy: policy, onError } = this.#ports
    const inner = isWholePath ? this.resharesInside(real) : []
    const removed = [...inner, ...(share ? [share] : [])].map(({ saved }) => saved)

    const found = share && !isWholePath ? this.#downloadsOf(share) : await policy.subjectsAt(real)
    const subjects = found.filter(
      ({ path, isUnfinished }) => isUnfinished || !this.#isInOwnShare(path, share)
    )
    const shared = subjects
      .filter(subject => subject.copy !== undefined || subject.isUnfinished)
      .filter(subject => policy.audienceOf(subject) !== 'nobody')
    const to = inner[0]?.saved.to ?? this.#list.get(shared[0]?.copy?.share?.id ?? '')?.saved.to ?? 'all'

    // A reshare has no local copies after their index was lost.
    const paths = new Set(subjects.map(({ path }) => path))
    const unindexed = removed.filter(
      ({ kind, isTree, path }) => kind === 'download' && !isTree && !paths.has(path)
    )

    // The audience of a directory of downloads ends with its reshare, so that later downloads are not
    // affected.
    const trees = new Set(removed.filter(({ isTree }) => isTree).map(({ path }) => path))
    for (const path of trees) policy.rules.delete({ path })

    // A parent folder that downloads have recreated is not a download itself, but later ones are saved into
    // it.
    const isParentFolder =
      shared.length > 0 &&
      isWholePath &&
      this.#list.sharesContaining(real).some(outer => outer.saved.isTree && outer.real !== real)
    if (isParentFolder && !paths.has(real)) subjects.push({ path: real })

    policy.decide(
      [...subjects.filter(({ path, origin }) => origin || !trees.has(path)), ...unindexed],
      'nobody'
    )
    const [saving] = await Promise.allSettled([policy.rules.flush()])

    if (removed.length > 0) {
      await this.#list.remove(...removed)
      await this.#list.revoke(...removed)
    }
    await this.#apply()

    if (saving.status === 'rejected') {
      // On a full disk, the next start recovers the rules of downloads whose share was removed.
      const isRecoverable = shared.every(
        ({ copy }) => copy?.share !== undefined && !this.#list.hasId(copy.share.id)
      )
      if (removed.length === 0 || !isRecoverable) throw saving.reason
      onError(saving.reason)
    }

    const { network } = this.#list
    const ended: SavedShare = { id: '', network, path: real, name: basename(real), kind: 'download', to }
    return { ended: shared.length + inner.length > 0 ? ended : undefined, hadInnerReshares: inner.length > 0 }
  }

  /** Gives the downloads in a share or reshare its audience. */
  async #record(share: ActiveShare, isWholePath: boolean): Promise<void> {
    const { resharePolicy: policy } = this.#ports
    const { real, saved } = share
    if (saved.kind === 'share') return policy.decide(await policy.subjectsAt(real), saved.to)

    // Parts that were unshared, or that the user shares separately, keep their rules.
    const root = isWholePath ? [{ path: real }] : policy.rules.at(real)
    const subjects = [...root, ...this.#downloadsOf(share)]
      .flatMap(subject => [subject, ...policy.rules.at(subject.path)])
      .filter(subject => policy.rules.covering(subject).every(({ to }) => to !== 'nobody'))
      .filter(({ path }) => !this.#isInOwnShare(path))
    policy.decide(subjects, saved.to)
    if (saved.to === 'all') policy.rules.delete({ path: real })
  }

  /**
   * Records, applies and saves the audiences of shares that were just added or changed.
   *
   * @param isWholePath - false to limit only the downloads that the shares serve
   * @throws NodeError `disk`
   */
  async onShared(shares: readonly ActiveShare[], isWholePath = true): Promise<void> {
    for (const share of shares) await this.#record(share, isWholePath)
    try {
      await this.#ports.resharePolicy.rules.flush()
    } finally {
      await this.#apply()
    }
  }

  /**
   * Reapplies the reshare rules: the new origin may have rules, and this copy's rules now cover other copies.
   * @throws NodeError `disk`
   */
  async onOriginChanged(copy: string): Promise<void> {
    const { resharePolicy: policy } = this.#ports
    policy.onCopyChanged(copy)
    if (policy.rules.size > 0) await this.#apply()
  }

  /**
   * Narrows or removes the reshares that the rules restrict entirely, and withdraws the restricted files of
   * the others.
   */
  async #apply(): Promise<void> {
    for (const share of this.#list.all('download')) {
      const to = allowedAudience(share.saved, this.#ports)
      if (to === 'nobody') {
        await this.#list.remove(share.saved)
        continue
      }

      if (!admits(to, share.saved.to)) await this.#list.setAudience(share, to)
      await share.onRulesChanged?.()
    }
  }

  resharesInside(real: string): ActiveShare[] {
    return this.#list
      .all('download')
      .filter(share => share.real !== real && containsRealPath(real, share.real))
  }

  /** Returns the real paths of the unshared downloads, without those inside another, or inside a share. */
  unsharedPaths(): string[] {
    const { rules } = this.#ports.resharePolicy
    const paths = new Set(rules.all().flatMap(({ path, to }) => (to === 'nobody' ? path : [])))
    return [...paths]
      .filter(
        path =>
          !rules
            .covering({ path })
            .some(outer => outer.to === 'nobody' && outer.path.normalize() !== path.normalize())
      )
      .filter(path => !this.#isInOwnShare(path))
      .sort()
  }

  #isInOwnShare(real: string, except?: ActiveShare): boolean {
    return this.#list.sharesContaining(real).some(own => own.saved.kind === 'share' && own !== except)
  }

  #downloadsOf({ saved }: ActiveShare): DownloadSubject[] {
    const { downloadedFiles, resharePolicy } = this.#ports
    return downloadedFiles.copies({ share: saved.id }).map(copy => resharePolicy.subjectOf(copy))
  }
}

/**
 * Returns the audience that the rules leave to a reshare. It is unchanged if any of its downloads may still
 * be served.
 */
export function allowedAudience(
  reshare: SavedShare,
  { downloadedFiles, resharePolicy: policy }: Ports
): RuleAudience {
  const copies = downloadedFiles.copies({ share: reshare.id })
  if (reshare.isTree || !copies.every(({ id }) => policy.withheld(id, reshare)?.isWhole)) return reshare.to
  return copies.map(copy => policy.audienceOf(policy.subjectOf(copy))).reduce(commonAudience, reshare.to)
}
