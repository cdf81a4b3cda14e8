/**
 * The followed folders, and the history of this node's own.
 */
import { existsSync } from 'node:fs'
import * as z from 'zod'
import type { SavedHistory } from '../../../node/follow/own-history.ts'
import type { FollowStore, SavedFollow } from '../../../node/follow/ports.ts'
import { inData } from '../../../node/stored-state.ts'
import { JsonFile, JsonList, SeqFile, type StateFileOptions } from './state-files.ts'

const RUN_MARK = z.object({ run: z.string().regex(/^[\da-f]{16}$/), seq: z.int().min(0) })

export const FOLLOW = z.object({
  id: z.string(),
  name: z.string(),
  path: z.string(),
  only: z.array(z.string()).optional(),
  keepDeleted: z.boolean().optional(),
  groupFolder: z.string().optional(),
  isNew: z.literal(true).optional(),
  loop: z.enum(['traced', 'echo']).optional(),
  author: z.string(),
  nickname: z.string().optional(),
  cid: z.string(),
  folder: z.object({ share: z.string(), path: z.string() }).optional(),
  restricted: z.boolean(),
  network: z.string().optional(),
  version: z.string().optional(),
  applied: z.string().optional(),
  mark: RUN_MARK.optional(),
  isDiverged: z.literal(true).optional(),
  peers: z.array(z.string()),
  asOf: z.number().nullable(),
  conflicts: z.array(z.object({ path: z.string(), savedAs: z.string().nullable() })),
  skipped: z.array(z.string()),
  renamed: z.array(z.object({ name: z.string(), path: z.string() })).default([])
})

export class JsonFollowStore extends JsonList<SavedFollow> implements FollowStore {
  constructor(path: string, options?: StateFileOptions) {
    // Version 0.2.0 would remove the files that `keepDeleted` keeps, and needs a cid.
    super(
      path,
      {
        schema: FOLLOW,
        keyOf: ({ id }) => id,
        formats: { newest: 2, of: ({ keepDeleted, groupFolder }) => (keepDeleted || groupFolder ? 2 : 1) }
      },
      options
    )
  }
}

const HISTORY = z.object({
  firstRunSeq: z.int().min(0),
  shares: z.array(
    z.object({
      id: z.string(),
      path: z.string(),
      state: z.string().optional(),
      runs: z.array(RUN_MARK).min(1)
    })
  )
})
export const NO_HISTORY: SavedHistory = { firstRunSeq: 0, shares: [] }

export class HistoryFile extends JsonFile<SavedHistory> {
  readonly #path: string
  readonly #counter: SeqFile

  constructor(data: string, options?: StateFileOptions) {
    const path = inData(data, 'version-history.json')
    super(path, { schema: HISTORY, empty: NO_HISTORY }, options)
    this.#path = path
    this.#counter = new SeqFile(inData(data, 'version-seq.json'), options)
  }

  /** Versions up to 0.3.0 stored only their last number. */
  override async load(): Promise<SavedHistory> {
    return existsSync(this.#path)
      ? await super.load()
      : { firstRunSeq: await this.#counter.load(), shares: [] }
  }
}
