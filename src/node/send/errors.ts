/**
 * Ways in which a send ends without having delivered everything.
 */
import { listed, NodeError } from '../api/errors.ts'

/** Files were modified, deleted or became unreadable after they were selected. */
export class FilesChanged extends NodeError {
  /** As the receiver knows them. */
  readonly paths: readonly string[]
  readonly total: number

  constructor(paths: readonly string[], total = paths.length) {
    const message = `${listed(paths, total)} changed or disappeared during the transfer; it must be sent again`
    super({ code: 'incomplete', message })
    this.paths = paths
    this.total = total
  }
}
