/**
 * Previews which files a share of a path would include, and which it would exclude and why.
 */

import { basename } from 'node:path'
import { withReason } from '../../../base/reasons.ts'
import type { SharePreview } from '../../api/api.ts'
import { isWithheld, type PrivacyVerdict, WITHHELD_ERRORS } from './privacy/verdicts.ts'
import type { FoundFile, ScanOptions, ShareScanner } from './share-ports.ts'
import { documentFormatOf } from './text/formats.ts'

/** @param real - the real path of the file or folder */
export async function* previewOf(
  real: string,
  scanner: Pick<ShareScanner, 'preview'>,
  options: ScanOptions,
  classify: (found: FoundFile) => PrivacyVerdict
): AsyncGenerator<SharePreview> {
  const totals = { files: 0, bytes: 0, ignored: 0, refused: 0, documents: 0 }
  for await (const seen of scanner.preview(real, options)) {
    const verdict = seen.kind === 'file' ? classify(seen) : 'own'
    const found =
      seen.kind === 'file' && isWithheld(verdict)
        ? { kind: 'error' as const, path: seen.path, ...WITHHELD_ERRORS[verdict] }
        : seen
    switch (found.kind) {
      case 'file':
        totals.files++
        if (documentFormatOf(found.path || real) !== undefined) totals.documents++
        totals.bytes += found.file.size
        yield { type: 'file', path: found.path || basename(real), size: found.file.size }
        break
      case 'ignored':
        totals.ignored++
        yield { type: 'ignored', path: found.path, reason: found.reason }
        break
      case 'error':
        totals.refused++
        yield {
          type: 'refused',
          path: found.path || basename(real),
          message: found.message,
          ...withReason(found.reason)
        }
        break
      case 'remark':
        yield { type: 'remark', message: found.message, ...(found.isAboutRule && { isAboutRule: true }) }
    }
  }
  yield { type: 'done', ...totals }
}
