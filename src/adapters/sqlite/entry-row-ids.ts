/**
 * The row ids of the entries that a store has read or written, so that an entry is recognised when it is
 * stored again in another catalog page.
 *
 * The ids are private fields of the entry objects, so other code cannot see them and they are collected with
 * the entries. A `WeakMap` would do the same, but with a million keys it stalls for seconds when it grows,
 * and takes a quarter of the time needed to fill a store.
 */
import type { Entry } from '../../wire/entry.ts'

export class EntryRowIds {
  get(entry: Entry): number | undefined {
    return RowIdField.get(entry, this)
  }

  set(entry: Entry, number: number): void {
    RowIdField.set(entry, this, number)
  }
}

/**
 * A base class whose constructor returns its argument, so that the private fields of a subclass are added to
 * that object.
 */
class ReturnsArgument {
  constructor(entry: object) {
    // biome-ignore lint/correctness/noConstructorReturn: this is all that the class is for
    return entry
  }
}

class RowIdField extends ReturnsArgument {
  #owner: EntryRowIds
  #number: number

  constructor(entry: Entry, owner: EntryRowIds, number: number) {
    super(entry)
    this.#owner = owner
    this.#number = number
  }

  static get(entry: Entry, owner: EntryRowIds): number | undefined {
    return #owner in entry && entry.#owner === owner ? entry.#number : undefined
  }

  static set(entry: Entry, owner: EntryRowIds, number: number): void {
    if (#owner in entry) {
      entry.#owner = owner
      entry.#number = number
    } else new RowIdField(entry, owner, number)
  }
}
