/**
 * Starts worker threads.
 */
import { Worker } from 'node:worker_threads'

/**
 * Limit of a worker's young generation. Workers retain little between requests, and the default would let
 * each grow by tens of megabytes.
 */
const YOUNG_HEAP_MB = 6

/**
 * Returns the URL of a worker script next to the module `from`. Both are .ts in a checkout, and .js in dist.
 */
export function workerScript(name: string, from: ImportMeta): URL {
  return new URL(`${name}${from.url.slice(-3)}`, from.url)
}

/**
 * Starts a worker without the host program's flags: `--input-type` would stop it, and `--import` would run
 * foreign code in it. NODE_OPTIONS is removed too, because Node reads it again from the worker's environment.
 *
 * @param maxHeapMb - a worker that needs more ends with ERR_WORKER_OUT_OF_MEMORY
 */
export function startWorker(script: URL, maxHeapMb?: number): Worker {
  return new Worker(script, {
    execArgv: ['--disable-warning=ExperimentalWarning'],
    resourceLimits: {
      maxYoungGenerationSizeMb: YOUNG_HEAP_MB,
      ...(maxHeapMb && { maxOldGenerationSizeMb: maxHeapMb })
    },
    env: workerEnvironment()
  })
}

export function workerEnvironment(): NodeJS.ProcessEnv {
  return Object.fromEntries(
    Object.entries(process.env).filter(([name]) => name.toUpperCase() !== 'NODE_OPTIONS')
  )
}
