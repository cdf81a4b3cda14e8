/**
 * The debug lines of transfers. Content is named only as a public catalog lists it: a download may turn out
 * to be restricted long after its first line.
 */
import { createHmac, randomBytes } from 'node:crypto'
import { setMostRecent } from '../../base/set-most-recent.ts'
import type { Download, NodeEvent } from '../../node/api/api.ts'
import type { UploadOptions } from '../../node/network/upload/uploads.ts'
import type { NodeLog } from './node-log.ts'

/** The number of downloads whose last state is remembered. A forgotten one logs its state again. */
const MAX_DOWNLOADS = 4_096

type PublicPathOf = (cid: string) => string | undefined

export function uploadLogger(log: NodeLog, publicPathOf: PublicPathOf): UploadOptions['log'] {
  const key = randomBytes(16)

  return (peer, outcome, cid) => {
    if (!log.isDebugEnabled()) return
    if (cid === undefined) return log.debug(`upload: to ${peer}, ${outcome}`)

    // The id is keyed, so that a reader of the log cannot confirm a guessed cid.
    const id = createHmac('sha256', key).update(`${peer} ${cid}`).digest('hex').slice(0, 6)
    log.debug(`upload: ${id} of ${contentText(publicPathOf(cid))} to ${peer}, ${outcome}`)
  }
}

/** Returns an event listener that logs each change of a download's state, but not its progress. */
export function downloadLogger(log: NodeLog, publicPathOf: PublicPathOf): (event: NodeEvent) => void {
  const states = new Map<string, string>()

  return event => {
    if (event.type !== 'download:updated' || !log.isDebugEnabled()) return

    const { id, cid, restricted, decrypted } = event.download
    const state = event.removed ? 'removed from the list' : stateText(event.download)
    if (states.get(id) === state) return
    setMostRecent(states, id, state, MAX_DOWNLOADS)

    const path = restricted || decrypted || !cid ? undefined : publicPathOf(cid)
    log.debug(`download: ${id} of ${contentText(path)}, ${state}`)
  }
}

function contentText(publicPath: string | undefined): string {
  return publicPath === undefined ? 'unlisted content' : JSON.stringify(publicPath)
}

/** Omits the error message, which may name the file. */
function stateText({ state, sources, reason, waitReason }: Download): string {
  if (state === 'done') {
    const senders = sources.filter(({ bytes }) => bytes > 0)
    return [state, ...senders.map(({ bytes, peerId }) => `${bytes} bytes from ${peerId}`)].join(', ')
  }

  const text = state === 'finding' ? 'finding sources' : state
  const why = reason ?? waitReason
  return why === undefined ? text : `${text}: ${why}`
}
