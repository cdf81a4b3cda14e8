/**
 * The versions of p2pnode that a benchmark compares.
 */
import { execFileSync } from 'node:child_process'
import { resolve } from 'node:path'
import { BIN } from '../src/testnet/index.ts'

/**
 * Returns the path of each program, keyed by its name in the result tables.
 * @param against - another checkout, installed and built
 */
export function programs(against: string | undefined): Map<string, string> {
  const all = new Map([['p2pnode', BIN]])
  if (against === undefined) return all
  const commit = execFileSync('git', ['-C', against, 'rev-parse', '--short=7', 'HEAD'], { encoding: 'utf8' })
  return all.set(commit.trim(), resolve(against, 'bin', 'p2pnode'))
}
