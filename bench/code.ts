/**
 * Measures sending with a code between two computers without a running node, beside croc if it is installed:
 * `npm run bench -- code [--runs 3] [--cases small,large,photos,files] [--against CHECKOUT]`. Reports the
 * time until the code appears, and the time of the receiver's whole command. Each run starts with new home
 * folders. The computers are network namespaces on one switch, so it needs Linux, root and `ip`.
 */
import { spawn, spawnSync } from 'node:child_process'
import { once } from 'node:events'
import { mkdir, mkdtemp, rm } from 'node:fs/promises'
import { basename, join } from 'node:path'
import { setTimeout as sleep } from 'node:timers/promises'
import { parseArgs } from 'node:util'
import { Lan, type LanHost } from '../src/testnet/index.ts'
import { printTable, scratch, timed } from './lines/lab.ts'
import { describeMachine } from './machine.ts'
import { programs } from './programs.ts'
import { noiseFile, noiseFolder } from './transfer/noise.ts'
import { interleaved, median } from './transfer/peers.ts'

const TIMEOUT_MS = 300_000
/** The pause in which the receiver would type the code. croc refuses a receiver that comes sooner. */
const TYPING_MS = 2_000
/** croc prints a progress bar for every file. */
const KEPT_OUTPUT_CHARS = 4_000

const CASES = {
  small: { title: '1 MB', write: (path: string) => noiseFile(path, 1) },
  large: { title: '1 GiB', write: (path: string) => noiseFile(path, 1024) },
  photos: { title: '200 photos of 2 MB', write: (path: string) => noiseFolder(path, 200, 2e6) },
  files: { title: '2,000 files of 4 KiB', write: (path: string) => noiseFolder(path, 2_000, 4_096) }
}

interface Contender {
  send(path: string): string[]
  /** Captures the code in the sender's output. */
  code: RegExp
  /** Saves into the working directory. */
  receive(code: string): string[]
}

interface Sample {
  codeSeconds: number
  receiveSeconds: number
}

export async function main(args: string[]): Promise<void> {
  const { values } = parseArgs({
    args,
    options: {
      runs: { type: 'string', default: '3' },
      cases: { type: 'string', default: Object.keys(CASES).join() },
      against: { type: 'string' }
    }
  })
  const all = contenders(values.against)
  await using folder = await scratch()
  await using lan = await Lan.create({ hosts: 2 })

  console.log(`${describeMachine()}\n`)
  const row = printTable([
    'content',
    'program',
    'until the code appears',
    "the receiver's command",
    'failed runs'
  ])

  // Fills the compile cache, and the file cache with the programs.
  const warmUp = await noiseFile(join(folder.path, 'warm-up'), 1)
  for (const contender of all.values()) await transfer(contender, warmUp.path, lan, folder.path)

  for (const name of values.cases.split(',') as Array<keyof typeof CASES>) {
    const path = join(folder.path, name)
    await CASES[name].write(path)

    const samples = await interleaved([...all.keys()], Number(values.runs), program =>
      transfer(all.get(program) as Contender, path, lan, folder.path).catch(error => {
        console.error(error.message.slice(-200))
        return undefined
      })
    )
    for (const [program, runs] of samples) {
      const finished = runs.filter(run => run !== undefined)
      const seconds = (key: keyof Sample): string =>
        finished.length === 0 ? '' : `${median(finished.map(run => run[key])).toFixed(2)} s`
      row(
        CASES[name].title,
        program,
        seconds('codeSeconds'),
        seconds('receiveSeconds'),
        runs.length - finished.length
      )
    }
  }
}

function contenders(against: string | undefined): Map<string, Contender> {
  const all = new Map<string, Contender>()
  for (const [name, bin] of programs(against))
    all.set(name, {
      send: path => [process.execPath, bin, 'send', path],
      code: /p2pnode get (\S+)\n/,
      receive: code => [process.execPath, bin, 'get', code, '--output', '.']
    })

  const croc = spawnSync('croc', ['--version'], { encoding: 'utf8' })
  if (croc.status !== 0) {
    console.log('croc is not installed, so it is left out')
    return all
  }

  // The content is random, so compression would only cost croc time.
  const flags = ['--local', '--no-compress', '--ignore-stdin', '--disable-clipboard', '--yes']
  return all.set(croc.stdout.replace(' version', '').trim(), {
    send: path => ['croc', ...flags, 'send', path],
    code: /Code is: (\S+)\n/,
    receive: code => ['env', `CROC_SECRET=${code}`, 'croc', ...flags]
  })
}

async function transfer(contender: Contender, path: string, lan: Lan, folder: string): Promise<Sample> {
  const [from, to] = lan.hosts as [LanHost, LanHost]
  const homes = await mkdtemp(join(folder, 'run-'))
  const [senderHome, receiverHome] = [join(homes, 'sender'), join(homes, 'receiver')]
  for (const home of [senderHome, receiverHome]) await mkdir(home)

  const startedAt = performance.now()
  await using sender = run(from, contender.send(path), senderHome, folder)
  const code = await sender.printed(contender.code)
  const codeSeconds = (performance.now() - startedAt) / 1_000

  await sleep(TYPING_MS)
  const receiveSeconds = await timed(async () => {
    await using receiver = run(to, contender.receive(code), receiverHome, folder)
    await receiver.succeeded()
  })
  await sender.succeeded()

  const comparison = spawnSync('diff', ['-rq', path, join(receiverHome, basename(path))], {
    encoding: 'utf8'
  })
  if (comparison.status !== 0) throw new Error(`the copy differs: ${comparison.stdout}${comparison.stderr}`)

  await rm(homes, { recursive: true })
  return { codeSeconds, receiveSeconds }
}

/**
 * Runs a command on a host, in a home folder.
 * @param cache - the folder for the compile cache, which all runs share
 */
function run({ namespace }: LanHost, command: string[], home: string, cache: string) {
  const child = spawn('ip', ['netns', 'exec', namespace, ...command], {
    cwd: home,
    env: { PATH: process.env.PATH, HOME: home, XDG_CACHE_HOME: cache, P2PNODE_BUILT: '1' },
    stdio: ['ignore', 'pipe', 'pipe'],
    timeout: TIMEOUT_MS
  })
  const closed = once(child, 'close')

  let output = ''
  let onOutput = (): void => undefined
  for (const stream of [child.stdout, child.stderr])
    stream.setEncoding('utf8').on('data', text => {
      output = (output + text).slice(-KEPT_OUTPUT_CHARS)
      onOutput()
    })
  const failure = (): Error => new Error(`${command.join(' ')} failed: ${output}`)

  return {
    printed: (pattern: RegExp) =>
      new Promise<string>((resolve, reject) => {
        onOutput = () => {
          const match = pattern.exec(output)?.[1]
          if (match !== undefined) resolve(match)
        }
        closed.then(() => reject(failure()), reject)
      }),
    async succeeded(): Promise<void> {
      const [code] = await closed
      if (code !== 0) throw failure()
    },
    async [Symbol.asyncDispose](): Promise<void> {
      child.kill('SIGKILL')
      await closed
    }
  }
}
