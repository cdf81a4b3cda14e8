/**
 * The toolbar of actions for the selected rows.
 */

import type { ComponentChildren } from 'preact'
import { isPeerLocation, isPlayable, outermostRows, totalsOf } from '../files/rows.ts'
import { play } from '../player/playback.ts'
import { useAction } from '../ui/attempt.ts'
import { SaveToDevice } from '../ui/local-actions.tsx'
import { showErrorToast } from '../ui/toast.tsx'
import { uiStrings } from '../words/ui-strings.ts'
import { queueDownloads, saveRowsToDevice } from './actions.tsx'
import type { RowSelection } from './selection.ts'

/** @param children - further actions */
export function SelectionBar({
  selection: { selected, clear },
  children
}: {
  selection: RowSelection
  children?: ComponentChildren
}) {
  const w = uiStrings.value
  const { isBusy, run } = useAction()
  const rows = outermostRows([...selected.values()])
  const remote = rows.filter(({ place, target }) => isPeerLocation(place) && target !== null)
  const { size, isUncounted } = totalsOf(rows)
  if (rows.length === 0) return null
  return (
    <div class="doing selected">
      <p role="status">
        {w.browse.selected(rows.length, `${isUncounted ? '> ' : ''}${w.f.bytes(size)}`)}{' '}
        <button type="button" class="link" onClick={clear}>
          {w.browse.clear}
        </button>
      </p>
      <div class="acts">
        {remote.length > 0 && (
          <button
            type="button"
            class="main"
            aria-disabled={isBusy}
            onClick={() => run(async () => (await queueDownloads(remote)) && clear())}
          >
            {w.browse.getSelected}
          </button>
        )}
        {rows.some(isPlayable) && (
          <button type="button" onClick={() => play(rows)}>
            {w.player.play}
          </button>
        )}
        {children}
        <SaveToDevice
          label={rows.length === 1 && !rows[0]?.isFolder ? w.browse.save : w.browse.zip}
          save={() => void saveRowsToDevice(rows).catch(showErrorToast)}
        />
      </div>
    </div>
  )
}
