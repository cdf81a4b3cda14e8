/**
 * Reads music tags in worker threads, so that the main thread does not load the parser. Each network disk has
 * its own thread, so that it cannot block other disks.
 */
import { abortable } from '../../../base/abort.ts'
import { Counters } from '../../../base/counters.ts'
import type { MusicFile, TagReader } from '../../../node/files/share/tags/ports.ts'
import type { MusicMetadata } from '../../../wire/tags.ts'
import type { DiskGate } from '../../os/disk-gate.ts'
import { diskGateOfRealPath } from '../../os/disks.ts'
import { RequestThread } from '../../os/request-thread.ts'
import { workerScript } from '../../os/workers.ts'

export interface TagResponse {
  /** The file's music tags, as `TagReader` returns them. */
  tags: MusicMetadata | undefined
  problem?: string
}

export class TagThread implements TagReader {
  readonly counts = new Counters<'parsed' | 'damaged' | 'unreadable'>()
  readonly #threads = new Map<DiskGate | undefined, RequestThread<MusicFile[], TagResponse[]>>()
  readonly #onProblem: (path: string, problem: string) => void

  constructor(onProblem: (path: string, problem: string) => void) {
    this.#onProblem = onProblem
  }

  async read(files: readonly MusicFile[], signal: AbortSignal): Promise<Array<MusicMetadata | undefined>> {
    const read = new Map<MusicFile, MusicMetadata | undefined>()
    for (const [gate, all] of Map.groupBy(files, ({ file }) => diskGateOfRealPath(file.absolute))) {
      const thread = this.#threads.get(gate) ?? new RequestThread(workerScript('tag-worker', import.meta))
      this.#threads.set(gate, thread)
      // On a network disk, send one file per request, because the `DiskGate` would mistake a long request for
      // a hung disk.
      for (const batch of gate === undefined ? [all] : all.map(each => [each])) {
        const responses = await abortable(thread.request(batch, [], gate), signal)
        for (const [i, each] of batch.entries())
          read.set(each, this.#accept(each, responses[i] as TagResponse))
      }
    }
    return files.map(each => read.get(each))
  }

  async stop(): Promise<void> {
    await Promise.all(this.#threads.values().map(thread => thread.stop()))
  }

  #accept({ file }: MusicFile, { tags, problem }: TagResponse): MusicMetadata | undefined {
    this.counts.add(tags === undefined ? 'unreadable' : problem === undefined ? 'parsed' : 'damaged')
    if (problem !== undefined) this.#onProblem(file.absolute, problem)
    return tags
  }
}
