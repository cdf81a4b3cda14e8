/**
 * Which computers have their name beside them, and where it stands. Pure but for the width of letters, which is given.
 */
import { type Box, boxAround, LABEL_HEIGHT, placeLabels, type Segment } from './labels.ts'
import type { MapLayout, MapSize, Mark } from './layout.ts'

export interface Text {
  /** Bold. */
  name: string
  rest: string
}

export interface Label extends Text, Box {
  key: string
}

/** Of a name, in letters. */
const LONGEST = 16
/** Around the names of the seas, which stand above the middle, px. */
const SEA_NAME_WIDTH = 136

export const shortName = (name: string): string => {
  const letters = [...name]
  return letters.length > LONGEST ? `${letters.slice(0, LONGEST - 1).join('')}…` : name
}

/** @param textOf - undefined: it needs none */
export function labelsFor(
  { you, middle, seas, marks }: MapLayout,
  { width, height, isNarrow }: MapSize,
  textOf: (mark: Mark) => Text | undefined,
  widthOf: (text: Text) => number
): Label[] {
  const texts = new Map<string, Text>()
  for (const mark of marks) {
    const text = textOf(mark)
    if (text !== undefined) texts.set(mark.peer, text)
  }
  const byWeight = marks.toSorted((a, b) => Number(b.hits > 0) - Number(a.hits > 0))
  const seaNames = seas.map(({ ry }) => ({ x: middle.x, y: ringLabelY(middle.y, ry) }))
  const taken = [
    boxAround(you, 2 * you.radius + 8),
    ...marks.map(mark => boxAround(mark, 2 * mark.radius + 4)),
    ...seaNames.map(at => boxAround(at, isNarrow ? SEA_NAME_WIDTH / 2 : SEA_NAME_WIDTH, LABEL_HEIGHT))
  ]
  const lines = marks.flatMap((mark): Segment[] =>
    mark.parent === undefined ? [] : [{ from: mark.parent, to: mark }]
  )
  const labels: Label[] = []
  const place = (wanted: ReadonlyMap<string, Text>): void => {
    const wishes = byWeight.flatMap(mark => {
      const text = wanted.get(mark.peer)
      return text === undefined
        ? []
        : [{ key: mark.peer, at: mark, radius: mark.radius, width: widthOf(text) }]
    })
    const within = { x: 0, y: 0, width, height }
    for (const [key, box] of placeLabels(wishes, { taken: [...taken, ...labels], lines, within }))
      labels.push({ key, ...box, ...(wanted.get(key) as Text) })
  }
  place(texts)
  // What has no room with its name may have some without.
  const placed = new Set(labels.map(({ key }) => key))
  place(
    new Map(
      [...texts]
        .filter(([key, { name, rest }]) => !placed.has(key) && name !== '' && rest !== '')
        .map(([key, { rest }]) => [key, { name: '', rest }])
    )
  )
  return labels
}

/** The middle of its line. */
export function ringLabelY(middle: number, ry: number): number {
  return middle - ry + 24
}
