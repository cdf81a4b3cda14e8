/**
 * Browsers that may talk to the API. A command of the owner gets a code, which the page trades once for a token of its own.
 *
 * No cookie: a browser sends it to every port of the host. Of a token only the hash is kept.
 */

import { createHash, randomBytes } from 'node:crypto'
import type { StoredList } from '../../../base/ports.ts'
import type { Role } from '../../../node/api/account-shapes.ts'
import { type Accounts, MAX_ACCOUNTS } from '../accounts/accounts.ts'
import { TOKEN_BYTES } from '../constants.ts'
import { HttpError } from '../errors.ts'

/** Random bytes of a code. */
const CODE_BYTES = 16
/** Life of a code, ms: a browser has to start. */
export const CODE_MS = 60_000
/** Codes that wait for their page; the oldest goes. */
const MAX_CODES = 16
/** Life of a session, ms. */
export const SESSION_MS = 30 * 24 * 60 * 60_000
/** Browsers of the owner at the same time; the session that ends first goes. */
export const MAX_SESSIONS = 64
/** The same for each account: nobody pushes out others. */
export const MAX_USER_SESSIONS = 4
export const MAX_ALL_SESSIONS = MAX_SESSIONS + MAX_ACCOUNTS * MAX_USER_SESSIONS

export interface SavedSession {
  /** Of its token. */
  hash: string
  /** ms since the epoch. */
  endsAt: number
  /** Whose account it is, and what it may do; neither for the owner's. */
  user?: string | undefined
  role?: Role | undefined
  /** Of the account at login. Sessions of earlier versions have none. */
  stamp?: string | undefined
}

export interface NewSession {
  token: string
  endsAt: number
  role: Role
}

export class Sessions {
  readonly #store: StoredList<SavedSession>
  readonly #now: () => number
  /** When each code ends, by its hash: nothing that opens the node is compared letter by letter. */
  readonly #codes = new Map<string, number>()
  #sessions: SavedSession[]
  #onChange: (() => void) | undefined

  constructor(
    store: StoredList<SavedSession>,
    saved: readonly SavedSession[] = [],
    now: () => number = Date.now
  ) {
    this.#store = store
    this.#now = now
    this.#sessions = [...saved]
  }

  static async open(store: StoredList<SavedSession>): Promise<Sessions> {
    return new Sessions(store, await store.load())
  }

  /** Hashes of all tokens that are good now. */
  get hashes(): string[] {
    return this.#live().map(({ hash }) => hash)
  }

  /** A code for one page, good once. */
  newCode(): string {
    const code = randomBytes(CODE_BYTES).toString('base64url')
    this.#codes.set(hashOf(code), this.#now() + CODE_MS)
    if (this.#codes.size > MAX_CODES) this.#codes.delete(this.#codes.keys().next().value as string)
    return code
  }

  /** @throws HttpError `not-authorised` for a code that was used, is too old or never was */
  async login(code: string): Promise<NewSession> {
    const hash = hashOf(code)
    const codeEndsAt = this.#codes.get(hash) ?? 0
    this.#codes.delete(hash)
    if (codeEndsAt <= this.#now())
      throw new HttpError(
        'not-authorised',
        `this login code was already used or expired after ${CODE_MS / 1_000} s: run \`p2pnode open\` again`
      )
    return await this.begin()
  }

  /** @param account - whose password was right; none for the owner */
  async begin(account?: { user: string; role: Role; stamp?: string | undefined }): Promise<NewSession> {
    const token = randomBytes(TOKEN_BYTES).toString('base64url')
    const endsAt = this.#now() + SESSION_MS
    const most = account === undefined ? MAX_SESSIONS : MAX_USER_SESSIONS
    const live = this.#live()
    const others = live.filter(({ user }) => user !== account?.user)
    const own = live.filter(({ user }) => user === account?.user)
    await this.#keep([...others, ...[...own, { hash: hashOf(token), endsAt, ...account }].slice(-most)])
    return { token, endsAt, role: account?.role ?? 'admin' }
  }

  /** The hash of a token that is good now. */
  find(token: string): string | undefined {
    const hash = hashOf(token)
    return this.#live().find(session => session.hash === hash)?.hash
  }

  /** @throws HttpError `not-authorised` when it has ended */
  get(hash: string): SavedSession {
    const session = this.#live().find(each => each.hash === hash)
    if (session === undefined) throw new HttpError('not-authorised', 'this session has ended: log in again')
    return session
  }

  /** `listener` is called as soon as sessions may have been ended. Expiry is not reported. */
  onChange(listener: () => void): void {
    this.#onChange = listener
  }

  async end(hash: string): Promise<void> {
    await this.#keep(this.#live().filter(session => session.hash !== hash))
  }

  async endAllOf(account: string): Promise<void> {
    await this.#keep(this.#live().filter(({ user }) => user !== account))
  }

  /** Ends the sessions of accounts that were lost or changed while the node was not running. */
  async endStale(accounts: Pick<Accounts, 'find'>): Promise<void> {
    const valid = this.#sessions.filter(({ user, stamp }) => {
      if (user === undefined) return true
      const account = accounts.find(user)
      return account !== undefined && (stamp === undefined || stamp === account.stamp)
    })
    if (valid.length < this.#sessions.length) await this.#keep(valid)
  }

  /** Takes effect even if it cannot be saved. */
  async #keep(sessions: SavedSession[]): Promise<void> {
    this.#sessions = sessions
    this.#onChange?.()
    await this.#store.save(sessions)
  }

  #live(): SavedSession[] {
    const now = this.#now()
    return this.#sessions.filter(({ endsAt }) => endsAt > now)
  }
}

function hashOf(secret: string): string {
  return createHash('sha256').update(secret).digest('base64url')
}
