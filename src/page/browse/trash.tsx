/**
 * Moves the user's own files in a group folder to the trash, with undo.
 */
import { useSignalEffect } from '@preact/signals'
import { useState } from 'preact/hooks'
import type { GroupFolder } from '../../node/api/group-folder-shapes.ts'
import type { ListingItem } from '../../node/api/listing-shapes.ts'
import { callApi } from '../api/client.ts'
import { peerDisplayName, status } from '../api/live.ts'
import { albumStrings } from '../files/words.ts'
import { browserUploadStatus } from '../shares/dropped.ts'
import { ErrorMessage } from '../ui/async-value.tsx'
import { type ErrorText, useAction } from '../ui/attempt.ts'
import { uiStrings } from '../words/ui-strings.ts'

export interface TrashActions {
  outcome: string
  problem: ErrorText
  isBusy: boolean
  add(items: ReadonlyArray<Pick<ListingItem, 'path'>>): void
  /** Undoes the latest deletion that has not been undone. Undefined if there is none. */
  undo: (() => void) | undefined
}

interface Deletion {
  paths: string[]
  trashed: string[]
}

export function useTrash(folder: GroupFolder | undefined, onChange: () => void): TrashActions {
  const id = folder?.id ?? ''
  const w = albumStrings.value
  const { problem, isBusy, run } = useAction()
  const [deletions, setDeletions] = useState<readonly Deletion[]>([])
  const [outcome, setOutcome] = useState('')
  // The result of a deletion would seem to be about the files that are added after it.
  useSignalEffect(() => {
    if (browserUploadStatus.value?.state !== 'added') return
    setOutcome('')
    setDeletions([])
  })

  const move = async (verb: 'trash' | 'untrash', paths: string[]): Promise<string[]> =>
    (await callApi(`POST /group/folders/:id/${verb}`, { params: { id }, body: { paths } }).finally(onChange))
      .paths
  const add = async (paths: string[]): Promise<void> => {
    setDeletions([...deletions, { paths, trashed: await move('trash', paths) }])

    const notice = folder?.isInbox ? [uiStrings.value.folders.staysWith(peerDisplayName(folder.creator))] : []
    setOutcome([w.deleted(paths.length), ...notice].join(' '))
  }
  const undo = async ({ paths, trashed }: Deletion): Promise<void> => {
    const renamed = (await move('untrash', trashed)).flatMap((path, i) =>
      path.normalize() === paths[i] ? [] : `${uiStrings.value.savedAs(paths[i] ?? '', path)}.`
    )
    setDeletions(deletions.slice(0, -1))
    setOutcome([w.restored(paths.length), ...renamed].join(' '))
  }
  const last = deletions.at(-1)
  return {
    outcome,
    problem,
    isBusy,
    add: items => run(() => add(items.map(({ path }) => path))),
    undo: last && (() => run(() => undo(last)))
  }
}

/**
 * Deletes the items that this node added. Only files in a group folder have an author, so the button appears
 * only there.
 */
export function DeleteButton({ trash, items }: { trash: TrashActions; items: readonly ListingItem[] }) {
  const w = albumStrings.value
  const own = items.filter(({ author }) => author !== undefined && author.peerId === status.value?.peerId)
  if (own.length === 0) return null
  return (
    <button type="button" aria-disabled={trash.isBusy} onClick={() => trash.add(own)}>
      {own.length === items.length ? w.delete : w.deleteOwn(own.length)}
    </button>
  )
}

/** Shows the result of a deletion inline, because a toast would be unreachable while the viewer is open. */
export function DeletionResult({ trash: { outcome, problem, isBusy, undo } }: { trash: TrashActions }) {
  if (outcome === '' && problem === '') return null
  return (
    <div class="trashed">
      <p role="status">
        <bdi>{outcome}</bdi>{' '}
        {undo && (
          <button type="button" class="link" aria-disabled={isBusy} onClick={undo}>
            {albumStrings.value.undo}
          </button>
        )}
      </p>
      <ErrorMessage text={problem} />
    </div>
  )
}
