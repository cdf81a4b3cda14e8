/**
 * How the text of a preview describes a table. Each row is a line, and all rows have equally many cells.
 */

/** Follows every cell, even an empty one. A tab would be ambiguous, because paragraphs contain tabs too. */
export const CELL_END = '\x1f'
/** A line end inside a cell. */
export const CELL_BREAK = '\u2028'
