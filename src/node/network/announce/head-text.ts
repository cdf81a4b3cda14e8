import type { Head } from '../../../wire/head.ts'

/** Describes a catalog head for the log. Its id, the end of `seq` in base 36, is the same on every node. */
export function headText({ seq, provider, files, folders = 0 }: Head): string {
  const count = files - folders
  return `catalog ${seq.toString(36).slice(-5)} of ${provider} (${count} ${count === 1 ? 'file' : 'files'})`
}
