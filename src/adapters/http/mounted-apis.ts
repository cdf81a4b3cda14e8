/**
 * Serves the page and the API of each group node below `/groups/NAME/`, through the main node's server.
 */
import type { FastifyReply, FastifyRequest } from 'fastify'
import { type ApiOptions, buildApi } from './app.ts'
import type { Api } from './operations.ts'

const GROUP_NODE_URL = /^\/groups\/([a-z\d-]{1,32})(\/.*)?$/

export class MountedApis {
  readonly #apps = new Map<string, Api>()
  #isClosed = false

  /** From now on, a missing node is reported as `stopping`, because it has not left its group. */
  close(): void {
    this.#isClosed = true
  }

  pathOf(name: string): string {
    return `/groups/${name}`
  }

  /** Disposing of the result ends the node's streams, and lets its other responses finish. */
  async add(name: string, options: ApiOptions): Promise<AsyncDisposable> {
    const app = buildApi({ ...options, mounted: undefined, mountedAt: this.pathOf(name) })
    await app.ready()
    this.#apps.set(name, app)

    return {
      [Symbol.asyncDispose]: async () => {
        this.#apps.delete(name)
        await app.close()
      }
    }
  }

  /**
   * Passes a request for a group node on. The main node answers what needs no login, so that only an
   * administrator learns which nodes exist.
   *
   * @returns `absent` if the node is not running; undefined if the request is not for a group node
   */
  forward(
    request: FastifyRequest,
    reply: FastifyReply,
    isOpen: (path: string) => boolean
  ): 'forwarded' | 'absent' | 'stopping' | undefined {
    const [, name, rest] = GROUP_NODE_URL.exec(request.url) ?? []
    if (name === undefined) return undefined
    if (rest === undefined) {
      reply.redirect(`${name}/`)
      return 'forwarded'
    }

    const app = isOpen(rest.split('?', 1)[0] as string) ? request.server : this.#apps.get(name)
    if (app === undefined) return this.#isClosed ? 'stopping' : 'absent'

    reply.hijack()
    request.raw.url = rest
    app.routing(request.raw, reply.raw)
    return 'forwarded'
  }
}
