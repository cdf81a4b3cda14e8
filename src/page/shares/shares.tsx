/**
 * The "My shares" view: this node's shares and their audiences.
 */

import { useEffect, useState } from 'preact/hooks'
import type { Audience, Share } from '../../node/api/api.ts'
import { callApi, isAdmin, isViewer } from '../api/client.ts'
import { groupSubfolders } from '../api/folders.ts'
import { peers, replicasRevision, shares, status } from '../api/live.ts'
import { ifAgreed } from '../ui/ask.tsx'
import { type ErrorText, explainError, explainWarning } from '../ui/attempt.ts'
import { BrowseLink } from '../ui/browse-link.tsx'
import { copyText } from '../ui/copy.tsx'
import { extensionLabelOf } from '../ui/kinds.ts'
import { ShowInFolder } from '../ui/local-actions.tsx'
import { PaginationButtons, paginate } from '../ui/pagination.tsx'
import { FileKindBadge, ProgressStrip } from '../ui/parts.tsx'
import { pieceStatesFromFraction } from '../ui/shapes.ts'
import { showErrorToast, showWarningToast } from '../ui/toast.tsx'
import { uiStrings } from '../words/ui-strings.ts'
import { AudienceDialog, audienceLabel } from './audience.tsx'
import { exclusionText } from './exclusion-text.ts'
import { ConfirmDeletions, LocateShare, RecoverFilesPrompt } from './moved.tsx'
import { OtherServedContent } from './other-served-content.tsx'
import { ReplicaLists } from './replica-lists.tsx'
import { replicas, requestReplicas } from './replicas.ts'
import { SendPanel } from './send-panel.tsx'
import { ShareDocuments } from './share-documents.tsx'
import { textStrings } from './text-words.ts'
import { UnpublishedFiles } from './unpublished-files.tsx'

/** The maximum number of files listed as not shared. */
const MAX_ERRORS_SHOWN = 20
/** Matches the path of a share that was made from files dropped on the web interface. */
const DROPPED = /[\\/]dropped[\\/][^\\/]+$/

export function MyShares() {
  const w = uiStrings.value
  const all = shares.value.filter(({ reshared, path }) => !(reshared && groupSubfolders.value.has(path)))
  const [page, setPage] = useState(0)
  const { from, visible } = paginate(all, page)
  const errors = all.flatMap(share =>
    share.errors.map(error => ({
      ...error,
      path: error.path || share.name,
      id: share.id,
      absolute: `${share.path}/${error.path}`
    }))
  )
  const more = all.reduce((sum, { moreErrors }) => sum + moreErrors, 0)
  // A new peer may offer space for backups.
  useEffect(() => void replicasRevision.value++, [peers.value.length])
  return (
    <div class="my-shares">
      <h1 class="unseen">{w.myShares}</h1>
      <SendPanel />
      <section class="mine-here">
        <header>
          <h2>{w.youShare(all.length)}</h2>
          {!isViewer.value && <p>{isAdmin.value ? w.shareHelp : w.userDropHelp}</p>}
        </header>
        <ul class="rows">
          {visible.map(share => (
            <ShareRow key={share.id} share={share} />
          ))}
        </ul>
        <PaginationButtons label={w.myShares} from={from} count={all.length} onPageChange={setPage} />
        {errors.length > 0 && (
          <div class="errors">
            <h3 class="trouble">{w.notShared(errors.length + more)}</h3>
            <ul>
              {errors.slice(0, MAX_ERRORS_SHOWN).map(({ id, path, absolute, ...error }) => (
                <li key={`${id} ${path}`}>
                  <span>
                    <bdi>{exclusionText({ path, ...error }, w)}</bdi>
                  </span>
                  {isAdmin.value && error.reason === 'received-privately' && (
                    <button
                      type="button"
                      class="link"
                      aria-label={`${w.received.release}: ${path}`}
                      onClick={() =>
                        void callApi('POST /shares', { body: { path: absolute, withPrivate: true } }).catch(
                          showErrorToast
                        )
                      }
                    >
                      {w.received.release}
                    </button>
                  )}
                  {isAdmin.value && error.reason !== 'received-privately' && (
                    <button
                      type="button"
                      class="link"
                      onClick={() =>
                        void callApi('POST /shares/scan', { body: { id } }).catch(showErrorToast)
                      }
                    >
                      {w.tryNow}
                    </button>
                  )}
                </li>
              ))}
            </ul>
            {isAdmin.value &&
              errors.some(
                ({ reason }) => reason === 'private-list-damaged' || reason === 'not-in-backup'
              ) && (
                <button
                  type="button"
                  onClick={() =>
                    void ifAgreed(w.received.confirmSure, w.received.confirm, () =>
                      callApi('POST /shares/confirm')
                    ).catch(showErrorToast)
                  }
                >
                  {w.received.confirm}
                </button>
              )}
          </div>
        )}
        {isAdmin.value && <OtherServedContent />}
        <ReplicaLists />
      </section>
    </div>
  )
}

