/**
 * Decides which nodes get a label and where it goes. Pure; the caller supplies the function that measures
 * text.
 */
import { type Box, boxAround, LABEL_HEIGHT, positionLabels, type Segment } from './labels.ts'
import type { MapLayout, MapSize, NodeMarker } from './layout.ts'

export interface LabelText {
  /** The part of the label that is shown in bold. */
  name: string
  rest: string
}

export interface Label extends LabelText, Box {
  key: string
}

/** The maximum length of a name, in characters. */
const MAX_NAME_LENGTH = 16
/** The width reserved for a ring label above the centre, in px. */
const RING_LABEL_WIDTH = 136

export const shortName = (name: string): string => {
  const letters = [...name]
  return letters.length > MAX_NAME_LENGTH ? `${letters.slice(0, MAX_NAME_LENGTH - 1).join('')}…` : name
}

/** @param textOf - returns the label of a node marker, or undefined if it needs none */
export function labelsFor(
  { you, middle, rings, marks }: MapLayout,
  { width, height, isNarrow }: MapSize,
  textOf: (mark: NodeMarker) => LabelText | undefined,
  widthOf: (text: LabelText) => number
): Label[] {
  const texts = new Map<string, LabelText>()
  for (const mark of marks) {
    const text = textOf(mark)
    if (text !== undefined) texts.set(mark.peer, text)
  }
  const byWeight = marks.toSorted((a, b) => Number(b.hits > 0) - Number(a.hits > 0))
  const ringLabels = rings.map(({ ry }) => ({ x: middle.x, y: ringLabelY(middle.y, ry) }))
  const taken = [
    boxAround(you, 2 * you.radius + 8),
    ...marks.map(mark => boxAround(mark, 2 * mark.radius + 4)),
    ...ringLabels.map(at => boxAround(at, isNarrow ? RING_LABEL_WIDTH / 2 : RING_LABEL_WIDTH, LABEL_HEIGHT))
  ]
  const lines = marks.flatMap((mark): Segment[] =>
    mark.parent === undefined ? [] : [{ from: mark.parent, to: mark }]
  )
  const labels: Label[] = []
  const addLabels = (wanted: ReadonlyMap<string, LabelText>): void => {
    const requests = byWeight.flatMap(mark => {
      const text = wanted.get(mark.peer)
      return text === undefined
        ? []
        : [{ key: mark.peer, at: mark, radius: mark.radius, width: widthOf(text) }]
    })
    const within = { x: 0, y: 0, width, height }
    for (const [key, box] of positionLabels(requests, { taken: [...taken, ...labels], lines, within }))
      labels.push({ key, ...box, ...(wanted.get(key) as LabelText) })
  }
  addLabels(texts)
  // A label that did not fit may fit without the node's name.
  const placed = new Set(labels.map(({ key }) => key))
  addLabels(
    new Map(
      [...texts]
        .filter(([key, { name, rest }]) => !placed.has(key) && name !== '' && rest !== '')
        .map(([key, { rest }]) => [key, { name: '', rest }])
    )
  )
  return labels
}

/** Returns the y coordinate of the centre of a ring's label. */
export function ringLabelY(middle: number, ry: number): number {
  return middle - ry + 24
}
