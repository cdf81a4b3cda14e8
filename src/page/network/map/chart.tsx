/**
 * The base layer of every network map: one ring per hop count, this node in the centre, and labels that mask
 * the lines behind them.
 */
import type { ComponentChildren } from 'preact'
import { useEffect, useId, useRef, useState } from 'preact/hooks'
import { avatarPath } from '../../ui/shapes.ts'
import { isWideViewport } from '../../ui/wide.ts'
import { boxAround, LABEL_HEIGHT } from './labels.ts'
import type { MapLayout, MapSize, Point } from './layout.ts'
import { type Label, type LabelText, ringLabelY } from './names.ts'
import { ringPath } from './paths.ts'
import { mapStrings } from './words.ts'

const SEED = 2.4
const canvasContext = document.createElement('canvas').getContext('2d') as CanvasRenderingContext2D

/** Returns the rendered width of a label plus a little padding, in px. */
export function labelWidth({ name, rest }: LabelText): number {
  const family = getComputedStyle(document.documentElement).fontFamily
  canvasContext.font = `650 14px ${family}`
  const first = canvasContext.measureText(name).width
  canvasContext.font = `400 14px ${family}`
  return (
    Math.ceil(first + canvasContext.measureText(name === '' || rest === '' ? rest : ` ${rest}`).width) + 4
  )
}

/** Tracks the size of the element that `box` is attached to. */
export function useSize() {
  const box = useRef<HTMLElement>(null)
  const [{ width, height }, setSize] = useState({ width: 0, height: 0 })
  useEffect(() => {
    const observer = new ResizeObserver(([entry]) => {
      const rect = entry?.contentRect
      setSize({ width: Math.floor(rect?.width ?? 0), height: Math.floor(rect?.height ?? 0) })
    })
    if (box.current !== null) observer.observe(box.current)
    return () => observer.disconnect()
  }, [])
  return { box, size: { width, height, isNarrow: !isWideViewport.value } satisfies MapSize }
}

export function HopRingChart({
  title,
  size: { width, height },
  layout: { middle, rings, you },
  labels,
  ringLabels = [],
  lastReachedRing,
  own = '',
  holes,
  lines,
  children
}: {
  title: string
  size: MapSize
  layout: MapLayout
  labels: readonly Label[]
  /** The labels of the hop rings, innermost first. */
  ringLabels?: readonly LabelText[]
  /** The outermost ring that the query was allowed to reach, counted from 1. */
  lastReachedRing?: number
  /** This node's value, shown on its avatar. */
  own?: string
  /**
   * The positions of texts that the map draws in place of node dots. Like labels, they mask the lines behind
   * them.
   */
  holes: readonly (Point & { width: number })[]
  lines: ComponentChildren
  children: ComponentChildren
}) {
  const mask = useId()
  const ringTexts = ringLabels.map((text, i) => ({
    ...text,
    x: middle.x,
    y: ringLabelY(middle.y, rings[i]?.ry ?? 0),
    width: labelWidth(text)
  }))
  const paths = rings.map(ring => ringPath(middle, ring, SEED))

  return (
    <svg width={width} height={height} role="img" aria-label={title}>
      <mask id={mask} maskUnits="userSpaceOnUse" x="0" y="0" width={width} height={height}>
        <rect width={width} height={height} fill="#fff" />
        {[
          ...labels,
          ...[...ringTexts, ...holes].map(hole => boxAround(hole, hole.width + 4, LABEL_HEIGHT))
        ].map(({ x, y, ...box }) => (
          <rect key={`${x} ${y}`} x={x} y={y} width={box.width} height={box.height} fill="#000" />
        ))}
      </mask>
      {paths.toReversed().map((path, i) => (
        <path key={paths.length - i} d={path} class={`water-${paths.length - i}`} />
      ))}
      <g mask={`url(#${mask})`}>
        {lastReachedRing !== undefined && <path d={paths[lastReachedRing - 1]} class="coast-line" />}
        {lines}
      </g>
      {ringTexts.map(({ name, rest, x, y }) => (
        <text key={name} x={x} y={y} class="sea-name">
          <tspan class="who">{name}</tspan>
          {rest}
        </text>
      ))}
      {children}
      <g transform={`translate(${middle.x} ${middle.y})`}>
        <path d={avatarPath(you.peer, you.radius)} class="land" />
        <text class="you" y={own === '' ? 0 : -8}>
          {mapStrings.value.map.you}
        </text>
        {own !== '' && (
          <text class="value" y="9">
            {own}
          </text>
        )}
      </g>
      {labels.map(({ key, x, y, height, name, rest }) => (
        <text key={key} x={x + 2} y={y + height / 2} class="label" data-peer={key}>
          <tspan class="who">{name}</tspan>
          {rest !== '' && <tspan dx={name === '' ? 0 : 4}>{rest}</tspan>}
        </text>
      ))}
    </svg>
  )
}
