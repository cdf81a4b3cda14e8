/**
 * Ends the running requests of a session when the session ends: event streams, downloads and uploads.
 */
import type { FastifyReply } from 'fastify'
import type { StreamedResponses } from '../responses.ts'
import type { Sessions } from './sessions.ts'

export class OpenRequests {
  readonly #sessions: Sessions
  readonly #responses: StreamedResponses
  /** The session hash of each open request. */
  readonly #open = new Map<FastifyReply, string>()

  constructor(sessions: Sessions, responses: StreamedResponses) {
    this.#sessions = sessions
    this.#responses = responses
  }

  add(reply: FastifyReply, session: string): void {
    this.#open.set(reply, session)
    reply.raw.once('close', () => this.untrack(reply))
  }

  /** Lets a request finish, whatever happens to its session. */
  untrack(reply: FastifyReply): void {
    this.#open.delete(reply)
  }

  interruptEndedSessions(): void {
    const live = new Set(this.#sessions.hashes)
    for (const [reply, session] of this.#open) if (!live.has(session)) this.#responses.interrupt(reply)
  }
}
