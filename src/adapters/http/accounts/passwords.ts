/**
 * Password hashing with scrypt (RFC 7914). Hashes are stored in the PHC string format.
 */

import { randomBytes, type ScryptOptions, scrypt, timingSafeEqual } from 'node:crypto'
import { promisify } from 'node:util'
import { KeyedTaskQueue } from '../../../node/timing/keyed-task-queue.ts'
import { HttpError } from '../errors.ts'

/** One hash needs 32 MiB of memory, plus overhead. */
const COST = { N: 2 ** 15, r: 8, p: 3 }
const MAX_MEMORY = 64 * 1024 * 1024
const SALT_BYTES = 16
const HASH_BYTES = 32
/** The maximum number of concurrent hashes, because hashing shares its thread pool with file I/O. */
const MAX_RUNNING = 2
/** The maximum number of queued hashes. Each takes 0.3 s. */
const MAX_WAITING = 16

const derive = promisify<string, Buffer, number, ScryptOptions, Buffer>(scrypt)

export class Passwords {
  readonly #cost: typeof COST
  readonly #prefix: string
  readonly #lanes = new KeyedTaskQueue<'all'>(MAX_RUNNING)

  constructor(cost = COST) {
    this.#cost = cost
    this.#prefix = `$scrypt$ln=${Math.log2(cost.N)},r=${cost.r},p=${cost.p}$`
  }

  async hash(password: string): Promise<string> {
    const salt = randomBytes(SALT_BYTES)
    return `${this.#prefix}${encoded(salt)}$${encoded(await this.#derive(password, salt))}`
  }

  /**
   * Verifies a password. Takes equally long without `saved`, so that the timing does not reveal which
   * accounts exist.
   */
  async matches(password: string, saved: string | undefined): Promise<boolean> {
    const [salt = '', hash = ''] = saved?.startsWith(this.#prefix)
      ? saved.slice(this.#prefix.length).split('$')
      : []
    const expected = Buffer.from(hash, 'base64')
    const found = await this.#derive(password, Buffer.from(salt, 'base64'))
    return expected.length === HASH_BYTES && timingSafeEqual(found, expected)
  }

  async #derive(password: string, salt: Buffer): Promise<Buffer> {
    if (this.#lanes.size >= MAX_RUNNING + MAX_WAITING)
      throw new HttpError('too-many-tries', 'too many logins at once: try again in a few seconds')
    const options = { ...this.#cost, maxmem: MAX_MEMORY }
    return await this.#lanes.run('all', () => derive(password.normalize('NFKC'), salt, HASH_BYTES, options))
  }
}

/** Encodes as base64 without padding, as the PHC string format requires. */
function encoded(bytes: Buffer): string {
  return bytes.toString('base64').replace(/=+$/, '')
}