function ShareRow({ share }: { share: Share }) {
  const w = uiStrings.value
  const [notice, setNotice] = useState<ErrorText>('')
  const { id, path, files, bytes, cid, state, progress, warning, remarks } = share
  const album = groupSubfolders.value.get(path)
  const { name } = album ?? share
  const attempt = (work: Promise<unknown>): void => {
    work.catch(error => setNotice(explainError(error)))
  }
  const isFile =
    !album && (files === 1 || (files === 0 && state === 'paused')) && extensionLabelOf(name) !== ''
  const isMissing = state === 'paused' && share.pending === 0 && !share.reshared
  const isReplaced = !isMissing && share.reason === 'folder-replaced' && !share.kept?.isFetching
  const canRequestReplicas =
    replicas.value.isSpaceOffered &&
    cid !== null &&
    share.to === 'all' &&
    !replicas.value.replicas.some(each => each.isOwn && each.cid === cid)
  const stop = (): void => {
    const sure = share.reshared ? w.unshareDownloadSure : w.unshareSure
    const question = DROPPED.test(path) ? w.unshareDropSure(name, path) : sure(name)
    const unshare = async (): Promise<void> => {
      // Unlike its id, the path of Downloads also covers the follows and queued downloads inside it.
      const params = { id: share.reshared && isAdmin.value ? path : id }
      if ((await callApi('DELETE /shares/:id', { params })).isStillListed) showWarningToast(w.notWithdrawn)
    }
    attempt(ifAgreed(withReplicaNote(question, share), w.unshare, unshare))
  }
  const release = (): void => {
    const publish = () => callApi('POST /shares', { body: { path, withPrivate: true } })
    attempt(ifAgreed(w.received.releaseSure(name), w.received.releaseAll, publish))
  }
  const switchReceived = (): void => {
    const includeReceived = share.includeReceived !== true
    const change = () => callApi('POST /shares', { body: { path, includeReceived } })
    attempt(includeReceived ? ifAgreed(w.received.includeSure(name), w.received.include, change) : change())
  }
  const hasReceived = share.errors.some(({ reason }) => reason === 'received-privately')
  const copyLink = async (): Promise<void> => {
    const link = callApi('GET /link', { query: { target: path } }).then(({ plainLink }) => plainLink)
    const { reach, group } = status.value ?? {}
    const limit =
      reach?.by === 'lan'
        ? ` ${w.internet.linkLocal} ${group ? w.internet.seeGroup : w.internet.sendInstead}`
        : ''
    setNotice((await copyText(link)) ? w.linkCopied + limit : '')
  }
  return (
    <li class="row">
      <FileKindBadge kind={isFile ? 'other' : 'folder'} label={extensionLabelOf(name)} />
      <div class="what">
        <b title={path}>
          <BrowseLink at={album?.place ?? 'shares'} path={album || isFile ? '' : name}>
            <bdi>{name}</bdi>
          </BrowseLink>
        </b>
        {progress !== null && (
          <ProgressStrip pieces={pieceStatesFromFraction(progress.bytesDone / (bytes || 1), true)} />
        )}
        <p>{stateOf(share, w)}</p>
        {share.reshared && <p>{w.served.reshared}</p>}
        {share.includeReceived && <p>{w.received.included}</p>}
        {share.tags && <p>{w.tags.shared}</p>}
        {isAdmin.value && share.suggestsTags && <p>{w.tags.suggested}</p>}
        {share.documents && <ShareDocuments documents={share.documents} />}
        {isAdmin.value && share.suggestsText && <p>{textStrings.value.suggested}</p>}
        {warning !== null && <p>{explainWarning({ message: warning, reason: share.reason })}</p>}
        {remarks.map(remark => (
          <p key={remark}>{explainWarning(remark, w.remarkOf(remark))}</p>
        ))}
        {isAdmin.value && (isMissing || isReplaced) && (
          <div class="acts">
            <LocateShare share={share} />
            {isReplaced && <ConfirmDeletions id={id} name={name} />}
          </div>
        )}
        {isAdmin.value && !(album && isMissing) && <RecoverFilesPrompt share={share} name={name} />}
        <UnpublishedFiles share={share} attempt={attempt} />
        {notice !== '' && <p>{notice}</p>}
        <p class="acts">
          {cid !== null && !isViewer.value && (
            <button
              type="button"
              class="link"
              aria-label={`${w.copyLink}: ${name}`}
              onClick={() => attempt(copyLink())}
            >
              {w.copyLink}
            </button>
          )}
          {!isMissing && <ShowInFolder id={id} name={name} />}
          {isAdmin.value && canRequestReplicas && (
            <button
              type="button"
              class="link"
              aria-label={`${w.copies.order}: ${name}`}
              onClick={() => attempt(ifAgreed(w.copies.ownHelp, w.copies.order, () => requestReplicas(path)))}
            >
              {w.copies.order}
            </button>
          )}
          {isAdmin.value && hasReceived && (
            <button type="button" class="link" onClick={release}>
              {w.received.releaseAll}
            </button>
          )}
          {isAdmin.value && (hasReceived || share.includeReceived) && (
            <button type="button" class="link" onClick={switchReceived}>
              {share.includeReceived ? w.received.exclude : w.received.include}
            </button>
          )}
          {isAdmin.value && (share.hasMusic || share.tags) && (
            <button
              type="button"
              class="link"
              onClick={() => attempt(callApi('POST /shares', { body: { path, tags: !share.tags } }))}
            >
              {share.tags ? w.tags.stop : w.tags.start}
            </button>
          )}
          {isAdmin.value && (share.hasDocuments || share.text) && (
            <button
              type="button"
              class="link"
              onClick={() => attempt(callApi('POST /shares', { body: { path, text: !share.text } }))}
            >
              {share.text ? textStrings.value.stop : textStrings.value.start}
            </button>
          )}
          {isAdmin.value && state !== 'ready' && progress !== null && (
            <button type="button" class="link" onClick={() => attempt(callApi('POST /shares/pause'))}>
              {w.pause}
            </button>
          )}
          {isAdmin.value && state === 'paused' && share.pending > 0 && (
            <button type="button" class="link" onClick={() => attempt(callApi('POST /shares/resume'))}>
              {w.resume}
            </button>
          )}
          {isAdmin.value && (
            <button type="button" class="link" aria-label={`${w.unshare}: ${name}`} onClick={stop}>
              {w.unshare}
            </button>
          )}
        </p>
      </div>
      {isAdmin.value ? (
        <AudienceButton share={share} />
      ) : (
        <p>
          <bdi>{`${w.seenBy}: ${audienceLabel(share.to)}`}</bdi>
        </p>
      )}
    </li>
  )
}

