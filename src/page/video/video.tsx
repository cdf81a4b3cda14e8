/**
 * Plays a video with its subtitles, and explains a missing picture or sound.
 */

import { useSignal } from '@preact/signals'
import { useEffect, useRef, useState } from 'preact/hooks'
import { peerNameOf } from '../api/live.ts'
import { type PreviewedFile, useTicket } from '../files/previewed-file.ts'
import { viewerStrings } from '../files/viewer-words.ts'
import { type Outage, playThroughOutages } from '../player/outages.ts'
import { useAsyncValue } from '../ui/async-value.tsx'
import { CopyButton } from '../ui/copy.tsx'
import { ActivityIndicator } from '../ui/parts.tsx'
import { uiStrings } from '../words/ui-strings.ts'
import { inspectTracks, type Tracks, undecodableText } from './codecs.ts'
import { type Subtitles, useSubtitles } from './subtitle-files.ts'

/** The playing time after which a browser has counted some decoded sound, in seconds. */
const SOUND_CHECK_S = 0.5

/** Firefox, Chromium and Safari each report sound in their own way. */
type VideoElement = HTMLVideoElement & {
  mozHasAudio?: boolean
  webkitAudioDecodedByteCount?: number
  audioTracks?: { length: number }
}

interface Symptoms {
  hasFailed?: boolean
  lacksPicture?: boolean
  lacksSound?: boolean
}

export function Video({ file }: { file: PreviewedFile }) {
  const [url, problem] = useTicket(file)
  const subtitles = useSubtitles(file)
  const [symptoms, setSymptoms] = useState<Symptoms>({})
  const element = useRef<HTMLVideoElement>(null)
  // Reloading the video after an outage resets the browser's count of decoded sound.
  const hasHadSound = useRef(false)
  const isPaused = useSignal(false)
  const outage = useSignal<Outage>(undefined)

  useEffect(() => {
    const video = element.current
    if (video === null || url === undefined) return

    const closed = new AbortController()
    playThroughOutages(video, file, {
      isPaused,
      outage,
      url,
      signal: closed.signal,
      play: () => void video.play().catch(error => console.debug('playback did not start', error)),
      onFailure: error => {
        console.debug('the video could not be played', error ?? video.error)
        closed.abort()
        setSymptoms({ hasFailed: true })
      }
    })
    return () => closed.abort()
  }, [url])

  if (url === undefined) return <p class="trouble">{problem}</p>

  const { reconnecting, waitingFor } = uiStrings.value.player
  const check = ({ currentTarget }: { currentTarget: VideoElement }): void => {
    hasHadSound.current ||= hasSoundNow(currentTarget)
    if (currentTarget.readyState > 0) setSymptoms(symptomsOf(currentTarget, hasHadSound.current))
  }
  return (
    <div class="film">
      {!symptoms.hasFailed && (
        // biome-ignore lint/a11y/useMediaCaption: only some videos have subtitles.
        <video
          ref={element}
          controls
          playsInline
          onLoadedMetadata={check}
          onResize={check}
          onTimeUpdate={check}
        >
          {subtitles.url && (
            <track key={subtitles.url} ref={showTrack} src={subtitles.url} label={subtitles.chosen} />
          )}
        </video>
      )}
      {outage.value !== undefined && (
        <p role="status">
          <ActivityIndicator />{' '}
          <bdi>{outage.value === 'node' ? reconnecting : waitingFor(peerNameOf(file.place))}</bdi>
        </p>
      )}
      {Object.values(symptoms).includes(true) && (
        <PlaybackProblem file={file} symptoms={symptoms} url={url} />
      )}
      {!symptoms.hasFailed && <SubtitleMenu {...subtitles} />}
    </div>
  )
}

function SubtitleMenu({ names, chosen, choose, problem }: Subtitles) {
  const w = viewerStrings.value
  return (
    <>
      {names.length > 0 && (
        <label>
          {w.subtitles}
          <select value={chosen} onChange={({ currentTarget }) => choose(currentTarget.value)}>
            {['', ...names].map(name => (
              <option key={name} value={name}>
                {name || w.noSubtitles}
              </option>
            ))}
          </select>
        </label>
      )}
      {problem !== '' && (
        <p class="trouble">
          {w.subtitles}: {problem}
        </p>
      )}
    </>
  )
}

function PlaybackProblem({ file, symptoms, url }: { file: PreviewedFile; symptoms: Symptoms; url: string }) {
  const w = viewerStrings.value
  const { value: tracks, problem } = useAsyncValue(signal => inspectTracks(file, signal), [file.target])
  if (problem !== '') return <p class="trouble">{problem}</p>

  const causes = tracks === undefined ? [] : causesOf(symptoms, tracks)
  if (causes.length === 0) return null

  return (
    <>
      <p role="alert">
        <span class="trouble">{causes.join(' ')}</span> {w.otherPlayer}
      </p>
      <p class="acts">
        <input type="text" readOnly aria-label={w.address} value={url} />
        <CopyButton text={url} label={w.copyAddress} />
      </p>
    </>
  )
}

function causesOf(
  { hasFailed, lacksPicture, lacksSound }: Symptoms,
  { undecodable, hasPicture, hasSound }: Tracks
): string[] {
  if (hasFailed)
    return undecodable.length > 0 ? undecodable.map(undecodableText) : [uiStrings.value.previewFailed]

  const [picture, sound] = ['picture', 'sound'].map(part => undecodable.find(each => each.part === part))
  const causes: string[] = []
  if (lacksPicture && hasPicture !== false) causes.push(undecodableText(picture ?? { part: 'picture' }))
  if (lacksSound && hasSound !== false)
    causes.push(
      sound || hasSound ? undecodableText(sound ?? { part: 'sound' }) : viewerStrings.value.maybeSilent
    )
  return causes
}

function symptomsOf({ videoWidth, played }: VideoElement, hasHadSound: boolean): Symptoms {
  const lengths = Array.from({ length: played.length }, (_, i) => played.end(i) - played.start(i))
  return { lacksPicture: videoWidth === 0, lacksSound: !hasHadSound && Math.max(...lengths) > SOUND_CHECK_S }
}

function hasSoundNow(video: VideoElement): boolean {
  return Boolean(video.mozHasAudio ?? video.audioTracks?.length ?? video.webkitAudioDecodedByteCount ?? true)
}

function showTrack(element: HTMLTrackElement | null): () => void {
  const track = element?.track
  if (track) track.mode = 'showing'
  return () => {
    if (track) track.mode = 'disabled'
  }
}
