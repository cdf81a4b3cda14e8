/**
 * Walks HTML and XML without building a tree, which would not fit into the worker's memory for a large file.
 */
import { Parser } from 'htmlparser2'
import { Term } from './formula.ts'
import type { Look } from './notation.ts'
import { Table } from './table.ts'
import { TextBuilder } from './text-builder.ts'

const FORMULA = /^(?:oMath|math)$/
/** The elements of MathML whose text is shown. */
const MATH_TOKEN = /^m(?:[inos]|text)$/
const TABLE = /^(?:tbl|table)$/
const ROW = /^(?:tr|table-row)$/
const CELL = /^(?:t[cdh]|(?:covered-)?table-cell)$/
/** The rows of the largest sheet. */
const MAX_COUNT = 2 ** 20

/** The flags and the look are copied from the parent when an element starts. */
export interface Element extends Look {
  /** The name without its namespace prefix. */
  name: string
  attributes: Record<string, string>
  parent: Element | undefined
  isText: boolean
  isHidden: boolean
  /** The length of the output of `markupText` before the element. */
  start: number
}

interface Visitor {
  isHtml?: boolean
  /** Whether HTML may contain CDATA sections. */
  isXhtml?: boolean
  onOpen?(element: Element): void
  onClose?(element: Element): void
  onText?(text: string, element: Element): void
}

export interface Dialect extends Pick<Visitor, 'isHtml' | 'isXhtml' | 'onText'> {
  /** Whether cells keep their columns. */
  isPreview?: boolean
  /** Returns what separates an element from its neighbours, or undefined if it may be inside a word. */
  separatorOf(name: string): '\n' | '\t' | undefined
  /** Sets the flags of an element or of its ancestors, and adds any text that the element stands for. */
  onOpen(element: Element, output: TextBuilder): void
  onClose?(element: Element, output: TextBuilder): void
}

export function walk(markup: string, { isHtml = false, isXhtml, onOpen, onClose, onText }: Visitor): void {
  const flags = { isText: isHtml, isHidden: false }
  let current: Element = { name: '', attributes: {}, parent: undefined, start: 0, ...flags }

  const onopentag = (tag: string, attributes: Record<string, string>): void => {
    const { isText, isHidden, shift, isStruck, font } = current
    const name = tag.slice(tag.indexOf(':') + 1)
    current = { name, attributes, parent: current, start: 0, isText, isHidden, shift, isStruck, font }
    onOpen?.(current)
  }
  const onclosetag = (): void => {
    onClose?.(current)
    current = current.parent ?? current
  }

  new Parser(
    { onopentag, onclosetag, ontext: text => onText?.(text, current) },
    { xmlMode: !isHtml, recognizeSelfClosing: true, recognizeCDATA: isXhtml }
  ).end(markup)
}

/** Returns the visible text that the dialect has not taken from the output. */
export function markupText(markup: string, dialect: Dialect): string {
  const output = new TextBuilder()
  const tables = dialect.isPreview ? new MarkupTables(output) : undefined
  /** The innermost open element of a formula. */
  let term: Term | undefined

  walk(markup, {
    isHtml: dialect.isHtml,
    isXhtml: dialect.isXhtml,
    onOpen(element) {
      const { name, attributes } = element
      if (term !== undefined || FORMULA.test(name))
        term = new Term(name, term, { ...attributes, val: prefixed(element, 'val') })

      element.start = output.length
      dialect.onOpen(element, term?.output ?? output)
      if (term !== undefined) {
        element.isText = name === 't' || MATH_TOKEN.test(name)
        element.isHidden ||= name === 'mphantom' || name.startsWith('annotation')
        return
      }

      tables?.onOpen(element)
      if (!element.isHidden && dialect.separatorOf(name)) output.startBlock()
    },
    onClose(element) {
      dialect.onClose?.(element, term?.output ?? output)
      if (term !== undefined) {
        if (!element.isHidden || element.name === 'mphantom') term.end(output)
        term = term.parent
        return
      }

      tables?.onClose(element)
      const separator = dialect.separatorOf(element.name)
      if (separator && output.length > element.start) output.endBlock(separator)
    },
    onText(text, element) {
      dialect.onText?.(text, element)
      if (element.isText && !element.isHidden) (term?.output ?? output).add(text, element)
    }
  })
  return output.take()
}

interface OpenTable {
  table: Table
  row: number
  column: number
  /** The columns of the current cell. PowerPoint and OpenDocument list the covered cells instead. */
  span: number
  /** The HTML cells that reach into later rows, by their first column. */
  tallCells: Map<number, { endRow: number; span: number }>
}

/** Finds the tables of Office Open XML, OpenDocument and HTML, and takes their cells from the output. */
class MarkupTables {
  readonly #output: TextBuilder
  readonly #open: OpenTable[] = []

  constructor(output: TextBuilder) {
    this.#output = output
  }

  onOpen(element: Element): void {
    const { name, attributes, parent } = element
    if (TABLE.test(name))
      this.#open.push({ table: new Table(this.#output), row: 0, column: 0, span: 1, tallCells: new Map() })

    const open = this.#open.at(-1)
    if (open === undefined) return

    if (CELL.test(name)) open.span = countOf(attributes.colspan)
    else if (name === 'gridSpan' && parent?.parent?.name === 'tc')
      open.span = countOf(prefixed(element, 'val'))
    else if (name === 'gridBefore' && parent?.parent?.name === 'tr')
      open.column = countOf(prefixed(element, 'val'), 0)
  }

  onClose(element: Element): void {
    const open = this.#open.at(-1)
    if (open === undefined) return

    if (CELL.test(element.name)) this.#endCell(element, open)
    else if (TABLE.test(element.name)) this.#open.pop()?.table.end()
    else if (ROW.test(element.name)) {
      open.table.endRow(countOf(prefixed(element, 'number-rows-repeated')))
      open.row++
      open.column = 0
    }
  }

  #endCell(cell: Element, open: OpenTable): void {
    const { table, row, span, tallCells } = open
    for (let tall = tallCells.get(open.column); tall && tall.endRow > row; tall = tallCells.get(open.column))
      open.column += tall.span

    const count = countOf(prefixed(cell, 'number-columns-repeated'))
    table.addCell(open.column, this.#output.cut(cell.start), count)

    const { rowspan } = cell.attributes
    if (rowspan !== undefined) tallCells.set(open.column, { endRow: row + countOf(rowspan), span })
    open.column += span * count
  }
}

function countOf(value: string | undefined, least = 1): number {
  return Math.max(least, Math.min(Math.trunc(Number(value)) || 0, MAX_COUNT))
}

/** Returns the XML elements with this name, in any namespace. */
export function elementsNamed(xml: string, name: string): Element[] {
  const found: Element[] = []
  walk(xml, { onOpen: element => void (element.name === name && found.push(element)) })
  return found
}

/** Returns the value of an attribute that has any namespace prefix. */
export function prefixed({ attributes }: Element, name: string): string | undefined {
  for (const key in attributes)
    if (key.endsWith(name) && key[key.length - name.length - 1] === ':') return attributes[key]
  return undefined
}

/** Returns the nearest ancestor that has one of the names. */
export function ancestor({ parent }: Element, ...names: string[]): Element | undefined {
  while (parent !== undefined && !names.includes(parent.name)) parent = parent.parent
  return parent
}
