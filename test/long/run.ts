/**
 * Runs the long suite. Files that mostly wait run in parallel with CPU-bound files, so that the load stays
 * even. Tests tagged `@alone` need the whole machine and run afterwards. The files of other suites that have
 * `@long` tests run last.
 */
import { spawn } from 'node:child_process'
import { once } from 'node:events'
import { globSync, readFileSync } from 'node:fs'
import { join } from 'node:path'

const pathOf = (name: string): string => join('test/long', `${name}.spec.ts`)

/** The spec files that mostly wait, longest first. */
const WAITING = [
  'internet-homes',
  'campus',
  'punching',
  'replicas',
  'slow-line',
  'reachability',
  'follow-faults',
  'groups',
  'homes',
  'lan',
  'routed-subnets'
].map(pathOf)
/** The longest of the other files, which start first. */
const LONGEST = [
  'saving-law',
  'explore',
  'healing',
  'model',
  'install',
  'release',
  'large-share',
  'sim-parity',
  'forward-parity',
  'fuzz',
  'large-follow',
  'send',
  'many-nodes'
].map(pathOf)

async function passes(files: Iterable<string>, ...flags: string[]): Promise<boolean> {
  const mocha = [
    'node_modules/mocha/bin/mocha.js',
    '--require',
    './scripts/use-build.mjs',
    '--timeout',
    '1800000'
  ]
  const [code] = await once(
    spawn(process.execPath, [...mocha, ...files, ...flags], { stdio: 'inherit' }),
    'exit'
  )
  return code === 0
}

const all = globSync(pathOf('*')).sort().reverse()
const computing = new Set([...LONGEST, ...all]).difference(new Set(WAITING))
const alone = all.filter(path => readFileSync(path, 'utf8').includes('@alone'))
const results = await Promise.all(
  [WAITING, computing].map(files =>
    passes(files, '--grep', '@alone', '--invert', '--parallel', '--jobs', '3')
  )
)
results.push(await passes(alone, '--grep', '@alone'))
// Whole files, because a test may rely on the state that an earlier one has left.
const partlyLong = globSync('test/{unit,disk,network,e2e,system}/**/*.spec.ts').filter(path =>
  readFileSync(path, 'utf8').includes('@long')
)
results.push(await passes(partlyLong, '--parallel', '--jobs', '4'))
process.exitCode = results.every(Boolean) ? 0 : 1
