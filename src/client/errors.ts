/**
 * Command errors, and the single format in which they are printed.
 */
import {
  isDiskFailure,
  problemOf,
  type Reason,
  reasonOf,
  unwrapSuppressedError,
  withReason
} from '../base/reasons.ts'
import { type NameSearch, NodeError } from '../node/api/errors.ts'

export interface ErrorReport {
  type: 'error'
  code: string
  message: string
  field?: string
  reason?: Reason
  search?: NameSearch
}

/** An error with a code from `exit-codes.ts`. */
export class CliError extends Error {
  override readonly name = 'CliError'
  readonly code: string
  readonly field: string | undefined
  readonly reason: Reason | undefined
  readonly search: NameSearch | undefined

  /** `options.reason` defaults to the reason of `options.cause`. */
  constructor(
    code: string,
    message: string,
    options: ErrorOptions & {
      field?: string | undefined
      reason?: Reason | undefined
      search?: NameSearch | undefined
    } = {}
  ) {
    super(message, options)
    this.code = code
    this.field = options.field
    this.search = options.search
    this.reason = options.reason ?? reasonOf(options.cause)
  }
}

const DISK_ERRORS = new Set(['EACCES', 'EPERM', 'ENOSPC', 'EROFS', 'EDQUOT', 'EIO'])

export function errorReport(thrown: unknown): ErrorReport {
  const error = unwrapSuppressedError(thrown)
  if (error instanceof NodeError) return { type: 'error', ...error.fault }
  const { message } = problemOf(error)
  const reason = withReason(reasonOf(error))
  if (error instanceof CliError) {
    const { code, field, search } = error
    return {
      type: 'error',
      code,
      message,
      ...(field !== undefined && { field }),
      ...reason,
      ...(search && { search })
    }
  }
  const system = (error as NodeJS.ErrnoException | undefined)?.code ?? ''
  return {
    type: 'error',
    code: DISK_ERRORS.has(system) || isDiskFailure(error) ? 'disk' : 'unexpected',
    message,
    ...reason
  }
}
