/**
 * What sharing a file or folder would offer, and what not and why.
 */

import { basename } from 'node:path'
import { withReason } from '../../base/reasons.ts'
import type { SharePreview } from '../api/api.ts'
import { isWithheld, type PrivacyVerdict, WITHHELD } from './privacy/verdicts.ts'
import type { FoundFile, ScanOptions, ShareScanner } from './share-ports.ts'

/** @param real - path of it, without symlinks */
export async function* previewOf(
  real: string,
  scanner: Pick<ShareScanner, 'preview'>,
  options: ScanOptions,
  judge: (found: FoundFile) => PrivacyVerdict
): AsyncGenerator<SharePreview> {
  const sum = { files: 0, bytes: 0, ignored: 0, refused: 0 }
  for await (const seen of scanner.preview(real, options)) {
    const verdict = seen.kind === 'file' ? judge(seen) : 'own'
    const found =
      seen.kind === 'file' && isWithheld(verdict)
        ? { kind: 'error' as const, path: seen.path, ...WITHHELD[verdict] }
        : seen
    switch (found.kind) {
      case 'file':
        sum.files++
        sum.bytes += found.file.size
        yield { type: 'file', path: found.path || basename(real), size: found.file.size }
        break
      case 'ignored':
        sum.ignored++
        yield { type: 'ignored', path: found.path, reason: found.reason }
        break
      case 'error':
        sum.refused++
        yield {
          type: 'refused',
          path: found.path || basename(real),
          message: found.message,
          ...withReason(found.reason)
        }
        break
      case 'remark':
        yield { type: 'remark', message: found.message }
    }
  }
  yield { type: 'done', ...sum }
}
