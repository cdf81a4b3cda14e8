/**
 * Wires the text index of the user's copies. A temporary node does not start it.
 */

import { mimeType } from '../../adapters/files/index.ts'
import type { NodeEvent } from '../../node/api/api.ts'
import { CopyText } from '../../node/files/listings/copy-text.ts'
import type { Targets } from '../../node/files/targets.ts'
import type { Core } from '../core/core.ts'
import type { Feature } from '../core/feature.ts'
import type { ShareFeature } from './shares.ts'
import type { VersionsFeature } from './versions.ts'

export function createCopyText(
  { context: { clock, log } }: Core,
  sharing: ShareFeature,
  { saved, isSigner }: VersionsFeature,
  targets: Pick<Targets, 'nickname'>
): Feature & { copyText: CopyText } {
  const { shares, placements, downloadedFiles, destinations } = sharing

  const copyText = new CopyText({
    ...sharing,
    saved,
    isSigner,
    isWriting: copy => destinations.isWriting(copy),
    queue: shares.hashing,
    nicknameOf: peer => targets.nickname(peer),
    mimeOf: mimeType,
    clock,
    onError: err => log.debug({ err }, 'text of downloads')
  })

  saved.onChange(() => copyText.onChanged())
  shares.onPauseChanged = () => copyText.resume()

  const onChangedAt = (path: string): void =>
    copyText.onChanged([...placements.enclosing(path), ...placements.below(path)].map(({ copy }) => copy))

  const onEvent = (event: NodeEvent): void => {
    if (event.type === 'follow:updated') onChangedAt(event.follow.path)
    if (event.type === 'download:updated' && ['done', 'paused', 'failed'].includes(event.download.state))
      onChangedAt(event.download.path)
    if (event.type === 'share:updated')
      copyText.doubt(downloadedFiles.copies({ share: event.share.id }).map(({ id }) => id))
    if (event.type === 'share:removed') onChangedAt(event.path)
  }

  const onAccessChanged = (): void => copyText.onChanged()
  return {
    copyText,
    api: {},
    on: { onEvent, onAccessChanged, onMembershipChanged: onAccessChanged },
    services: { work: [copyText] }
  }
}
