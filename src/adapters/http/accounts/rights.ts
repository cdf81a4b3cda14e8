/**
 * Who may do what: the least role for each route. What is not listed is for administrators, so a new route is closed until
 * somebody opens it.
 *
 * A user works with files of the network, never with paths of this machine: those would open all of it.
 */
import { HttpError } from '../errors.ts'

/** From least to most. */
export const ROLES = ['viewer', 'user', 'admin'] as const
export type Role = (typeof ROLES)[number]

const VIEWED = new Set([
  'GET /status',
  'GET /stats',
  'GET /doctor',
  'GET /events',
  'GET /shares',
  'GET /entries',
  'GET /wants',
  'GET /downloads',
  'GET /uploads',
  'GET /replicas',
  'GET /values',
  'GET /peers',
  'GET /openapi.json',
  'GET /dht/table',
  'GET /dht/ring',
  'POST /logout'
])
const USED = new Set([
  'GET /search',
  'GET /browse/:peer',
  'GET /aggregate',
  'GET /link',
  'GET /dht/closest',
  'GET /dht/providers',
  'GET /content/:cid',
  'GET /content/:cid/ticket',
  'POST /tickets',
  'POST /wants',
  'DELETE /wants/:id',
  'POST /downloads',
  'POST /downloads/:id/pause',
  'POST /downloads/:id/resume',
  'DELETE /downloads/:id',
  'POST /values',
  'DELETE /values',
  'PUT /files',
  'POST /drops',
  'PUT /drops/:id/files',
  'POST /drops/:id/share'
])

/** Outside of the API, where each address takes all methods alike. */
const ELSEWHERE: Readonly<Record<string, Role>> = {
  '/metrics': 'viewer',
  '/logout': 'viewer',
  '/index': 'viewer',
  '/show_files': 'viewer',
  '/update_neighbors': 'viewer',
  '/finger_table': 'viewer',
  '/get_predecessor': 'viewer',
  '/get_successor': 'viewer',
  '/search': 'user',
  '/search_file': 'user',
  '/put': 'user',
  '/get': 'user',
  '/download_file': 'user'
}

/** @param url - of the route; @param prefix - of the API */
export function leastRole(method: string, url: string, prefix: string): Role {
  if (!url.startsWith(`${prefix}/`)) return ELSEWHERE[url] ?? 'admin'
  const path = url.slice(prefix.length)
  const route = `${method === 'HEAD' ? 'GET' : method} ${path}`
  if (VIEWED.has(route)) return 'viewer'
  return USED.has(route) ? 'user' : 'admin'
}

export function isAtLeast(role: Role, least: Role): boolean {
  return ROLES.indexOf(role) >= ROLES.indexOf(least)
}

/** @throws HttpError `forbidden` */
export function checkRole(role: Role, least: Role): void {
  if (!isAtLeast(role, least))
    throw new HttpError('forbidden', `this needs the role ${least}; you are ${role}`)
}

/** Where a download goes is a path of this machine. @throws HttpError `forbidden` */
export function checkDownload(role: Role, request: { output?: unknown; onExists?: unknown }): void {
  if (role === 'admin') return
  if (request.output !== undefined || request.onExists === 'overwrite')
    throw new HttpError(
      'forbidden',
      `only an admin chooses where a download goes, or overwrites files; you are ${role}`
    )
}
