/**
 * Runs the long suite. Files that mostly wait run in parallel with CPU-bound files, so that the load stays
 * even. Tests tagged `@alone` need the whole machine and run afterwards. The `@long` tests of the other
 * suites run last.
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

function containing(text: string): (path: string) => boolean {
  return path => readFileSync(path, 'utf8').includes(text)
}

const all = globSync(pathOf('*')).sort().reverse()
const computing = new Set([...LONGEST, ...all]).difference(new Set(WAITING))
const alone = all.filter(containing('@alone'))
const results = await Promise.all(
  [WAITING, computing].map(files =>
    passes(files, '--grep', '@alone', '--invert', '--parallel', '--jobs', '3')
  )
)
results.push(await passes(alone, '--grep', '@alone'))

const partlyLong = globSync('test/{unit,disk,network,e2e,system}/**/*.spec.ts').filter(containing('@long'))
// Where tests share a fixture, one may rely on the state that an earlier one has left, so the whole file runs.
const sharing = new Set(partlyLong.filter(containing(' before(')))
const independent = new Set(partlyLong).difference(sharing)
results.push(await passes(sharing, '--parallel', '--jobs', '3'))
results.push(await passes(independent, '--grep', '@long', '--parallel', '--jobs', '4'))

process.exitCode = results.every(Boolean) ? 0 : 1
