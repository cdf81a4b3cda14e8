/**
 * A flood on the map, or the neighbours at rest. What stands still is drawn once a hop, what moves in each frame.
 */

import { useEffect, useMemo } from 'preact/hooks'
import type { QueryDelivery } from '../../../base/flood-plan.ts'
import { isViewer } from '../../api/client.ts'
import { downloads, isTransferring, peers, shownName, status } from '../../api/live.ts'
import type { Flood } from '../../search/floods.ts'
import { navigate } from '../../ui/routes.ts'
import { Chart, useSize, widthOf } from './chart.tsx'
import { HOP_RINGS } from './collapse.ts'
import { type MapLayout, type Mark, mapLayout } from './layout.ts'
import { type Label, labelsFor, shortName, type Text } from './names.ts'
import { arrowPath, crossPath, diamondPath, linesPath } from './paths.ts'
import { hop, moment } from './player.ts'
import { duplicateDeliveries, frameAt, interpolate, wasReached } from './replay.ts'
import { mapWords } from './words.ts'

export function FloodChart({
  flood,
  copies
}: {
  flood: Flood | undefined
  copies: readonly QueryDelivery[]
}) {
  const w = mapWords.value
  const { box, size } = useSize()
  useEffect(() => {
    // The map is one picture to a screen reader; the tables have the same links for the keyboard.
    const browse = ({ target }: MouseEvent): void => {
      const at = (target as Element).closest('[data-peer]')?.getAttribute('data-peer')
      if (at && !isViewer.value) navigate('browse', { at })
    }
    box.current?.addEventListener('click', browse)
  }, [])
  const me = status.value?.peerId ?? ''
  const { width, height, isNarrow } = size
  const layout = useMemo(() => mapLayout(me, copies, size), [me, copies, width, height, isNarrow])
  const names = nicknames(flood)
  const textOf = ({ peer, hops, hits }: Mark): Text | undefined => {
    if (isNarrow && flood !== undefined) return hits > 0 ? { name: w.f.number(hits), rest: '' } : undefined
    const name = shortName(names.get(peer) ?? '')
    if (hits > 0) return { name, rest: w.files(hits) }
    return hops === 1 && name !== '' ? { name, rest: '' } : undefined
  }
  const labels = useMemo(
    () => labelsFor(layout, size, textOf, widthOf),
    [layout, flood, [...names.values()].join(), w]
  )
  const folded = useMemo(
    () =>
      layout.marks
        .filter(({ count }) => count > 1)
        .map(mark => ({ ...mark, width: widthOf({ name: w.f.number(mark.count), rest: '' }) })),
    [layout, w]
  )
  // Who has not been asked has not said what it has.
  const told = (label: Label): Label[] => {
    const mark = layout.marks.find(({ peer }) => peer === label.key)
    if (mark === undefined || wasReached(mark, hop.value)) return [label]
    return mark.hops === 1 && !isNarrow ? [{ ...label, rest: '' }] : []
  }
  const asked = copies.filter(({ again }) => !again)
  const deepest = Math.max(1, ...asked.map(({ hops }) => hops))
  const found = asked.filter(({ hits }) => hits > 0).length
  const title =
    flood === undefined ? w.map.restPicture(copies.length) : w.map.picture(flood.text, asked.length, found)
  return (
    <figure class={isViewer.value ? 'chart' : 'chart browsable'} ref={box}>
      {width > 0 && (
        <Chart
          title={title}
          size={size}
          layout={layout}
          labels={flood === undefined ? labels : labels.flatMap(told)}
          seaNames={flood === undefined ? [] : seaNames(flood.ttl, deepest, isNarrow)}
          {...(flood !== undefined && deepest >= flood.ttl && { lastAsked: Math.min(HOP_RINGS, deepest) })}
          holes={folded}
          lines={
            <>
              <Ways layout={layout} copies={copies} isRest={flood === undefined} />
              <Pieces layout={layout} />
            </>
          }
        >
          <Marks layout={layout} names={names} isRest={flood === undefined} />
          {flood !== undefined && <Moving layout={layout} />}
        </Chart>
      )}
    </figure>
  )
}

export function nicknames(flood: Flood | undefined): Map<string, string> {
  const own = peers.value.map(({ peerId, nickname }) => [peerId, nickname ?? ''] as const)
  return new Map([...(flood?.names ?? []), ...own])
}

/** With which number the question came to each sea. */
function seaNames(ttl: number, deepest: number, isNarrow: boolean): Text[] {
  const seas = Math.min(HOP_RINGS, deepest)
  return Array.from({ length: seas }, (_, i) => {
    const first = ttl - i
    const last = i === seas - 1 ? ttl - deepest + 1 : first
    const name = first === last ? `TTL ${first}` : `TTL ${first}–${last}`
    return { name, rest: last === 1 && !isNarrow ? `, ${mapWords.value.map.endsHere}` : '' }
  })
}

function Ways({
  layout,
  copies,
  isRest
}: {
  layout: MapLayout
  copies: readonly QueryDelivery[]
  isRest: boolean
}) {
  const twice = useMemo(() => duplicateDeliveries(layout, copies), [layout, copies])
  const { went, ahead, back } = frameAt(layout, isRest ? Number.POSITIVE_INFINITY : moment.value)
  const dropped = twice.filter(({ hops }) => hops <= hop.value)
  return (
    <>
      <path class="twice" d={linesPath(dropped)} />
      <path class="cross" d={dropped.map(({ from, to }) => crossPath(interpolate(from, to, 0.5))).join('')} />
      <path class="ahead" d={linesPath(ahead)} />
      <path class="went" d={linesPath(went)} />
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
  const w = mapWords.value
  const now = isRest ? Number.POSITIVE_INFINITY : hop.value
  return (
    <>
      {marks.map(mark => {
        const { peer, x, y, radius, count, hits } = mark
        const isAsked = wasReached(mark, now)
        if (count > 1)
          return (
            <text key={peer} x={x} y={y} class={isAsked ? 'folded value' : 'folded value waiting'}>
              {w.f.number(count)}
            </text>
          )
        const title = `${shownName({ peerId: peer, nickname: names.get(peer) })}${hits > 0 ? `, ${w.files(hits)}` : ''}`
        return isAsked && hits > 0 ? (
          <path key={peer} d={diamondPath(mark, radius + 4)} class="has" data-peer={peer}>
            <title>{title}</title>
          </path>
        ) : (
          <circle key={peer} cx={x} cy={y} r={radius} class={isAsked ? 'asked' : 'waiting'} data-peer={peer}>
            <title>{title}</title>
          </circle>
        )
      })}
    </>
  )
}

function Moving({ layout }: { layout: MapLayout }) {
  const { questions, answers } = frameAt(layout, moment.value)
  return (
    <>
      <path class="asks" d={questions.map(each => arrowPath(each)).join('')} />
      <path class="answer" d={answers.map(at => diamondPath(at, 8)).join('')} />
    </>
  )
}

/** Pieces of files come straight from who has them, whatever way the question took. */
function Pieces({ layout: { you, marks } }: { layout: MapLayout }) {
  const giving = new Set(
    downloads.value
      .filter(isTransferring)
      .flatMap(({ sources }) => sources.filter(({ rate }) => rate > 0).map(({ peerId }) => peerId))
  )
  const lines = marks.filter(({ peer }) => giving.has(peer)).map(mark => ({ from: mark, to: you }))
  return lines.length === 0 ? null : <path class="pieces" d={linesPath(lines)} />
}
