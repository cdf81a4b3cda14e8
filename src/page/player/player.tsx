/**
 * The music player, which is shown below every view.
 */

import { Pause, Play, SkipBack, SkipForward, Square } from 'lucide'
import { useEffect, useLayoutEffect, useRef, useState } from 'preact/hooks'
import { formatDurationAndBitrate } from '../../base/format-tags.ts'
import { folderOf } from '../../base/hit-folders.ts'
import { connectionState, downloadAt, isOnline, peerNameOf } from '../api/live.ts'
import { useBlobUrl } from '../files/thumbnails.ts'
import { BrowseLink } from '../ui/browse-link.tsx'
import { Icon } from '../ui/icon.tsx'
import { Kind } from '../ui/kind-icon.tsx'
import { ActivityIndicator } from '../ui/parts.tsx'
import { uiStrings } from '../words/ui-strings.ts'
import { AudioController, isPaused, playbackOutage, type UnplayableListener } from './audio-controller.ts'
import { currentTrack, hasNext, playlistState, skippedNames, stop, trackIndex, tracks } from './playback.ts'
import { coverOf } from './track-cover.ts'
import type { Track } from './tracks.ts'

const CONTROLS = { play: Play, pause: Pause, previous: SkipBack, next: SkipForward, stop: Square }

export function Player({ onUnplayable }: { onUnplayable: UnplayableListener }) {
  const w = uiStrings.value
  const current = currentTrack.value

  // One audio element plays all tracks, because phones let it continue without another tap.
  const audio = useRef<HTMLAudioElement>(null)
  const [deck, setDeck] = useState<AudioController>()
  useLayoutEffect(() => {
    const newDeck = new AudioController(audio.current as HTMLAudioElement, onUnplayable)
    setDeck(newDeck)
    return newDeck.start()
  }, [])

  const [{ hasData, time, length }, setState] = useState({ hasData: false, time: 0, length: 0 })
  const cover = useCover(current)
  const read = ({
    currentTarget: { readyState, currentTime, duration }
  }: {
    currentTarget: HTMLAudioElement
  }): void =>
    setState({
      hasData: readyState >= HTMLMediaElement.HAVE_FUTURE_DATA,
      time: currentTime,
      length: Number.isFinite(duration) ? duration : 0
    })

  const describeWait = () => {
    if (playbackOutage.value === 'node') return w.player.reconnecting
    if (playbackOutage.value === 'source') return w.player.waitingFor(peerNameOf(current?.place ?? ''))
    return !hasData && !isPaused.value && w.player.loading
  }
  const waitText = describeWait()

  const folder = folderOf(current?.path ?? '')
  const {
    title = current?.name ?? w.player.looking,
    artist = '',
    album = folder
      .split('/')
      .slice(artist ? -1 : -2)
      .join(' / ') ||
      (downloadAt(current?.place)?.name ?? '')
  } = current?.tags ?? {}
  useMediaSession(deck, { title, artist, album, artwork: cover === undefined ? [] : [{ src: cover }] })

  return (
    <section class="player" aria-label={w.player.title}>
      <span class="cover" data-kind="sound">
        {cover === undefined ? <Kind of="sound" /> : <img src={cover} alt="" />}
      </span>
      <p role="status">
        <b title={current?.name}>
          <bdi>{title}</bdi>
        </b>
        {current && (
          <span>
            {w.player.position(trackIndex.value + 1, tracks.value.length, playlistState.value === 'partial')}{' '}
            {skippedNames.value.length > 0 && (
              <span class="trouble" title={skippedNames.value.join('\n')}>
                {w.player.skips(skippedNames.value.length)}{' '}
              </span>
            )}
            {album !== '' && (
              <BrowseLink at={current.place} path={folder}>
                <bdi>{artist ? `${artist} · ${album}` : album}</bdi>
              </BrowseLink>
            )}
          </span>
        )}
      </p>
      <div class="controls">
        <Control
          name="previous"
          label={w.browse.previous}
          isOff={trackIndex.value === 0}
          onClick={() => deck?.stepTrack(-1)}
        />
        <Control
          name={isPaused.value ? 'play' : 'pause'}
          label={isPaused.value ? w.player.play : w.pause}
          onClick={() => (isPaused.value ? deck?.play() : deck?.pause())}
        />
        <Control
          name="next"
          label={w.browse.next}
          isOff={!hasNext.value}
          onClick={() => deck?.stepTrack(1)}
        />
        <Control name="stop" label={w.stop} onClick={stop} />
      </div>
      <div class="seek">
        <input
          type="range"
          aria-label={w.player.seek}
          aria-valuetext={formatTime(time)}
          max={length}
          step="any"
          value={time}
          onInput={({ currentTarget }) => deck?.seek(currentTarget.valueAsNumber)}
        />
        <span>
          {waitText ? (
            <>
              <ActivityIndicator /> <bdi>{waitText}</bdi>
            </>
          ) : (
            `${formatTime(time)} / ${formatTime(length)}`
          )}
        </span>
        <input
          type="range"
          class="volume"
          aria-label={w.player.volume}
          title={w.player.volume}
          max={100}
          defaultValue="100"
          onInput={({ currentTarget }) => {
            if (audio.current !== null) audio.current.volume = currentTarget.valueAsNumber / 100
          }}
        />
      </div>
      {/* biome-ignore lint/a11y/useMediaCaption: shared audio files have no captions */}
      <audio
        ref={audio}
        onPlay={read}
        onPause={read}
        onWaiting={read}
        onSeeking={read}
        onTimeUpdate={read}
        onDurationChange={read}
        onCanPlay={read}
      />
    </section>
  )
}