/** Whether other nodes hold unencrypted replicas of the share, or of a path in it. They keep serving them whatever happens to the share. */
function hasPublicReplicas({ cid, path }: Share): boolean {
  return replicas.value.replicas.some(
    put =>
      put.isOwn &&
      put.isEncrypted !== true &&
      put.holders.length > 0 &&
      (put.cid === cid || ['/', '\\'].some(sep => `${put.path}${sep}`.startsWith(path + sep)))
  )
}

function withReplicaNote(question: string, share: Share): string {
  return hasPublicReplicas(share) ? `${question} ${uiStrings.value.copies.stayPublic}` : question
}

function stateOf(
  { state, files, bytes, hashed, pending, progress }: Share,
  w: typeof uiStrings.value
): string {
  if (state === 'paused') return pending > 0 ? w.hashingPaused : w.awayShare
  if (progress !== null && pending > 0) {
    const left = progress.etaS === null ? '' : w.readingLeft(w.f.duration(progress.etaS))
    return w.reading(w.f.number(hashed), w.files(hashed + pending), left)
  }
  return `${w.files(files)}, ${w.f.bytes(bytes)}.`
}

function AudienceButton({ share }: { share: Share }) {
  const w = uiStrings.value
  const [isOpen, setOpen] = useState(false)
  const { id, to } = share
  const { name } = groupSubfolders.value.get(share.path) ?? share
  const change = async (next: Audience): Promise<void> => {
    await callApi('PATCH /shares/:id', { params: { id }, body: { to: next } })
    setOpen(false)
  }

  return (
    <>
      <button
        type="button"
        class="audience"
        aria-haspopup="dialog"
        aria-label={`${w.seenBy}: ${name}: ${audienceLabel(to)}`}
        onClick={() => setOpen(true)}
      >
        <bdi>{audienceLabel(to)}</bdi>
      </button>
      {isOpen && (
        <AudienceDialog
          name={name}
          current={to}
          note={hasPublicReplicas(share) ? w.copies.stayPublic : undefined}
          onShare={change}
          onClose={() => setOpen(false)}
        />
      )}
    </>
  )
}
