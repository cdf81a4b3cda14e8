/**
 * The player below every view.
 */

import type { RefObject } from 'preact'
import { useEffect, useRef, useState } from 'preact/hooks'
import { folderOf } from '../../base/hit-folders.ts'
import { soundLine } from '../../base/tag-line.ts'
import { ticket } from '../api/client.ts'
import { isOnline } from '../api/live.ts'
import { isPeer } from '../files/rows.ts'
import { BrowseLink } from '../ui/browse-link.tsx'
import { Icon } from '../ui/icon.tsx'
import { Wave } from '../ui/parts.tsx'
import { words } from '../words/words.ts'
import { hasNext, index, playlist, skip, skipped, step, stop, track, tracks } from './playback.ts'
import { coverOf, type Track } from './tracks.ts'

/** How long a track waits for a source, ms. */
const SOURCE_MS = 10_000

export function Player() {
  const w = words.value
  const current = track.value
  // One element plays all tracks: phones let it continue without another tap.
  const audio = useRef<HTMLAudioElement>(null)
  const [{ isPaused, isWaiting, time, length }, setState] = useState({
    isPaused: false,
    isWaiting: true,
    time: 0,
    length: 0
  })
  const direction = useRef<1 | -1>(1)
  const cover = useCover(current)
  const move = (by: 1 | -1): void => {
    direction.current = by
    step(by)
  }
  const read = ({
    currentTarget: { paused, error, readyState, currentTime, duration }
  }: {
    currentTarget: HTMLAudioElement
  }): void =>
    setState({
      isPaused: paused || error !== null,
      isWaiting: !paused && error === null && readyState < HTMLMediaElement.HAVE_FUTURE_DATA,
      time: currentTime,
      length: Number.isFinite(duration) ? duration : 0
    })
  const fail = (error?: unknown): void => {
    if (current === undefined) return
    skip(current.name, error)
    // Otherwise Previous could not pass a broken track.
    move(index.value === 0 ? 1 : direction.current)
  }
  useEffect(() => {
    const element = audio.current
    if (element === null || !current?.target) return undefined
    let isCurrent = true
    ticket(current.target).then(
      url => {
        if (!isCurrent) return
        element.src = `${url}&timeoutMs=${SOURCE_MS}`
        resume(element)
      },
      error => isCurrent && fail(error)
    )
    return () => {
      isCurrent = false
      // This ends its request, and with it the download.
      element.removeAttribute('src')
      element.load()
    }
  }, [current])
  // A browser repeats a failed request several times before it reports an error.
  useEffect(() => {
    if (!isWaiting || current === undefined || !isPeer(current.place)) return undefined
    const timer = setInterval(() => {
      if (isOnline(current.place)) return
      audio.current?.pause()
      fail()
    }, SOURCE_MS)
    return () => clearInterval(timer)
  }, [current, isWaiting])
  const folder = folderOf(current?.path ?? '')
  const {
    title = current?.name ?? w.player.looking,
    artist = '',
    album = folder
      .split('/')
      .slice(artist ? -1 : -2)
      .join(' / ')
  } = current?.tags ?? {}
  useMediaSession(audio, { title, artist, album, artwork: cover === undefined ? [] : [{ src: cover }] }, move)
  return (
    <section class="player" aria-label={w.player.title}>
      {cover === undefined ? <span class="cover" /> : <img class="cover" src={cover} alt="" />}
      <p role="status">
        <b title={current?.name}>
          <bdi>{title}</bdi>
        </b>
        {current && (
          <span>
            {w.player.position(index.value + 1, tracks.value.length, playlist.value === 'partial')}{' '}
            {skipped.value.length > 0 && (
              <span class="trouble" title={skipped.value.join('\n')}>
                {w.player.skips(skipped.value.length)}{' '}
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
          isOff={index.value === 0}
          onClick={() => move(-1)}
        />
        <Control
          name={isPaused ? 'play' : 'pause'}
          label={isPaused ? w.player.play : w.pause}
          onClick={() => (isPaused ? resume(audio.current) : audio.current?.pause())}
        />
        <Control name="next" label={w.browse.next} isOff={!hasNext.value} onClick={() => move(1)} />
        <Control name="stop" label={w.stop} onClick={stop} />
      </div>
      <div class="seek">
        <input
          type="range"
          aria-label={w.player.seek}
          aria-valuetext={clock(time)}
          max={length}
          step="any"
          value={time}
          onInput={({ currentTarget }) => seek(audio.current, currentTarget.valueAsNumber)}
        />
        <span>
          {isWaiting ? (
            <>
              <Wave /> {w.player.loading}
            </>
          ) : (
            `${clock(time)} / ${clock(length)}`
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
        onPlaying={() => (direction.current = 1)}
        onEnded={() => move(1)}
        onError={event => {
          read(event)
          fail()
        }}
      />
    </section>
  )
}

function Control({
  name,
  label,
  isOff,
  onClick
}: Parameters<typeof Icon>[0] & { label: string; isOff?: boolean; onClick(): void }) {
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
      <Icon name={name} />
    </button>
  )
}

function resume(element: HTMLAudioElement | null): void {
  if (element?.error) element.load()
  element?.play().catch(error => console.debug('playback did not start', error))
}

function seek(element: HTMLAudioElement | null, seconds: number): void {
  if (element !== null) element.currentTime = seconds
}

function clock(seconds: number): string {
  return soundLine({ duration: seconds }) || '0:00'
}

function useCover(current: Track | undefined): string | undefined {
  const [url, setUrl] = useState<string>()
  const [place, folder] = [current?.place, folderOf(current?.path ?? '')]
  useEffect(() => {
    const ended = new AbortController()
    const load = async (): Promise<void> => {
      const target = place && (await coverOf(place, folder, ended.signal))
      const found = target && (await ticket(target))
      if (found && !ended.signal.aborted) setUrl(found)
    }
    setUrl(undefined)
    load().catch(error => console.debug('the cover could not be loaded', error))
    return () => ended.abort()
  }, [place, folder])
  return url
}

/** Connects the system's media keys and lock screen. A video of the page pauses the music. */
function useMediaSession(
  audio: RefObject<HTMLAudioElement | null>,
  metadata: MediaMetadataInit,
  move: (by: 1 | -1) => void
): void {
  const session: MediaSession | undefined = navigator.mediaSession
  useEffect(() => {
    if (session) session.metadata = new MediaMetadata(metadata)
  }, [JSON.stringify(metadata)])
  useEffect(() => {
    const handlers: Array<[MediaSessionAction, MediaSessionActionHandler]> = [
      ['play', () => resume(audio.current)],
      ['pause', () => audio.current?.pause()],
      ['previoustrack', () => move(-1)],
      ['nexttrack', () => move(1)],
      ['seekto', ({ seekTime = 0 }) => seek(audio.current, seekTime)],
      ['stop', stop]
    ]
    for (const [action, handler] of handlers) session?.setActionHandler(action, handler)
    const ended = new AbortController()
    addEventListener('play', ({ target }) => target !== audio.current && audio.current?.pause(), {
      capture: true,
      signal: ended.signal
    })
    return () => {
      ended.abort()
      for (const [action] of handlers) session?.setActionHandler(action, null)
      if (session) session.metadata = null
    }
  }, [])
}
