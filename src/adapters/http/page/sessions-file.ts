/**
 * Stores browser sessions in `sessions.json` in the data folder.
 */

import { readFile } from 'node:fs/promises'
import * as z from 'zod'
import type { StoredList } from '../../../base/ports.ts'
import { ROLES } from '../../../node/api/account-shapes.ts'
import { dataPath } from '../../../node/stored-state.ts'
import { writeAtomically } from '../../os/atomic-write.ts'
import { MAX_TOTAL_SESSIONS, type SavedSession } from './sessions.ts'

const sessionsSchema = z
  .array(
    z.object({
      hash: z.string(),
      endsAt: z.number(),
      user: z.string().optional(),
      stamp: z.string().optional(),
      role: z.enum(ROLES).optional()
    })
  )
  .max(MAX_TOTAL_SESSIONS)

export class SessionsFile implements StoredList<SavedSession> {
  readonly #path: string
  #last: Promise<void> = Promise.resolve()

  constructor(dataFolder: string) {
    this.#path = dataPath(dataFolder, 'sessions.json')
  }

  /** Returns no sessions if the file cannot be read, because `p2pnode open` can create new ones. */
  async load(): Promise<SavedSession[]> {
    try {
      return sessionsSchema.parse(JSON.parse(await readFile(this.#path, 'utf8')))
    } catch {
      return []
    }
  }

  /** Writes are serialised in call order. */
  async save(sessions: readonly SavedSession[]): Promise<void> {
    const write = (): Promise<void> =>
      writeAtomically(this.#path, `${JSON.stringify(sessions)}\n`, { durable: false })
    this.#last = this.#last.then(write, write)
    await this.#last
  }
}
