/**
 * The minimum role for each route. A route without one requires `admin`, so a new route is restricted by
 * default.
 *
 * The role `user` may work with files on the network, but never with local paths, which would expose the
 * entire machine.
 */
import { ROLES, type Role } from '../../../node/api/account-shapes.ts'
import { OPERATIONS, type Operation } from '../../../node/api/operations.ts'
import { HttpError } from '../errors.ts'

/** Minimum roles for the routes outside the API prefix. They apply to every HTTP method. */
const ROOT_ROUTE_ROLES: Readonly<Record<string, Role>> = {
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
  // The handler requires `admin` if the request contains a local path.
  '/upload_file': 'user',
  '/get': 'user',
  '/download_file': 'user'
}

/**
 * @param url - the route's URL pattern
 * @param prefix - the API's path prefix
 */
export function minimumRole(method: string, url: string, prefix: string): Role {
  if (!url.startsWith(`${prefix}/`)) return ROOT_ROUTE_ROLES[url] ?? 'admin'
  const operations: Partial<Record<string, Operation>> = OPERATIONS
  return operations[`${method === 'HEAD' ? 'GET' : method} ${url.slice(prefix.length)}`]?.role ?? 'admin'
}

export function hasMinimumRole(role: Role, minimum: Role): boolean {
  return ROLES.indexOf(role) >= ROLES.indexOf(minimum)
}

/** @throws HttpError `forbidden` */
export function checkRole(role: Role, minimum: Role): void {
  if (!hasMinimumRole(role, minimum))
    throw new HttpError('forbidden', `this action requires the role ${minimum}; your role is ${role}`)
}

/**
 * Allows only an admin to choose a download's destination, which is a local path, or to overwrite files.
 *
 * @throws HttpError `forbidden`
 */
export function authorizeDownload(role: Role, request: { output?: unknown; onExists?: unknown }): void {
  if (role === 'admin') return
  if (request.output !== undefined || request.onExists === 'overwrite')
    throw new HttpError(
      'forbidden',
      `only an admin can choose the destination of a download or overwrite files; your role is ${role}`
    )
}
