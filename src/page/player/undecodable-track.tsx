/**
 * Names the codec of a track that the browser cannot play, and offers other ways to hear it.
 */
import { isPeerLocation, rowOf } from '../files/rows.ts'
import { viewerStrings } from '../files/viewer-words.ts'
import { queueDownloads } from '../list/actions.tsx'
import { CopyButton } from '../ui/copy.tsx'
import { showWarningToast } from '../ui/toast.tsx'
import { inspectTracks, undecodableText } from '../video/codecs.ts'
import { uiStrings } from '../words/ui-strings.ts'
import type { Track } from './tracks.ts'

const TIMEOUT_MS = 10_000

export async function explainUndecodableTrack(track: Track, url: string): Promise<void> {
  const { undecodable } = await inspectTracks(
    { ...track, target: track.target ?? '' },
    AbortSignal.timeout(TIMEOUT_MS)
  )
  if (undecodable[0] === undefined) return

  showWarningToast(
    `${track.name}: ${undecodableText(undecodable[0])}`,
    <>
      {isPeerLocation(track.place) && !track.have && (
        <button
          type="button"
          class="link"
          onClick={() => void queueDownloads([rowOf(track, track.place, 0)])}
        >
          {uiStrings.value.get}
        </button>
      )}
      <CopyButton text={url} label={viewerStrings.value.copyAddress} class="link" />
    </>
  )
}
