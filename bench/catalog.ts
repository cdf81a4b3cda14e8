/**
 * The size and query times of the file index: `npm run bench -- catalog [--entries 100000,1000000]`.
 */
import { execFile } from 'node:child_process'
import { mkdtemp, rm } from 'node:fs/promises'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { parseArgs, promisify } from 'node:util'
import { describeMachine } from './machine.ts'

const STORE = join(import.meta.dirname, 'catalog-store.ts')

interface StoreStats {
  entries: number
  perSecond: number
  reopenMs: number
  times: Record<string, { p50: number; p99: number; cpuP99: number; hits: number }>
  megabytes: number
  rss: number
}

export async function main(args: string[]): Promise<void> {
  const { values } = parseArgs({
    args,
    options: {
      entries: { type: 'string', default: '100000,1000000' }
    }
  })
  const folder = await mkdtemp(join(tmpdir(), 'p2pnode-bench-'))
  try {
    console.log(`${describeMachine()}\n`)
    for (const count of values.entries.split(',').filter(Boolean)) {
      const command = [...process.execArgv, '--expose-gc', STORE, folder, count]
      printStore(JSON.parse((await promisify(execFile)(process.execPath, command)).stdout))
    }
  } finally {
    await rm(folder, { recursive: true, force: true })
  }
}

function printStore(stats: StoreStats): void {
  const { entries, perSecond, reopenMs, times, megabytes, rss } = stats
  console.log(`| ${entries.toLocaleString('en')} own entries | |\n| --- | --- |`)
  row('put, settled into pages', `${perSecond.toLocaleString('en')}/s`)
  row('opened again', ms(reopenMs))
  for (const [kind, { p50, p99, cpuP99, hits }] of Object.entries(times)) {
    row(
      `query, ${kind} (${Math.round(hits)} hits), p50 / p99 / p99 of CPU`,
      `${ms(p50)} / ${ms(p99)} / ${ms(cpuP99)}`
    )
  }
  row('database', `${megabytes.toFixed(0)} MB`)
  row('RSS of the process', `${rss.toFixed(0)} MB`)
  console.log()
}

function row(name: string, value: string): void {
  console.log(`| ${name} | ${value} |`)
}

function ms(value: number): string {
  return `${value < 10 ? value.toFixed(1) : value.toFixed(0)} ms`
}
