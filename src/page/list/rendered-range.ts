/**
 * Computes which items of a long list or grid are rendered. Pure.
 */

/** The maximum number of rendered items, regardless of screen size. */
export const MAX_RENDERED_ITEMS = 200

export interface Viewport {
  total: number
  columns: number
  /** The height of a row, in px. */
  rowHeight: number
  /** The distance by which the top of the list is above the top of the window, in px. */
  scrolled: number
  /** The height of the window, in px. */
  height: number
  /** The number of rows rendered beyond each edge of the window, so that Tab always finds a next item. */
  spare: number
}

/** Returns the range of items to render. `from` is the first item of a row; `to` is exclusive. */
export function renderedRange({
  total,
  columns,
  rowHeight,
  scrolled,
  height,
  spare
}: Viewport): [from: number, to: number] {
  const lastRow = Math.max(0, Math.ceil(total / columns) - 1)
  const first = Math.max(0, Math.min(lastRow, Math.floor(scrolled / rowHeight)) - spare)
  const end = Math.max(first + 1, Math.ceil((scrolled + height) / rowHeight) + spare)
  const from = first * columns
  return [from, Math.min(total, end * columns, from + MAX_RENDERED_ITEMS)]
}
