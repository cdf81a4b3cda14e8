/**
 * The conflicts of a followed or downloaded folder, each with the choice between its two versions.
 */
import type { Follow } from '../../node/api/api.ts'
import type { ResolveConflictRequest } from '../../node/api/follow-shapes.ts'
import { ErrorMessage } from '../ui/async-value.tsx'
import { useErrorCapture } from '../ui/attempt.ts'
import { ExpandableList } from '../ui/lines.tsx'
import { uiStrings } from '../words/ui-strings.ts'

interface ConflictsProps {
  conflicts: Follow['conflicts']
  /** The folder to which the shown paths are relative. */
  root: string
  resolve(request: ResolveConflictRequest): Promise<unknown>
}

export function Conflicts({ conflicts, root, resolve }: ConflictsProps) {
  const w = uiStrings.value.follow
  const [problem, attempt] = useErrorCapture()

  const inside = (file: string): string => (file.startsWith(root) ? file.slice(root.length + 1) : file)
  const choice = (path: string, keep: ResolveConflictRequest['keep']) => (
    <button
      type="button"
      aria-label={`${w.keep[keep]}: ${inside(path)}`}
      onClick={() => attempt(resolve({ path, keep }))}
    >
      {w.keep[keep]}
    </button>
  )

  return (
    <>
      <ExpandableList
        items={conflicts.map(({ path, savedAs }) => (
          <div key={path} class="problem">
            <p class="trouble">
              <bdi>
                {savedAs === null
                  ? w.conflictDeleted(inside(path))
                  : w.conflict(inside(path), inside(savedAs))}
              </bdi>
            </p>
            <div class="acts">
              {choice(path, 'mine')}
              {choice(path, 'theirs')}
            </div>
          </div>
        ))}
      />
      <ErrorMessage text={problem} />
    </>
  )
}
