/**
 * Starts worker threads.
 */
import { Worker } from 'node:worker_threads'

/** Workers keep little between two requests. The default would let each of them grow by tens of megabytes. */
const YOUNG_HEAP_MB = 6

/** The script of a worker beside the module `from`: in a checkout both are .ts, in dist .js. */
export function workerScript(name: string, from: ImportMeta): URL {
  return new URL(`${name}${from.url.slice(-3)}`, from.url)
}

/**
 * The worker gets none of the host program's flags: `--input-type` would stop it, and `--import` would run foreign code in it.
 * Node reads NODE_OPTIONS again from the worker's environment.
 */
export function startWorker(script: URL): Worker {
  return new Worker(script, {
    execArgv: ['--disable-warning=ExperimentalWarning'],
    resourceLimits: { maxYoungGenerationSizeMb: YOUNG_HEAP_MB },
    env: workerEnvironment()
  })
}

export function workerEnvironment(): NodeJS.ProcessEnv {
  return Object.fromEntries(
    Object.entries(process.env).filter(([name]) => name.toUpperCase() !== 'NODE_OPTIONS')
  )
}
