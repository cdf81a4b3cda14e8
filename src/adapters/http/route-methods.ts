/**
 * Tracks the methods that each path allows, for the Allow header of a 405 response (RFC 9110, section
 * 15.5.6).
 */
import type { RouteOptions } from 'fastify'

export class RouteMethods {
  readonly #routes: { pattern: RegExp; methods: string[] }[] = []

  add({ url, method }: Pick<RouteOptions, 'url' | 'method'>): void {
    const pattern = new RegExp(`^${url.replaceAll('.', '\\.').replace(/:\w+/g, '[^/]+')}$`)
    this.#routes.push({ pattern, methods: [method].flat() })
  }

  /** Returns the allowed methods, or none if the path does not exist. @param url - the URL as requested */
  allowedFor(url: string): string[] {
    const [path = ''] = url.split('?')
    const matching = this.#routes.filter(({ pattern }) => pattern.test(path))
    return [...new Set(matching.flatMap(({ methods }) => methods))]
  }
}
