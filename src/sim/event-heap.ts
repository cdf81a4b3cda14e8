/**
 * A min-heap of tasks, ordered by time and then by insertion order.
 */
interface Event<Task> {
  at: number
  order: number
  task: Task
}

export class EventHeap<Task> {
  readonly #events: Event<Task>[] = []
  #order = 0

  push(at: number, task: Task): void {
    const event = { at, order: this.#order++, task }
    let hole = this.#events.length
    while (hole > 0) {
      const parent = (hole - 1) >> 1
      if (!isBefore(event, this.#events[parent])) break
      this.#events[hole] = this.#events[parent] as Event<Task>
      hole = parent
    }
    this.#events[hole] = event
  }

  /** Removes and returns the earliest event, or undefined if the heap is empty. */
  pop(): Event<Task> | undefined {
    const events = this.#events
    const [next] = events
    const last = events.pop()
    if (last === undefined || events.length === 0) return next
    // Sift the last event down from the root.
    let hole = 0
    for (let child = 1; child < events.length; child = 2 * hole + 1) {
      if (isBefore(events[child + 1], events[child])) child++
      if (!isBefore(events[child], last)) break
      events[hole] = events[child] as Event<Task>
      hole = child
    }
    events[hole] = last
    return next
  }
}

function isBefore<Task>(a: Event<Task> | undefined, b: Event<Task> | undefined): boolean {
  return a !== undefined && b !== undefined && (a.at < b.at || (a.at === b.at && a.order < b.order))
}
