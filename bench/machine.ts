import { cpus } from 'node:os'

/** Describes the CPU and the Node.js version, for the header of a benchmark's output. */
export function describeMachine(): string {
  return `${cpus()[0]?.model}, ${cpus().length} cores, Node ${process.versions.node}`
}
