/**
 * Draws a flood on the map, or the neighbours if there is no flood. Static parts are redrawn once per hop,
 * animated parts on every frame.
 */

import { useEffect, useMemo } from 'preact/hooks'
import type { QueryDelivery } from '../../../base/flood-layout.ts'
import { isViewer } from '../../api/client.ts'
import { downloads, isTransferring, peerDisplayName, peers, status } from '../../api/live.ts'
import type { Flood } from '../../search/floods.ts'
import { navigate } from '../../ui/routes.ts'
import { HopRingChart, labelWidth, useSize } from './chart.tsx'
import { HOP_RING_COUNT } from './collapse.ts'
import { type MapLayout, mapLayout, type NodeMarker } from './layout.ts'
import { type Label, type LabelText, labelsFor, shortName } from './names.ts'
import { arrowPath, crossPath, diamondPath, linesPath } from './paths.ts'
import { completedHops, replayPosition } from './player.ts'
import { duplicateDeliveries, frameAt, interpolate, wasReached } from './replay.ts'
import { mapStrings } from './words.ts'

export function FloodChart({
  flood,
  deliveries
}: {
  flood: Flood | undefined
  deliveries: readonly QueryDelivery[]
}) {
  const w = mapStrings.value
  const { box, size } = useSize()

  useEffect(() => {
    // Mouse only: the map is a single image to a screen reader, and the tables offer the same links to
    // keyboard users.
    const browse = ({ target }: MouseEvent): void => {
      const at = (target as Element).closest('[data-peer]')?.getAttribute('data-peer')
      if (at && !isViewer.value) navigate('browse', { at })
    }
    box.current?.addEventListener('click', browse)
  }, [])

  const me = status.value?.peerId ?? ''
  const { width, height, isNarrow } = size
  const layout = useMemo(() => mapLayout(me, deliveries, size), [me, deliveries, width, height, isNarrow])

  const names = nicknames(flood)
  const textOf = ({ peer, hops, hits }: NodeMarker): LabelText | undefined => {
    if (isNarrow && flood !== undefined) return hits > 0 ? { name: w.f.number(hits), rest: '' } : undefined
    const name = shortName(names.get(peer) ?? '')
    if (hits > 0) return { name, rest: w.files(hits) }
    return hops === 1 && name !== '' ? { name, rest: '' } : undefined
  }
  const labels = useMemo(
    () => labelsFor(layout, size, textOf, labelWidth),
    [layout, flood, [...names.values()].join(), w]
  )

  const collapsed = useMemo(
    () =>
      layout.marks
        .filter(({ count }) => count > 1)
        .map(mark => ({ ...mark, width: labelWidth({ name: w.f.number(mark.count), rest: '' }) })),
    [layout, w]
  )

  // A node's hit count is hidden until the replayed query has reached it.
  const visibleLabel = (label: Label): Label[] => {
    const mark = layout.marks.find(({ peer }) => peer === label.key)
    if (mark === undefined || wasReached(mark, completedHops.value)) return [label]
    return mark.hops === 1 && !isNarrow ? [{ ...label, rest: '' }] : []
  }

  const reached = deliveries.filter(({ again }) => !again)
  const deepest = Math.max(1, ...reached.map(({ hops }) => hops))
  const found = reached.filter(({ hits }) => hits > 0).length
  const title =
    flood === undefined
      ? w.map.restPicture(deliveries.length)
      : w.map.picture(flood.text, reached.length, found)

  return (
    <figure class={isViewer.value ? 'chart' : 'chart browsable'} ref={box}>
      {width > 0 && (
        <HopRingChart
          title={title}
          size={size}
          layout={layout}
          labels={flood === undefined ? labels : labels.flatMap(visibleLabel)}
          ringLabels={flood === undefined ? [] : ringLabels(flood.ttl, deepest, isNarrow)}
          {...(flood !== undefined &&
            deepest >= flood.ttl && { lastReachedRing: Math.min(HOP_RING_COUNT, deepest) })}
          holes={collapsed}
          lines={
            <>
              <Routes layout={layout} deliveries={deliveries} isRest={flood === undefined} />
              <TransferLines layout={layout} />
            </>
          }
        >
          <Marks layout={layout} names={names} isRest={flood === undefined} />
          {flood !== undefined && <MovingMessages layout={layout} />}
        </HopRingChart>
      )}
    </figure>
  )
}

