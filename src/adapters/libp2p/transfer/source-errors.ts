/**
 * Converts errors of a file stream into the `SourceError`s that a download receives.
 */
import { SourceError } from '../../../swarm/index.ts'
import { StreamError } from '../streams.ts'

/** Returns the error for a protocol violation by the server. */
export function protocolError(reason: string): SourceError {
  return new SourceError({ code: 'protocol', reason })
}

export function toSourceError(error: unknown): SourceError {
  if (error instanceof SourceError) return error
  if (error instanceof StreamError) {
    const { code } = error.fault
    if (code === 'frame-too-long')
      return new SourceError({ code: 'protocol', reason: code }, { cause: error })
    return new SourceError({ code: 'closed', reason: error.message }, { cause: error })
  }
  if (Error.isError(error) && error.name === 'WireError') {
    return new SourceError({ code: 'protocol', reason: 'malformed' }, { cause: error })
  }
  return new SourceError({ code: 'closed', reason: String(error) }, { cause: error })
}
