/**
 * A timeline of the searches of the last five minutes. It is animated only while a flood is replayed.
 */

import { type Flood, floods } from '../../search/floods.ts'
import { GRAPH_SPAN_S, rateSamples } from '../../transfers/rates.ts'
import { isWideViewport } from '../../ui/wide.ts'
import { shortName } from './names.ts'
import {
  isPlaying,
  playOrPause,
  prefersReducedMotion,
  REPLAY_SPEEDS,
  replay,
  replayEnd,
  replayPosition,
  replaySpeed,
  seekReplay,
  shownFlood,
  stepReplay
} from './player.ts'
import { mapStrings } from './words.ts'

/** The space that a search's label needs on the timeline, in seconds. */
const LABEL_SPAN_S = { wide: 40, narrow: 95 }

export function Timeline({ flood }: { flood: Flood }) {
  const { map: w } = mapStrings.value
  const latest = floods.value.at(-1) ?? flood
  return (
    <section class="timeline" aria-label={w.moment}>
      {!prefersReducedMotion.matches && (
        <button type="button" class="main" onClick={playOrPause}>
          {isPlaying.value ? w.pause : w.play}
        </button>
      )}
      <TimeAxis flood={flood} />
      {!prefersReducedMotion.matches && (
        <select
          aria-label={w.speed}
          value={replaySpeed.value}
          onChange={({ currentTarget }) => (replaySpeed.value = Number(currentTarget.value))}
        >
          {REPLAY_SPEEDS.map(each => (
            <option key={each} value={each}>
              {w.speeds[each]}
            </option>
          ))}
        </select>
      )}
      <button
        type="button"
        onClick={() => {
          shownFlood.value = latest
          seekReplay(latest, replayEnd.value)
        }}
      >
        {w.backToNow}
      </button>
    </section>
  )
}

/**
 * The time axis. One hop of a replay counts as one second, so the same slider selects both the search and the
 * hop.
 */
function TimeAxis({ flood }: { flood: Flood }) {
  const { map: w } = mapStrings.value
  const latest = floods.value.at(-1) ?? flood
  const last = Math.max(Date.now(), latest.at + replayEnd.value * 1_000)
  const first = last - GRAPH_SPAN_S * 1_000
  const secondOf = (at: number): number => Math.max(0, (at - first) / 1_000)

  const seen = floods.value.filter(({ at }) => at >= first)
  const named = labelledFloods(seen, flood)

  const highest = Math.max(1, ...rateSamples.value.map(({ down, up }) => down + up))
  const bars = rateSamples.value
    .filter(({ at }) => at >= first)
    .map(({ at, down, up }) => `M${secondOf(at).toFixed(1)} 24v${(-20 * ((down + up) / highest)).toFixed(1)}`)

  const move = (second: number): void => {
    const at = first + second * 1_000
    const under = seen.findLast(each => each.at <= at) ?? seen[0] ?? flood
    seekReplay(under, (at - under.at) / 1_000)
  }

  return (
    <div class="minutes-of">
      {seen.map(each => (
        <button
          key={each.at}
          type="button"
          class={secondOf(each.at) > GRAPH_SPAN_S / 2 ? 'link late' : 'link'}
          aria-current={each === flood}
          style={{ insetInlineStart: `${(100 * secondOf(each.at)) / GRAPH_SPAN_S}%` }}
          aria-label={each.text}
          onClick={() => replay(each)}
        >
          {named.includes(each) && <bdi>{shortName(each.text)}</bdi>}
        </button>
      ))}
      <svg viewBox={`0 0 ${GRAPH_SPAN_S} 24`} preserveAspectRatio="none" aria-hidden="true">
        <path d={bars.join('')} />
      </svg>
      <input
        type="range"
        min="0"
        max={GRAPH_SPAN_S}
        step="any"
        aria-label={w.moment}
        aria-valuetext={momentName(flood)}
        value={secondOf(flood.at + replayPosition.value * 1_000)}
        onInput={({ currentTarget }) => move(Number(currentTarget.value))}
        onKeyDown={event => {
          const by = { ArrowRight: 1, ArrowUp: 1, ArrowLeft: -1, ArrowDown: -1 }[event.key]
          if (by === undefined) return

          event.preventDefault()
          stepReplay(by as 1 | -1)
        }}
      />
      <p>
        <span>{w.minutesAgo}</span>
        <b>{momentName(flood)}</b>
        <span>{w.now}</span>
      </p>
    </div>
  )
}

/**
 * Returns the searches that get a label. Where searches are close together, only one is labelled, preferably
 * the one shown on the map.
 */
function labelledFloods(seen: readonly Flood[], flood: Flood): Flood[] {
  const minGapMs = (isWideViewport.value ? LABEL_SPAN_S.wide : LABEL_SPAN_S.narrow) * 1_000
  const named = seen.includes(flood) ? [flood] : []
  for (const each of seen.toReversed())
    if (named.every(({ at }) => Math.abs(at - each.at) > minGapMs)) named.push(each)
  return named
}

function momentName({ at, visits }: Flood): string {
  const { map: w, f } = mapStrings.value
  const time = f.time(at)
  if (replayPosition.value >= replayEnd.value) return w.over(time)
  const deepest = Math.max(...visits.map(({ hops }) => hops))
  return replayPosition.value < deepest ? w.hop(time, Math.floor(replayPosition.value) + 1) : w.answers(time)
}
