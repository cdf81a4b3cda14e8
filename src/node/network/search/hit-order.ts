/**
 * The order in which a finished search shows its hits. Pure, and lightweight because the CLI imports it too.
 */
import type { Hit } from '../../api/api.ts'

type Providers = Pick<Hit, 'providers'>

/** Whether every reported provider of a hit was queried and denied having it. */
export function isDeniedByAllProviders({ providers }: Providers): boolean {
  return providers.length > 0 && providers.every(({ denied }) => denied)
}

/**
 * Sorts hits by row number. A hit comes last if all its providers deny having the file. A denial does not
 * prove a lie, because records can outlive files.
 */
export function sortDeniedLast<H extends Pick<Hit, 'row' | 'providers'>>(hits: Iterable<H>): H[] {
  return [...hits].sort(
    (a, b) => Number(isDeniedByAllProviders(a)) - Number(isDeniedByAllProviders(b)) || a.row - b.row
  )
}

/**
 * Sorts hits by row number within three groups: files that a provider confirmed having, unconfirmed files,
 * and files that every provider denied having.
 */
export function sortConfirmedFirst<H extends Pick<Hit, 'row' | 'providers'>>(hits: Iterable<H>): H[] {
  return [...hits].sort((a, b) => rankOf(a) - rankOf(b) || a.row - b.row)
}

function rankOf(hit: Providers): number {
  if (hit.providers.some(({ confirmed }) => confirmed)) return 0
  return isDeniedByAllProviders(hit) ? 2 : 1
}
