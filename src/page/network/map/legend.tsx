/**
 * The panel beside the map: the query, how far it travelled, and what the symbols mean.
 */
import type { ComponentChildren } from 'preact'
import { isViewer } from '../../api/client.ts'
import { peers } from '../../api/live.ts'
import { type Flood, MAX_TTL } from '../../search/floods.ts'
import { queryText as lastSearch } from '../../search/search.ts'
import { ActivityIndicator } from '../../ui/parts.tsx'
import { arrowPath, crossPath, diamondPath } from './paths.ts'
import { completedHops } from './player.ts'
import { isQuerying, queryError, queryNetwork } from './query.ts'
import { mapStrings } from './words.ts'

/** The TTL of the first query sent from the map, which covers the map's three rings. */
const FIRST_TTL = 3

export function MapLegend({ flood }: { flood: Flood | undefined }) {
  const { map: w } = mapStrings.value
  const isAlone = flood === undefined && !peers.value.some(({ neighbour }) => neighbour)
  return (
    <section class="about">
      <h2>{flood !== undefined ? w.asked(flood.text) : isViewer.value ? w.viewerTitle : w.restTitle}</h2>
      <p>{flood !== undefined ? w.ttl(flood.ttl) : isAlone ? w.alone : w.rest}</p>
      {flood !== undefined && <Hops flood={flood} />}
      {flood !== undefined && <p>{w.messages(flood.messages)}</p>}
      {!isAlone && !isViewer.value && <QueryForm flood={flood} />}
      {!isAlone && !isViewer.value && <small>{w.onlyPublic}</small>}
      {flood !== undefined && <Legend flood={flood} />}
    </section>
  )
}

function QueryForm({ flood }: { flood: Flood | undefined }) {
  const { map: w } = mapStrings.value
  const submit = (event: SubmitEvent): void => {
    event.preventDefault()
    const words = String(new FormData(event.target as HTMLFormElement).get('words')).trim()
    if (words !== '') void queryNetwork(words, FIRST_TTL)
  }
  const canGoFurther =
    flood !== undefined && flood.ttl < MAX_TTL && flood.visits.some(({ hops }) => hops === flood.ttl)
  return (
    <>
      {canGoFurther && (
        <button
          type="button"
          disabled={isQuerying.value}
          onClick={() => void queryNetwork(flood.text, flood.ttl + 1)}
        >
          {w.askFurther}
        </button>
      )}
      <form class="one-line" onSubmit={submit}>
        <input
          name="words"
          required
          aria-label={w.words}
          placeholder={w.words}
          defaultValue={flood?.text ?? lastSearch.value}
        />
        <button type="submit" class={flood === undefined ? 'main' : ''} disabled={isQuerying.value}>
          {w.ask}
        </button>
      </form>
      <div role="status">
        {isQuerying.value && (
          <p>
            <ActivityIndicator /> {w.asking}
          </p>
        )}
        {queryError.value !== '' && <p class="trouble">{queryError.value}</p>}
      </div>
    </>
  )
}

function Hops({ flood: { visits, ttl, nodes } }: { flood: Flood }) {
  const { map: w, f } = mapStrings.value
  const first = visits.filter(({ again }) => !again)
  const deepest = Math.max(1, ...first.map(({ hops }) => hops))
  const unnamed = nodes - first.length
  return (
    <table class="hops">
      <thead>
        <tr>
          {w.columns.map(name => (
            <th key={name} scope="col">
              {name}
            </th>
          ))}
        </tr>
      </thead>
      <tbody>
        {Array.from({ length: deepest }, (_, i) => {
          const atHop = first.filter(({ hops }) => hops === i + 1)
          const isReached = completedHops.value > i
          const withHits = atHop.filter(({ hits }) => hits > 0).length
          return (
            <tr key={i}>
              <th scope="row">
                <i class={`swatch water-${Math.min(3, i + 1)}`} />
                {i + 1}
              </th>
              <td>{w.ofAll(isReached ? atHop.length : 0, atHop.length)}</td>
              <td>{isReached && withHits > 0 ? f.number(withHits) : w.none}</td>
            </tr>
          )
        })}
        {unnamed > 0 && (
          <tr>
            <th scope="row">
              <i class="swatch" />
              {w.unknown}
            </th>
            <td>{f.number(unnamed)}</td>
            <td />
          </tr>
        )}
        <tr>
          <th scope="row">
            <i class="swatch" />
            {w.further}
          </th>
          <td>{deepest >= ttl ? w.notAsked : w.nobodyFurther}</td>
          <td />
        </tr>
      </tbody>
    </table>
  )
}

function Legend({ flood: { visits } }: { flood: Flood }) {
  const { map: w } = mapStrings.value
  const duplicates = visits.filter(({ again }) => again).length
  return (
    <ul class="legend">
      <li class="folded">
        <b>24</b>
        {w.folded}
      </li>
      <LegendItem text={w.has}>
        <path class="has" d={diamondPath({ x: 15, y: 9 }, 8)} />
      </LegendItem>
      <LegendItem text={w.question}>
        <path class="asks" d={arrowPath({ at: { x: 21, y: 9 }, turn: 0 })} />
      </LegendItem>
      <LegendItem text={w.answer}>
        <path class="back" d="M0 9H30" />
        <path class="answer" d={diamondPath({ x: 15, y: 9 }, 8)} />
      </LegendItem>
      <LegendItem text={w.pieces}>
        <path class="pieces still" d="M2 9H28" />
      </LegendItem>
      {duplicates > 0 && (
        <LegendItem text={w.twice(duplicates)}>
          <path class="twice" d="M0 9H30" />
          <path class="cross" d={crossPath({ x: 15, y: 9 })} />
        </LegendItem>
      )}
    </ul>
  )
}

function LegendItem({ text, children }: { text: string; children: ComponentChildren }) {
  return (
    <li>
      <svg width="30" height="18" aria-hidden="true">
        {children}
      </svg>
      {text}
    </li>
  )
}
