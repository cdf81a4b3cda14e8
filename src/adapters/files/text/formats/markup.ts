/**
 * Walks HTML and XML without building a tree, which would not fit into the worker's memory for a large file.
 */
import { Parser } from 'htmlparser2'
import { TextBuilder } from './text-builder.ts'

/** The flags are copied from the parent when an element starts. */
export interface Element {
  /** The name without its namespace prefix. */
  name: string
  attributes: Record<string, string>
  parent: Element | undefined
  isText: boolean
  isHidden: boolean
  isRaised: boolean
  /** The length of the output of `markupText` before the element. */
  start: number
}

interface Visitor {
  isHtml?: boolean
  onOpen?(element: Element): void
  onClose?(element: Element): void
  onText?(text: string, element: Element): void
}

export interface Dialect {
  isHtml?: boolean
  /** Returns what separates an element from its neighbours, or undefined if it may be inside a word. */
  separatorOf(name: string): '\n' | '\t' | undefined
  /** Sets the flags of an element or of its ancestors, and adds any text that the element stands for. */
  onOpen(element: Element, output: TextBuilder): void
  onClose?(element: Element, output: TextBuilder): void
}

export function walk(markup: string, { isHtml = false, onOpen, onClose, onText }: Visitor): void {
  const flags = { isText: isHtml, isHidden: false, isRaised: false }
  let current: Element = { name: '', attributes: {}, parent: undefined, start: 0, ...flags }

  const onopentag = (tag: string, attributes: Record<string, string>): void => {
    const { isText, isHidden, isRaised } = current
    const name = tag.slice(tag.indexOf(':') + 1)
    current = { name, attributes, parent: current, start: 0, isText, isHidden, isRaised }
    onOpen?.(current)
  }
  const onclosetag = (): void => {
    onClose?.(current)
    current = current.parent ?? current
  }

  new Parser(
    { onopentag, onclosetag, ontext: text => onText?.(text, current) },
    { xmlMode: !isHtml, recognizeSelfClosing: true }
  ).end(markup)
}

/** Returns the visible text that the dialect has not taken from the output. */
export function markupText(markup: string, dialect: Dialect): string {
  const output = new TextBuilder()

  walk(markup, {
    isHtml: dialect.isHtml,
    onOpen(element) {
      element.start = output.length
      dialect.onOpen(element, output)
      if (!element.isHidden && dialect.separatorOf(element.name)) output.startBlock()
    },
    onClose(element) {
      dialect.onClose?.(element, output)
      const separator = dialect.separatorOf(element.name)
      if (separator && output.length > element.start) output.endBlock(separator)
    },
    onText(text, { isText, isHidden, isRaised }) {
      if (isText && !isHidden) output.add(text, isRaised)
    }
  })
  return output.take()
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