function Control({
  name,
  label,
  isOff,
  onClick
}: {
  name: keyof typeof CONTROLS
  label: string
  isOff?: boolean
  onClick(): void
}) {
  return (
    <button
      type="button"
      class="icon"
      data-repeats={name !== 'stop' || undefined}
      aria-label={label}
      title={label}
      aria-disabled={isOff}
      onClick={onClick}
    >
      <Icon of={CONTROLS[name]} />
    </button>
  )
}

function formatTime(seconds: number): string {
  return formatDurationAndBitrate({ duration: seconds }) || '0:00'
}

/**
 * Returns the URL of the track's cover. The previous cover stays until the next is known, to avoid flicker
 * within an album.
 */
function useCover(current: Track | undefined): string | undefined {
  const [blob, setBlob] = useState<Blob>()
  const folder = `${current?.place}/${folderOf(current?.path ?? '')}`
  const shownFor = useRef<string>(undefined)
  // A request that failed during an outage is repeated after it.
  const isReachable = isOnline(current?.place ?? '')
  useEffect(() => {
    const controller = new AbortController()
    if (current !== undefined)
      void coverOf(current, controller.signal)
        .catch(error => {
          console.debug('the cover could not be loaded', error)
          return shownFor.current === folder ? blob : undefined
        })
        .then(found => {
          if (controller.signal.aborted) return
          shownFor.current = folder
          setBlob(found)
        })
    return () => controller.abort()
  }, [current, isReachable, connectionState.value])
  return useBlobUrl(blob)
}

/** Connects the system's media keys and lock screen. Playing a video on the page pauses the music. */
function useMediaSession(deck: AudioController | undefined, metadata: MediaMetadataInit): void {
  const session: MediaSession | undefined = navigator.mediaSession
  useEffect(() => {
    if (session) session.metadata = new MediaMetadata(metadata)
  }, [JSON.stringify(metadata)])
  useEffect(() => {
    const handlers: Array<[MediaSessionAction, MediaSessionActionHandler]> = [
      ['play', () => deck?.play()],
      ['pause', () => deck?.pause()],
      ['previoustrack', () => deck?.stepTrack(-1)],
      ['nexttrack', () => deck?.stepTrack(1)],
      ['seekto', ({ seekTime = 0 }) => deck?.seek(seekTime)],
      ['stop', stop]
    ]
    for (const [action, handler] of handlers) session?.setActionHandler(action, handler)
    const controller = new AbortController()
    addEventListener('play', ({ target }) => target instanceof HTMLVideoElement && deck?.pause(), {
      capture: true,
      signal: controller.signal
    })
    return () => {
      controller.abort()
      for (const [action] of handlers) session?.setActionHandler(action, null)
      if (session) session.metadata = null
    }
  }, [deck])
}
