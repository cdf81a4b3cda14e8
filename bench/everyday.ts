/**
 * Measures everyday operations through the interface that users call, at a usual size and at ten times that.
 * Prints the worst gap first. Needs Linux, rsync and zip.
 *
 *   npm run bench -- everyday [--only zip-own,update] [--seed 1] [--against CHECKOUT]
 */
import { parseArgs } from 'node:util'
import { CASES, type Case, type Outcome } from './everyday/cases.ts'
import { type Cost, Scene } from './everyday/scene.ts'
import { printTable } from './lines/lab.ts'
import { describeMachine } from './machine.ts'
import { programs } from './programs.ts'

const FACTOR = 10

interface Result {
  name: string
  program: string
  usual: Outcome
  large: Outcome
  /** The large size's CPU time relative to the peer's or, without a peer, to ten times the usual size's. */
  gap: number
}

export async function main(args: string[]): Promise<void> {
  const { values } = parseArgs({
    args,
    options: { only: { type: 'string' }, seed: { type: 'string', default: '1' }, against: { type: 'string' } }
  })
  const names = values.only?.split(',') ?? Object.keys(CASES)
  const unknown = names.find(name => !Object.hasOwn(CASES, name))
  if (unknown !== undefined) throw new Error(`there is no case ${unknown}, only ${Object.keys(CASES)}`)

  const results: Result[] = []
  for (const name of names)
    for (const [program, path] of programs(values.against)) {
      console.error(`measuring ${name} with ${program}`)
      const { size, run } = CASES[name] as Case
      const measure = async (count: number): Promise<Outcome> => {
        await using scene = await Scene.create(path, values.seed)
        return await run(scene, count)
      }

      const [usual, large] = [await measure(size), await measure(FACTOR * size)]
      const gap = large.own.cpu / (large.peer?.cpu ?? FACTOR * usual.own.cpu)
      results.push({ name, program, usual, large, gap })
    }

  console.log(
    `${describeMachine()}\nSeconds of CPU time of one node and its command; in brackets, elapsed time.\n`
  )
  print(results.toSorted((a, b) => b.gap - a.gap))
}

function print(results: readonly Result[]): void {
  const row = printTable([
    'case',
    'program',
    'sizes',
    'usual',
    'tenfold',
    'growth',
    'peer',
    'its tenfold',
    'gap'
  ])
  const seconds = ({ cpu, elapsed }: Cost): string => `${cpu.toFixed(2)} (${elapsed.toFixed(2)})`

  for (const { name, program, usual, large, gap } of results) {
    const { size, peer = '' } = CASES[name] as Case
    const growth = (large.own.cpu / usual.own.cpu).toFixed(1)
    const comparison = large.peer ? [seconds(large.peer), gap.toFixed(1)] : ['', '']
    row(
      name,
      program,
      `${size} / ${FACTOR * size}`,
      seconds(usual.own),
      seconds(large.own),
      growth,
      peer,
      ...comparison
    )
  }
}
