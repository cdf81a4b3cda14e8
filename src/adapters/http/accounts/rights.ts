/**
 * The least role for each route. A route without one is for administrators, so a new route is closed until it is opened.
 *
 * The role `user` works with files of the network, never with paths of this machine: those would expose all of it.
 */
import { ROLES, type Role } from '../../../node/api/account-shapes.ts'
import { OPERATIONS, type Operation } from '../../../node/api/operations.ts'
import { HttpError } from '../errors.ts'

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
  // With a path of this machine, its handler demands `admin`.
  '/upload_file': 'user',
  '/get': 'user',
  '/download_file': 'user'
}

/** @param url - of the route; @param prefix - of the API */
export function leastRole(method: string, url: string, prefix: string): Role {
  if (!url.startsWith(`${prefix}/`)) return ELSEWHERE[url] ?? 'admin'
  const operations: Partial<Record<string, Operation>> = OPERATIONS
  return operations[`${method === 'HEAD' ? 'GET' : method} ${url.slice(prefix.length)}`]?.role ?? 'admin'
}

export function isAtLeast(role: Role, least: Role): boolean {
  return ROLES.indexOf(role) >= ROLES.indexOf(least)
}

/** @throws HttpError `forbidden` */
export function checkRole(role: Role, least: Role): void {
  if (!isAtLeast(role, least))
    throw new HttpError('forbidden', `this action requires the role ${least}; your role is ${role}`)
}

/** Where a download goes is a path of this machine. @throws HttpError `forbidden` */
export function checkDownload(role: Role, request: { output?: unknown; onExists?: unknown }): void {
  if (role === 'admin') return
  if (request.output !== undefined || request.onExists === 'overwrite')
    throw new HttpError(
      'forbidden',
      `only an admin can choose the destination of a download or overwrite files; your role is ${role}`
    )
}
