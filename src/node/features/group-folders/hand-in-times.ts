/**
 * Dates a member's hand-ins by their content, so that fetching a file again changes no time. Pure.
 */
import type { DownloadedFileRow } from '../../files/downloaded-files/downloaded-file-index.ts'
import type { Subfolder } from './folder-ports.ts'

type HandInTime = Pick<Subfolder, 'arrivedAt' | 'checkedAt' | 'contents'>
type Row = Pick<DownloadedFileRow, 'wanted' | 'written' | 'state'>

/** The end of a cid that is stored: 80 bits of its hash. */
const STORED_CID_LENGTH = 16

/**
 * @param updatedAt - when an update last wrote files to the subfolder, if that is still known
 * @param rows - reads the subfolder's files
 */
export function handInTimeOf(
  stored: HandInTime,
  updatedAt: number | undefined,
  rows: () => Row[]
): HandInTime {
  const { arrivedAt, checkedAt, contents } = stored
  const isUnrecorded = arrivedAt !== undefined && contents === undefined
  if (!isUnrecorded && (updatedAt ?? checkedAt) === checkedAt) return { arrivedAt, checkedAt, contents }

  const all = rows()
  const known = new Set(contents)
  // A conflict keeps the creator's file in place, and saves the member's beside it.
  const arrived = all.flatMap(({ wanted, written, state }) => keyOf(state === 'conflict' ? wanted : written))
  if (!isUnrecorded && arrived.every(key => known.has(key)))
    return { arrivedAt, checkedAt: updatedAt, contents }

  // A file that the creator has removed is still wanted, and will be fetched again.
  const awaited = all.flatMap(({ wanted }) => keyOf(wanted)).filter(key => known.has(key))
  return {
    arrivedAt: isUnrecorded ? arrivedAt : updatedAt,
    checkedAt: updatedAt,
    contents: [...new Set([...arrived, ...awaited])]
  }
}

function keyOf(content: { cid: string } | null): string[] {
  return content === null ? [] : [content.cid.slice(-STORED_CID_LENGTH)]
}
