/**
 * Shows each node's value on the map, or a question mark if the node did not respond.
 */
import { useMemo } from 'preact/hooks'
import type { AggregateAnswer } from '../../../node/api/api.ts'
import { peerDisplayName, peers, status } from '../../api/live.ts'
import { floods } from '../../search/floods.ts'
import { HopRingChart, labelWidth, useSize } from './chart.tsx'
import { nicknames } from './flood-chart.tsx'
import { inferRoutes } from './infer-routes.ts'
import { withoutOverlaps } from './labels.ts'
import { mapLayout, type NodeMarker } from './layout.ts'
import { type LabelText, labelsFor, shortName } from './names.ts'
import { linesPath } from './paths.ts'
import { mapStrings } from './words.ts'

/** The maximum length of a displayed value, in characters. */
const MAX_VALUE_LENGTH = 9

export function ValueChart({ answer }: { answer: AggregateAnswer | undefined }) {
  const w = mapStrings.value
  const { box, size } = useSize()
  const { width, height, isNarrow } = size

  const me = status.value?.peerId ?? ''
  const neighbours = peers.value.filter(({ neighbour }) => neighbour).map(({ peerId }) => peerId)
  const flood = floods.value.at(-1)
  const values = new Map(answer?.contributions?.map(({ peerId, value }) => [peerId, value ?? '–']))
  const layout = useMemo(
    () => mapLayout(me, inferRoutes(me, neighbours, flood?.visits ?? [], answer), size),
    [me, neighbours.join(), flood, answer, width, height, isNarrow]
  )

  const names = nicknames(flood)
  const valueAt = (peer: string): string => {
    const value = values.get(peer) ?? (answer === undefined ? '' : '?')
    return value.length > MAX_VALUE_LENGTH ? `${value.slice(0, MAX_VALUE_LENGTH - 1)}…` : value
  }
  const textOf = ({ peer, hops }: NodeMarker): LabelText | undefined => {
    const name = isNarrow ? '' : shortName(names.get(peer) ?? '')
    return hops === 1 ? { name, rest: valueAt(peer) } : undefined
  }
  const labels = labelsFor(layout, size, textOf, labelWidth)

  const lines = layout.marks.flatMap(mark =>
    mark.parent === undefined ? [] : [{ from: mark.parent, to: mark }]
  )
  const isSilent = (mark: NodeMarker): boolean => answer !== undefined && !values.has(mark.peer)

  const textAt = ({ peer, count }: NodeMarker): string =>
    count > 1 ? `+${w.f.number(count)}` : valueAt(peer)
  const texts = withoutOverlaps(
    layout.marks
      .filter(({ hops, count }) => hops > 1 || count > 1)
      .map(mark => ({ ...mark, width: labelWidth({ name: textAt(mark), rest: '' }) }))
  )
  const isText = new Set(texts.map(({ peer }) => peer))

  return (
    <figure class="chart" ref={box}>
      {width > 0 && (
        <HopRingChart
          title={answer === undefined ? w.map.restPicture(neighbours.length) : w.map.values(values.size)}
          size={size}
          layout={layout}
          labels={labels}
          own={valueAt(me)}
          holes={texts}
          lines={
            <>
              <path class="went" d={linesPath(lines.filter(({ to }) => !isSilent(to)))} />
              <path class="ahead" d={linesPath(lines.filter(({ to }) => isSilent(to)))} />
            </>
          }
        >
          {layout.marks.map(mark => {
            const { peer, x, y, radius } = mark
            const title = `${peerDisplayName({ peerId: peer, nickname: names.get(peer) })}: ${values.get(peer) ?? w.map.noValue}`

            if (!isText.has(peer))
              return (
                <circle key={peer} cx={x} cy={y} r={radius} class={isSilent(mark) ? 'waiting' : 'asked'}>
                  <title>{title}</title>
                </circle>
              )
            return (
              <text key={peer} x={x} y={y} class={isSilent(mark) ? 'value waiting' : 'value'}>
                {textAt(mark)}
                <title>{title}</title>
              </text>
            )
          })}
        </HopRingChart>
      )}
      {layout.marks.some(({ parent }) => parent === undefined) && <figcaption>{w.map.unknownWay}</figcaption>}
    </figure>
  )
}
