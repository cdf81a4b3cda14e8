/**
 * The playback state, which is shared by all views.
 */
import { batch, computed, signal } from '@preact/signals'
import { explainError, prefixErrorText } from '../ui/attempt.ts'
import { showWarningToast } from '../ui/toast.tsx'
import { uiStrings } from '../words/ui-strings.ts'
import { siblingsOf, type Track, tracksOf } from './tracks.ts'

/** The number of tracks that are listed ahead of the current one. */
const LOOKAHEAD_TRACKS = 100

export const tracks = signal<readonly Track[]>([])
/** The index of the current track. Equals the number of tracks while the next one is being looked up. */
export const trackIndex = signal(0)
/** The state of the playlist. `partial` means that more tracks may follow. */
export const playlistState = signal<'none' | 'partial' | 'whole'>('none')
export const currentTrack = computed(() => tracks.value[trackIndex.value])
export const hasNext = computed(
  () => trackIndex.value < tracks.value.length - (playlistState.value === 'partial' ? 0 : 1)
)
/** The names of the tracks and folders that could not be played. */
export const skippedNames = signal<readonly string[]>([])

let running: AbortController | undefined
let onMoved: (() => void) | undefined

/** Starts playing the items. If only one track is given, playback continues with the rest of its folder. */
export function play(items: readonly Track[]): void {
  stop()
  running = new AbortController()
  playlistState.value = 'partial'
  const [first] = items
  void (items.length === 1 && first?.isFolder === false
    ? addFolderOf(first, running.signal)
    : addAll(items, running.signal))
}

export function stop(): void {
  running?.abort()
  onMoved?.()
  batch(() => {
    playlistState.value = 'none'
    tracks.value = []
    trackIndex.value = 0
    skippedNames.value = []
  })
}

export function changeTrack(by: 1 | -1): void {
  if (by === 1 ? !hasNext.value : trackIndex.value === 0) return
  trackIndex.value += by
  onMoved?.()
}

/** Reports a track or folder that is skipped. */
export function reportSkippedTrack(name: string, error?: unknown): void {
  skippedNames.value = [...new Set([...skippedNames.value, name])]
  const text = uiStrings.value.player.skipped(name)
  showWarningToast(error === undefined ? text : prefixErrorText(text, explainError(error)))
}

async function addAll(items: readonly Track[], signal: AbortSignal): Promise<void> {
  for await (const next of tracksOf(items, signal, reportSkippedTrack)) {
    while (!signal.aborted && tracks.value.length > trackIndex.value + LOOKAHEAD_TRACKS)
      await new Promise<void>(resume => {
        onMoved = resume
      })
    if (signal.aborted) return
    tracks.value = [...tracks.value, { ...next }]
  }
  if (signal.aborted) return
  if (tracks.value.length + skippedNames.value.length === 0) showWarningToast(uiStrings.value.player.noTracks)
  finish()
}

async function addFolderOf(given: Track, signal: AbortSignal): Promise<void> {
  // A new object restarts a track that is already playing.
  const first = { ...given }
  tracks.value = [first]
  const all = await siblingsOf(first, signal).catch(error =>
    console.debug('the folder of the track could not be listed', error)
  )
  if (signal.aborted) return
  const at = all?.findIndex(({ path }) => path === first.path) ?? -1
  if (all && at >= 0)
    batch(() => {
      tracks.value = all.with(at, first)
      trackIndex.value += at
    })
  finish()
}

function finish(): void {
  if (currentTrack.value === undefined) stop()
  else playlistState.value = 'whole'
}
