/**
 * Divides a query's budget among the neighbours that it is sent to.
 */

/**
 * Returns the share of `budget` for receiver `index`, after deducting 1 for each of the `receivers`. Shares
 * differ by at most 1.
 */
export function budgetShare(budget: number, receivers: number, index: number): number {
  const left = Math.max(0, budget - receivers)
  return Math.floor(left / receivers) + (index < left % receivers ? 1 : 0)
}
