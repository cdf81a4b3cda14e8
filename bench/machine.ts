import { cpus } from 'node:os'

/** The first line of every benchmark. */
export function machine(): string {
  return `${cpus()[0]?.model}, ${cpus().length} cores, Node ${process.versions.node}`
}
