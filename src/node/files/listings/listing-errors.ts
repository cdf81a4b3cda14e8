/**
 * Errors for paths that cannot be listed or fetched.
 */
import type { ListingState } from '../../../wire/listing.ts'
import { badContentError, conflictError, formatPathList, NodeError, notFoundError } from '../../api/errors.ts'

export function pathMissingError(path: string, listing?: ListingState): NodeError {
  const why =
    listing === 'scanning'
      ? 'its owner is still scanning that share, so try again later'
      : 'it may have been renamed or removed, or its name may differ in case or accents'
  return notFoundError(`${path} was not found; ${why}`, 'path-missing')
}

export function stillScanningError(path: string): NodeError {
  const message = `${path} is still being scanned or modified by its owner; try again later, or use: p2pnode follow PEER/FOLDER`
  return new NodeError({ code: 'no-source', reason: 'not-offered', message })
}

export function ambiguousPathError(
  what: 'files' | 'shares',
  path: string,
  advice: string,
  choices: string[]
): NodeError {
  const message = `several ${what} are named ${path}; ${advice}: ${formatPathList(choices)}`
  return conflictError(message, 'ambiguous-name')
}

export function tooManyItemsError(limit: number): NodeError {
  const message = `cannot list more than ${limit} items at once; choose a subfolder, or search`
  return badContentError(message)
}
