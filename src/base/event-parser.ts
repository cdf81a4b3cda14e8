/**
 * Incremental parser for server-sent events as the node writes them (HTML Living Standard, section 9.2).
 * Pure.
 */
export interface ParsedEvent {
  id?: number
  data: string
}

export class EventParser {
  #rest = ''

  /** Appends a chunk and returns the events that it completes. Comments are skipped. */
  add(text: string): ParsedEvent[] {
    const parts = (this.#rest + text).split('\n\n')
    this.#rest = parts.pop() as string
    return parts.flatMap(part => {
      const lines = part.split('\n')
      const linesOf = (name: string) =>
        lines.filter(line => line.startsWith(`${name}: `)).map(line => line.slice(name.length + 2))
      const data = linesOf('data')
      if (data.length === 0) return []
      const [id] = linesOf('id')
      return [{ ...(id === undefined ? {} : { id: Number(id) }), data: data.join('\n') }]
    })
  }
}
