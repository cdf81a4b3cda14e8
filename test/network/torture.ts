/**
 * Runs transfers under injected faults, and checks three invariants: the file is either correct or absent, a
 * failed download reports its cause and can be resumed, and no temporary file exists without a download
 * record.
 */
import assert from 'node:assert/strict'
import { mkdir, mkdtemp, readdir, readFile, rm } from 'node:fs/promises'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { SmallDisk } from './torture-disk.ts'
import { fetchAndKill, fetchInProcess, fetchOn, type Outcome, type TortureJob } from './torture-getter.ts'
import { planOf, type SourceKind, type TorturePlan } from './torture-plan.ts'
import { type Source, startSource } from './torture-sources.ts'
import { type Content, content, type Getter, served, startSeed } from './transfer-hosts.ts'

/** The time limit for the first attempt, after which all faults are repaired. */
const FAULTY_ATTEMPT_MS = 1_200
const SOURCE_TIMEOUT_MS = 600
const REPAIRED_ATTEMPT_MS = 30_000
const CLEAR_FAILURES = new Set(['no-source', 'bad-content', 'disk'])

/** Runs the plan for a seed. Any failure includes the seed in its message. */
export async function torture(
  seed: number,
  canMount: boolean,
  kinds?: readonly SourceKind[]
): Promise<TorturePlan> {
  const drawn = planOf(seed, kinds)
  const plan = canMount ? drawn : { ...drawn, disk: 'none' as const }
  const folder = await mkdtemp(join(tmpdir(), 'p2pnode-torture-'))
  try {
    await run(plan, folder)
    return plan
  } catch (cause) {
    throw new Error(`seed ${seed}: ${(cause as Error).message}; ${JSON.stringify(plan)}`, { cause })
  } finally {
    await rm(folder, { recursive: true, force: true, maxRetries: 5 })
  }
}

async function run(plan: TorturePlan, folder: string): Promise<void> {
  await using stack = new AsyncDisposableStack()
  const file = content(plan.size, plan.seed)
  const data = join(folder, 'getter')
  await mkdir(join(data, 'files'), { recursive: true })
  const disk =
    plan.disk === 'none' ? undefined : stack.use(await SmallDisk.mount(join(data, 'files'), plan.size))
  const sources: Source[] = []
  const { seed } = plan
  for (const kind of plan.sources) sources.push(stack.use(await startSource(kind, file, { folder, seed })))
  const addresses = sources.map(({ address }) => address)
  const job = {
    data,
    cid: file.manifest.root,
    addresses,
    patienceMs: SOURCE_TIMEOUT_MS,
    untilMs: FAULTY_ATTEMPT_MS
  }

  if (plan.disk === 'full-before') await disk?.fill()
  const faults = stack.use(scheduleFaults(plan, sources, disk))
  for (const part of plan.kills) {
    await fetchAndKill(job, part * plan.size)
    await assertInvariants(data, file)
  }
  const first = await fetchInProcess(job)
  const getter = stack.use(first.getter)
  if (first.outcome.type === 'failed')
    assert.ok(CLEAR_FAILURES.has(first.outcome.code), `it failed with ${first.outcome.code}`)
  await assertInvariants(data, file)
  await faults[Symbol.asyncDispose]()
  await disk?.heal()
  const good = stack.use(await startSeed([served(file)]))
  addresses.push(...good.host.getMultiaddrs().slice(0, 1).map(String))
  const { path } = await finishAfterRepair(first.outcome, getter, {
    ...job,
    untilMs: REPAIRED_ATTEMPT_MS,
    patienceMs: REPAIRED_ATTEMPT_MS
  })
  assert.ok((await readFile(path)).equals(file.bytes), 'the file is another one')
  await assertInvariants(data, file)
  const left = (await readdir(join(data, 'files'))).filter(name => name !== 'ballast')
  assert.deepEqual(left, [file.manifest.root])
}

/** Resumes the download if it is not done, and asserts that it finishes. */
async function finishAfterRepair(
  outcome: Outcome,
  getter: Getter,
  job: TortureJob
): Promise<Extract<Outcome, { type: 'done' }>> {
  if (outcome.type === 'done') return outcome
  const resume = async (): Promise<void> => {
    const [download] = getter.downloads.list()
    // A download that was paused by a disk error would retry by itself, but only after a minute.
    if (download?.state === 'paused' && download.error !== null) await getter.downloads.resume(download.id)
  }
  await resume()
  let second = await fetchOn(getter, job)
  // The download may have checked the disk just before the repair, and paused just after it.
  if (second.type === 'failed' && second.code === 'disk') {
    await resume()
    second = await fetchOn(getter, job)
  }
  assert.equal(
    second.type,
    'done',
    `mended, it ended with ${JSON.stringify(second)}: ${JSON.stringify(getter.downloads.list())}`
  )
  return second as Extract<Outcome, { type: 'done' }>
}

/** Schedules the disconnections and disk faults of a plan. Disposing cancels the remaining ones. */
function scheduleFaults(
  plan: TorturePlan,
  sources: readonly Source[],
  disk: SmallDisk | undefined
): AsyncDisposable {
  const timers: NodeJS.Timeout[] = []
  const running: Array<Promise<void>> = []
  const at = (ms: number, act: () => Promise<void> | void): void => {
    timers.push(setTimeout(() => void running.push(Promise.resolve(act()).catch(() => undefined)), ms))
  }
  const disconnect = (): void => {
    for (const source of sources) source.abortConnections()
  }
  const { partition } = plan
  if (partition !== undefined) for (let ms = 0; ms < partition.ms; ms += 20) at(partition.at + ms, disconnect)
  if (plan.disk === 'full') at(150, () => disk?.fill())
  if (plan.disk === 'read-only') at(150, () => disk?.readOnly())
  return {
    [Symbol.asyncDispose]: async () => {
      for (const timer of timers) clearTimeout(timer)
      await Promise.all(running)
    }
  }
}

/**
 * Asserts that every file with a final name has the correct content, and that every temporary file has a
 * download record.
 */
async function assertInvariants(data: string, file: Content): Promise<void> {
  const names = (await readdir(join(data, 'files'))).filter(name => name !== 'ballast')
  const records = await readdir(join(data, 'downloads')).catch(() => [] as string[])
  const ids = records.filter(name => name.endsWith('.json')).map(name => name.slice(0, -'.json'.length))
  for (const name of names) {
    const [, short] = /\.([0-9a-f]{8})_\w+\.part$/.exec(name) ?? []
    if (short === undefined)
      assert.ok((await readFile(join(data, 'files', name))).equals(file.bytes), `${name} is another file`)
    else
      assert.ok(
        ids.some(id => id.startsWith(short)),
        `${name} has no record`
      )
  }
  for (const name of records.filter(name => /\.(have|hashes)$/.test(name)))
    assert.ok(ids.includes(name.replace(/\.\w+$/, '')), `${name} has no record`)
}
