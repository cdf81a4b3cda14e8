/**
 * The versions of p2pnode that a benchmark compares.
 */
import { execFileSync } from 'node:child_process'
import { resolve } from 'node:path'
import { BIN } from '../src/testnet/index.ts'

/** @param against - another checkout, installed and built @returns the path of each program, by its name in tables */
export function programs(against: string | undefined): Map<string, string> {
  const all = new Map([['p2pnode', BIN]])
  if (against === undefined) return all
  const commit = execFileSync('git', ['-C', against, 'rev-parse', '--short=7', 'HEAD'], { encoding: 'utf8' })
  return all.set(commit.trim(), resolve(against, 'bin', 'p2pnode'))
}
