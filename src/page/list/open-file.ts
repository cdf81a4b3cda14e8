/**
 * Opens the files that the viewer cannot show: a track starts in the player, and a PDF opens in a new tab.
 */
import { checkTicket, requestPreviewUrl } from '../api/client.ts'
import { pdfUrl } from '../files/previewed-file.ts'
import { type FileListRow, isReadable, isTrack } from '../files/rows.ts'
import { play } from '../player/playback.ts'
import { showErrorToast } from '../ui/toast.tsx'
import { isWideViewport } from '../ui/wide.ts'

/** Must be called during the user's click. Returns false if the file is left to the viewer. */
export function openOutsideViewer(row: FileListRow): boolean {
  const { target, mime } = row
  if (target === null || !isReadable(row)) return false
  if (isTrack(row) && isWideViewport.value) {
    play([row])
    return true
  }

  // Browsers block a tab that a script opens after a delay.
  const tab = mime === 'application/pdf' ? open('', '_blank') : null
  if (tab === null) return false

  tab.opener = null
  showPdf(target, row, tab).catch(error => {
    tab.close()
    showErrorToast(error)
  })
  return true
}

async function showPdf(target: string, row: FileListRow, tab: Window): Promise<void> {
  const url = await requestPreviewUrl(target)
  await checkTicket(url)
  tab.location.replace(pdfUrl(url, row))
}
