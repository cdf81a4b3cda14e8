/**
 * The selected rows of a list or grid. Shift selects a range, including rows that are not loaded yet.
 */

import { useMemo, useRef, useState } from 'preact/hooks'
import { remoteFolderPath } from '../../base/hit-folders.ts'
import { itemsOf } from '../files/pager.ts'
import {
  descendantPredicate,
  type FileListRow,
  foldersToListBeforeDeselect,
  rowOf,
  rowsOfLines,
  type VisibleRow,
  withoutRows
} from '../files/rows.ts'
import { showErrorToast } from '../ui/toast.tsx'

const LIST_TIMEOUT_MS = 30_000

export type SelectedRows = ReadonlyMap<string, FileListRow>

export interface RowSelection {
  /** The selected rows, by key. */
  selected: SelectedRows
  /** Whether the row or one of its ancestor folders is selected. */
  has(row: FileListRow | undefined): boolean
  update(change: (current: SelectedRows) => SelectedRows): void
  clear(): void
  /**
   * Toggles the line at index `at`. With `isRange`, all lines between it and the last toggled line get the
   * same new state.
   */
  toggle(lines: readonly VisibleRow[], at: number, isRange: boolean): void
  /** Selects or deselects `lines`. @param all - every line of the list */
  set(lines: readonly VisibleRow[], isOn: boolean, all?: readonly VisibleRow[]): void
}

/** @param load - fetches the top-level rows from `from` up to `to` */
export function useSelection(load?: (from: number, to: number) => Promise<FileListRow[]>): RowSelection {
  const [selected, update] = useState<SelectedRows>(new Map())
  const anchor = useRef<string>(undefined)
  const anchorIndex = useRef(-1)
  const isInside = useMemo(() => descendantPredicate(selected.values()), [selected])
  const has = (row: FileListRow | undefined): boolean =>
    row !== undefined && (selected.has(row.key) || isInside(row))
  const fail = (error: unknown): void => {
    showErrorToast(error)
    // Resets the checkbox that the browser has already toggled.
    update(current => new Map(current))
  }
  const set = (lines: readonly VisibleRow[], isOn: boolean, all = lines): void => {
    const apply = async (rows: readonly FileListRow[]): Promise<void> => {
      const shown = rowsOfLines(all)
      const folders = isOn ? [] : foldersToListBeforeDeselect([...selected.values()], rows, shown)
      const others = folders.length === 0 ? shown : [...shown, ...(await hiddenRows(folders, shown))]
      update(current => {
        const next = isOn ? [...current.values(), ...rows] : withoutRows([...current.values()], rows, others)
        return new Map(next.map(row => [row.key, row]))
      })
    }
    const known = rowsOfLines(lines)
    const missing = lines.filter(({ row }) => row === undefined)
    const [first, last] = [missing[0], missing.at(-1)]
    if (first && last && load)
      load(first.index, last.index + 1)
        .then(rows => apply([...known, ...rows]))
        .catch(fail)
    else apply(known).catch(fail)
  }
  const toggle = (lines: readonly VisibleRow[], at: number, isRange: boolean): void => {
    const { key, row, index } = lines[at] as VisibleRow
    // The anchor is the last toggled line. Its listing page may have been unloaded since, in which case the
    // line is matched by index.
    const isAnchor = (line: VisibleRow): boolean =>
      line.row ? line.key === anchor.current : line.index === anchorIndex.current
    const from = isRange ? lines.findIndex(isAnchor) : -1
    const other = from < 0 ? at : from
    anchor.current = key
    anchorIndex.current = index
    set(lines.slice(Math.min(at, other), Math.max(at, other) + 1), !has(row), lines)
  }
  return { selected, has, update, clear: () => update(new Map()), toggle, set }
}

async function hiddenRows(
  folders: ReadonlyArray<Pick<FileListRow, 'place' | 'path'>>,
  shown: readonly FileListRow[]
): Promise<FileListRow[]> {
  const known = new Set(shown.map(({ place, path }) => remoteFolderPath(place, path)))
  const rows: FileListRow[] = []
  for (const folder of folders)
    for await (const item of itemsOf(folder, AbortSignal.timeout(LIST_TIMEOUT_MS)))
      rows.push(rowOf(item, folder.place, Date.now()))
  return rows.filter(({ key }) => !known.has(key))
}
