/**
 * `sessions.json` in the data folder: the browsers that may come back.
 */

import { readFile } from 'node:fs/promises'
import * as z from 'zod'
import type { StoredList } from '../../../base/ports.ts'
import { ROLES } from '../../../node/api/account-shapes.ts'
import { inData } from '../../../node/stored-state.ts'
import { writeAtomically } from '../../os/atomic-write.ts'
import { MAX_ALL_SESSIONS, type SavedSession } from './sessions.ts'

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
  .max(MAX_ALL_SESSIONS)

export class SessionsFile implements StoredList<SavedSession> {
  readonly #path: string
  #last: Promise<void> = Promise.resolve()

  constructor(dataFolder: string) {
    this.#path = inData(dataFolder, 'sessions.json')
  }

  /** None when it cannot be read: `p2pnode open` makes new ones. */
  async load(): Promise<SavedSession[]> {
    try {
      return sessionsSchema.parse(JSON.parse(await readFile(this.#path, 'utf8')))
    } catch {
      return []
    }
  }

  /** In the order of the calls. */
  async save(sessions: readonly SavedSession[]): Promise<void> {
    const write = (): Promise<void> =>
      writeAtomically(this.#path, `${JSON.stringify(sessions)}\n`, { durable: false })
    this.#last = this.#last.then(write, write)
    await this.#last
  }
}
