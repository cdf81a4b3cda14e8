/**
 * Keeps the cells of a table in their columns. Only a preview needs this, because a search ignores spacing.
 */
import { CELL_BREAK, CELL_END } from '../../../../base/table-text.ts'
import { MAX_PREVIEW_LENGTH } from '../extraction.ts'
import type { TextBuilder } from './text-builder.ts'

/** Well above the limit of a preview, which must notice that text is missing even after it removes marks. */
const MAX_LENGTH = 1.5 * MAX_PREVIEW_LENGTH
/** In twips. Word processors round the edges of each row separately. */
const EDGE_TOLERANCE = 30
const DEFAULT_CELL_WIDTH = 1_000

/** Stores only cells with text, and only until the preview is full. Empty rows and columns are left out. */
export class Table {
  readonly #output: TextBuilder
  readonly #tolerance: number
  readonly #rows: Array<Map<number, string>> = []
  #row = new Map<number, string>()
  #rowLength = 0
  #length = 0

  /** @param tolerance - the greatest distance between positions in one column */
  constructor(output: TextBuilder, tolerance = 0) {
    this.#output = output
    this.#tolerance = tolerance
  }

  addCell(position: number, content: string, count = 1): void {
    if (this.#isFull()) return

    // A nested table becomes lines with tabs.
    const lines = content.replaceAll(CELL_END, '\t').trim()
    const text = lines.replace(/\r\n?|\n/g, CELL_BREAK)

    for (let i = 0; text !== '' && i < count && !this.#isFull(); i++) {
      this.#row.set(position + i, text)
      this.#rowLength += text.length + 1
      this.#length += text.length + 1
    }
  }

  endRow(count = 1): void {
    if (this.#row.size === 0) return

    this.#rows.push(this.#row)
    for (let i = 1; i < count && !this.#isFull(); i++) {
      this.#rows.push(this.#row)
      this.#length += this.#rowLength
    }
    this.#row = new Map()
    this.#rowLength = 0
  }

  /** Moves the rows to the output. */
  end(): void {
    this.endRow()
    const rows = this.#rows.splice(0)
    this.#length = 0

    const positions = [...new Set(rows.flatMap(row => [...row.keys()]))].sort((a, b) => a - b)
    const columns = new Map<number, number>()
    let width = 0
    for (const [i, position] of positions.entries()) {
      if (position - (positions[i - 1] ?? -Infinity) > this.#tolerance) width++
      columns.set(position, width - 1)
    }

    for (const row of rows) {
      if (this.#isFull()) return

      const cells: string[] = new Array(width).fill('')
      for (const [position, text] of row) {
        const column = columns.get(position) ?? 0
        cells[column] += cells[column] === '' ? text : CELL_BREAK + text
      }

      // A single cell is only a frame around paragraphs.
      const isFrame = rows.length === 1 && width === 1
      this.#output.endBlock()
      this.#output.addParagraph(
        isFrame ? cells[0]?.replaceAll(CELL_BREAK, '\n') : cells.join(CELL_END) + CELL_END
      )
    }
  }

  #isFull(): boolean {
    return this.#output.length + this.#length > MAX_LENGTH
  }
}

/** Finds the tables of doc and RTF, which mark only the ends of paragraphs, cells and rows. */
export class MarkedTables {
  readonly #output: TextBuilder
  readonly #table: Table
  readonly #cells: string[] = []
  /** The length of the output before the current cell or paragraph. */
  #start = 0

  constructor(output: TextBuilder) {
    this.#output = output
    this.#table = new Table(output, EDGE_TOLERANCE)
  }

  endCell(): void {
    this.#cells.push(this.#output.cut(this.#start))
  }

  /** @param edges - the left edge of each cell, in twips. A merged cell is just a wider one */
  endRow(edges: readonly number[] = []): void {
    for (const [i, text] of this.#cells.splice(0).entries())
      this.#table.addCell(edges[i] ?? (edges.at(-1) ?? 0) + i * DEFAULT_CELL_WIDTH, text)
    this.#table.endRow()
  }

  /** Ends a paragraph outside a table, and so any table before it. */
  endParagraph(): void {
    const text = this.#output.cut(this.#start)
    this.endRow()
    this.#table.end()

    this.#output.add(text)
    this.#start = this.#output.length
  }
}
