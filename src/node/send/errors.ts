/**
 * Ways in which a send ends without having delivered everything.
 */
import { NodeError } from '../api/errors.ts'

/** Paths spelled out in one message; the rest are counted. */
const MAX_LISTED = 50

/** Files were modified, deleted or became unreadable after they were selected. */
export class FilesChanged extends NodeError {
  /** As the receiver knows them. */
  readonly paths: readonly string[]
  readonly total: number

  constructor(paths: readonly string[], total = paths.length) {
    const message = `${listed(paths, total)} changed or disappeared during the transfer; send it again`
    super({ code: 'incomplete', message })
    this.paths = paths
    this.total = total
  }
}

export function listed(paths: readonly string[], total = paths.length): string {
  const shown = paths.slice(0, MAX_LISTED)
  return shown.join(', ') + (total > shown.length ? ` and ${total - shown.length} more` : '')
}
