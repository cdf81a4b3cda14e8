import { NodeError } from '../../api/errors.ts'

/**
 * A file of a folder version that its owner has since changed or removed. It does not fail the download,
 * which reports it like a file that was being written when the version was signed.
 */
export class OutdatedFileError extends NodeError {
  constructor(path: string) {
    super({ code: 'no-source', message: `${path} was changed or removed by its owner during the download` })
  }
}