export function nicknames(flood: Flood | undefined): Map<string, string> {
  const own = peers.value.map(({ peerId, nickname }) => [peerId, nickname ?? ''] as const)
  return new Map([...(flood?.names ?? []), ...own])
}

/** Returns the ring labels, which show the TTL with which the query arrived at each ring. */
function ringLabels(ttl: number, deepest: number, isNarrow: boolean): LabelText[] {
  const rings = Math.min(HOP_RING_COUNT, deepest)
  return Array.from({ length: rings }, (_, i) => {
    const first = ttl - i
    const last = i === rings - 1 ? ttl - deepest + 1 : first
    const name = first === last ? `TTL ${first}` : `TTL ${first}–${last}`
    return { name, rest: last === 1 && !isNarrow ? `, ${mapStrings.value.map.endsHere}` : '' }
  })
}

function Routes({
  layout,
  deliveries,
  isRest
}: {
  layout: MapLayout
  deliveries: readonly QueryDelivery[]
  isRest: boolean
}) {
  const duplicates = useMemo(() => duplicateDeliveries(layout, deliveries), [layout, deliveries])
  const { travelled, ahead, back } = frameAt(layout, isRest ? Number.POSITIVE_INFINITY : replayPosition.value)
  const dropped = duplicates.filter(({ hops }) => hops <= completedHops.value)
  return (
    <>
      <path class="twice" d={linesPath(dropped)} />
      <path class="cross" d={dropped.map(({ from, to }) => crossPath(interpolate(from, to, 0.5))).join('')} />
      <path class="ahead" d={linesPath(ahead)} />
      <path class="went" d={linesPath(travelled)} />
      <path class="back" d={linesPath(back)} />
    </>
  )
}

function Marks({
  layout: { marks },
  names,
  isRest
}: {
  layout: MapLayout
  names: ReadonlyMap<string, string>
  isRest: boolean
}) {
  const w = mapStrings.value
  const now = isRest ? Number.POSITIVE_INFINITY : completedHops.value
  return (
    <>
      {marks.map(mark => {
        const { peer, x, y, radius, count, hits } = mark
        const isReached = wasReached(mark, now)
        if (count > 1)
          return (
            <text key={peer} x={x} y={y} class={isReached ? 'folded value' : 'folded value waiting'}>
              {w.f.number(count)}
            </text>
          )
        const title = `${peerDisplayName({ peerId: peer, nickname: names.get(peer) })}${hits > 0 ? `, ${w.files(hits)}` : ''}`
        return isReached && hits > 0 ? (
          <path key={peer} d={diamondPath(mark, radius + 4)} class="has" data-peer={peer}>
            <title>{title}</title>
          </path>
        ) : (
          <circle
            key={peer}
            cx={x}
            cy={y}
            r={radius}
            class={isReached ? 'asked' : 'waiting'}
            data-peer={peer}
          >
            <title>{title}</title>
          </circle>
        )
      })}
    </>
  )
}

function MovingMessages({ layout }: { layout: MapLayout }) {
  const { queries, responses } = frameAt(layout, replayPosition.value)
  return (
    <>
      <path class="asks" d={queries.map(each => arrowPath(each)).join('')} />
      <path class="answer" d={responses.map(at => diamondPath(at, 8)).join('')} />
    </>
  )
}

/**
 * Draws running downloads as straight lines from their sources, because file data does not follow the query's
 * route.
 */
function TransferLines({ layout: { you, marks } }: { layout: MapLayout }) {
  const activeSources = new Set(
    downloads.value
      .filter(isTransferring)
      .flatMap(({ sources }) => sources.filter(({ rate }) => rate > 0).map(({ peerId }) => peerId))
  )
  const lines = marks.filter(({ peer }) => activeSources.has(peer)).map(mark => ({ from: mark, to: you }))
  return lines.length === 0 ? null : <path class="pieces" d={linesPath(lines)} />
}
