/**
 * Names the codec of a track that the browser cannot play, and offers other ways to hear it.
 */
import { isPeerLocation, rowOf } from '../files/rows.ts'
import { viewerStrings } from '../files/viewer-words.ts'
import type { Track } from '../player/tracks.ts'
import { CopyButton } from '../ui/copy.tsx'
import { showWarningToast } from '../ui/toast.tsx'
import { inspectTracks, undecodableText } from '../video/codecs.ts'
import { uiStrings } from '../words/ui-strings.ts'
import { queueDownloads } from './actions.tsx'

const TIMEOUT_MS = 10_000

export async function explainUndecodableTrack(track: Track, url: string): Promise<void> {
  const file = { ...track, target: track.target ?? '' }
  const tracks = await inspectTracks(file, AbortSignal.timeout(TIMEOUT_MS)).catch(error =>
    console.debug('the codec of the track could not be determined', error)
  )
  const codec = tracks?.undecodable[0]
  if (codec === undefined) return

  showWarningToast(
    `${track.name}: ${undecodableText(codec)}`,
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
