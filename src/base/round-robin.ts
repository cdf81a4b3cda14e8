/**
 * Round-robin over groups, so that no group can crowd out the others.
 */

/**
 * The first item of each group, then the second of each, and so on. Items keep their order within a group.
 */
export function* roundRobin<Item>(items: Iterable<Item>, groupOf: (item: Item) => unknown): Generator<Item> {
  let groups = [...Map.groupBy(items, groupOf).values()]
  for (let round = 0; groups.length > 0; round++) {
    for (const group of groups) yield group[round] as Item
    groups = groups.filter(group => group.length > round + 1)
  }
}
