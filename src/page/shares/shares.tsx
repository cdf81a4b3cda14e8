/**
 * The "My shares" view: this node's shares and their audiences.
 */

import {
  ChevronDown,
  DatabaseBackup,
  FolderUp,
  Globe,
  Link,
  Lock,
  LockOpen,
  Pause,
  Play,
  RefreshCw,
  Tags,
  TextSearch,
  Users,
  Wifi,
  X
} from 'lucide'
import { useEffect, useState } from 'preact/hooks'
import type { Audience, Share } from '../../node/api/api.ts'
import { callApi, isAdmin, isViewer } from '../api/client.ts'
import { groupFolders, groupSubfolders } from '../api/folders.ts'
import { peerNameOf, peers, replicasRevision, shares, status } from '../api/live.ts'
import { ActionButton } from '../ui/action-button.tsx'
import { ifAgreed } from '../ui/ask.tsx'
import { explainWarning } from '../ui/attempt.ts'
import { Chip } from '../ui/chip.tsx'
import { copyText } from '../ui/copy.tsx'
import { showResultInGroup } from '../ui/current-group.tsx'
import { Icon, type IconNode } from '../ui/icon.tsx'
import { iconKindOf, Kind } from '../ui/kind-icon.tsx'
import { ShowInFolder } from '../ui/local-actions.tsx'
import { PaginationButtons, paginate } from '../ui/pagination.tsx'
import { ProgressBar } from '../ui/parts.tsx'
import { pathTo, pathToFolder } from '../ui/routes.ts'
import { Row } from '../ui/row.tsx'
import { showErrorToast, showToast, showWarningToast } from '../ui/toast.tsx'
import { EmptyState, Notice, Title } from '../ui/view.tsx'
import { uiStrings } from '../words/ui-strings.ts'
import { audienceLabel, visibilityText } from './audience.tsx'
import { exclusionText } from './exclusion-text.ts'
import { ConfirmDeletions, LocateShare, RecoverFilesPrompt } from './moved.tsx'
import { AwayNotice, isAway } from './offered.tsx'
import { OtherServedContent } from './other-served-content.tsx'
import { openSharePicker } from './picking.ts'
import { ReplicaLists } from './replica-lists.tsx'
import { replicas, requestReplicas } from './replicas.ts'
import { SendPanel } from './send-panel.tsx'
import { currentSend } from './sending.ts'
import { ShareDocuments } from './share-documents.tsx'
import { ChangeAudienceDialog, containsPath, hasPublicReplicas, shareNameOf } from './share-folder.tsx'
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
      share,
      absolute: `${share.path}/${error.path}`
    }))
  )
  const more = all.reduce((sum, { moreErrors }) => sum + moreErrors, 0)
  const unconfirmed = all.filter(share =>
    share.errors.some(({ reason }) => reason === 'private-list-damaged' || reason === 'not-in-backup')
  )

  // A new peer may offer space for backups.
  useEffect(() => void replicasRevision.value++, [peers.value.length])

  return (
    <div class="my-shares">
      <Title text={w.myShares} detail={all.length > 0 && w.youShare(all.length)} />
      <SendPanel />
      <section class="mine-here">
        {all.length === 0 ? (
          currentSend.value === undefined && <NoShares />
        ) : (
          <h2 class="unseen">{w.youShare(all.length)}</h2>
        )}
        <ul class="list">
          {visible.map(share => (
            <ShareRow key={share.id} share={share} />
          ))}
        </ul>
        <PaginationButtons label={w.myShares} from={from} count={all.length} onPageChange={setPage} />
        {errors.length > 0 && (
          <Notice class="errors">
            <h3>{w.notShared(errors.length + more)}</h3>
            <ul>
              {errors.slice(0, MAX_ERRORS_SHOWN).map(({ share, path, absolute, ...error }) => (
                <li key={`${share.id} ${path}`}>
                  <span>
                    <bdi>{exclusionText({ path, ...error }, w)}</bdi>{' '}
                    {error.reason === 'received-privately' && (
                      <bdi>{w.visibility(shareNameOf(share), audienceLabel(share.to))}</bdi>
                    )}
                  </span>
                  {isAdmin.value && error.reason === 'received-privately' && (
                    <button
                      type="button"
                      class="link"
                      aria-label={`${w.received.release}: ${path}`}
                      aria-haspopup="dialog"
                      onClick={() => void releaseFile(share, path, absolute).catch(showErrorToast)}
                    >
                      {w.received.release}
                    </button>
                  )}
                  {isAdmin.value &&
                    error.reason !== 'received-privately' &&
                    error.reason !== 'other-group-folder' && (
                      <button
                        type="button"
                        class="link"
                        onClick={() =>
                          void callApi('POST /shares/scan', { body: { id: share.id } }).catch(showErrorToast)
                        }
                      >
                        {w.tryNow}
                      </button>
                    )}
                </li>
              ))}
            </ul>
            {isAdmin.value && unconfirmed.length > 0 && (
              <button
                type="button"
                onClick={() =>
                  void askToPublish(unconfirmed, w.received.confirmSure, w.received.confirm, () =>
                    callApi('POST /shares/confirm')
                  ).catch(showErrorToast)
                }
              >
                {w.received.confirm}
              </button>
            )}
          </Notice>
        )}
        {isAdmin.value && <OtherServedContent />}
        <ReplicaLists />
      </section>
    </div>
  )
}

/** Runs `publish` if the user agrees to a question that follows the audience of each share. */
function askToPublish(
  into: readonly Share[],
  question: string,
  action: string,
  publish: () => unknown
): Promise<void> {
  const audiences = into.map(share => visibilityText(shareNameOf(share), share.to))
  return ifAgreed([...audiences, question].join(' '), action, publish)
}

/** Publishes one privately received file. @param path - inside the share */
function releaseFile(share: Share, path: string, absolute: string): Promise<void> {
  const { received, groups } = uiStrings.value
  return askToPublish([share], received.releaseOneSure(path), received.release, async () => {
    await callApi('POST /shares', { body: { path: absolute, withPrivate: true } })
    showToast(groups.shared(path))
  })
}

function NoShares() {
  const w = uiStrings.value
  return (
    <EmptyState
      kind="folder"
      title={w.youShare(0)}
      text={!isViewer.value && (isAdmin.value ? w.shareHelp : w.userDropHelp)}
    >
      {isAdmin.value && <ActionButton icon={FolderUp} label={w.pickFolder} run={openSharePicker} />}
    </EmptyState>
  )
}

function ShareRow({ share }: { share: Share }) {
  const w = uiStrings.value
  const { id, path, bytes, cid, state, progress, warning, remarks } = share
  const album = groupSubfolders.value.get(path)
  const { name } = album ?? share
  const isFile = !album && share.isFile === true

  const isMissing = state === 'paused' && share.pending === 0 && !share.reshared
  const isReplaced = !isMissing && share.reason === 'folder-replaced' && !share.kept?.isFetching
  const needsAttention =
    isMissing || isReplaced || warning !== null || share.kept !== undefined || share.hasRuleWarnings === true
  const passesOn = share.hasHandIns && share.includeReceived
  const place = share.offered && share.offered !== 'group' && w.boundary.offered[share.offered]
  const detail = [passesOn && w.inbox.passesOn, stateOf(share, w), share.reshared && w.served.reshared, place]
    .filter(Boolean)
    .join(' · ')

  const details = (
    <>
      {warning !== null && <p>{explainWarning({ message: warning, reason: share.reason })}</p>}
      {remarks.map(remark => (
        <p key={remark} class={share.hasRuleWarnings && 'trouble'}>
          {explainWarning(remark, w.remarkOf(remark))}
        </p>
      ))}
      {isAdmin.value && (isMissing || isReplaced) && (
        <div class="acts">
          <LocateShare share={share} />
          {isReplaced && <ConfirmDeletions id={id} name={name} />}
        </div>
      )}
      {isAdmin.value && !(album && isMissing) && <RecoverFilesPrompt share={share} name={name} />}
      <AwayNotice share={share} name={name} />
      <UnpublishedFiles share={share} />
      {share.includeReceived && !passesOn && <p>{w.received.included}</p>}
      {share.tags && <p>{w.tags.shared}</p>}
      {isAdmin.value && share.suggestsTags && <p>{w.tags.suggested}</p>}
      {share.documents && <ShareDocuments documents={share.documents} />}
      {isAdmin.value && share.suggestsText && <p>{textStrings.value.suggested}</p>}
      <p>
        <bdi>{path}</bdi>
      </p>
    </>
  )

  return (
    <Row
      class="share"
      icon={<Kind of={iconKindOf(name, !isFile)} />}
      name={name}
      href={
        isViewer.value
          ? undefined
          : isFile
            ? pathTo('browse', { at: 'shares', open: listedPathOf(share) })
            : pathToFolder(album?.place ?? 'shares', album ? '' : listedPathOf(share))
      }
      detail={<span title={detail}>{detail}</span>}
      below={progress !== null && <ProgressBar fraction={progress.bytesDone / (bytes || 1)} />}
      person={<ShareState share={share} needsAttention={needsAttention} />}
      state={<AudienceChip share={share} name={name} />}
      action={
        cid !== null &&
        !isViewer.value && (
          <ActionButton icon={Link} label={w.copyLink} name={name} run={() => copyLink(share)} />
        )
      }
      menu={isAdmin.value && <ShareMenu share={share} name={name} isMissing={isMissing} />}
      details={details}
      isOpenAtFirst={needsAttention || remarks.length > 0 || (isAway(share) && !share.reshared)}
    />
  )
}

/** Returns the path of a shared folder in listings, which add the id to a name that several shares have. */
function listedPathOf({ id, name, listedName = name }: Share): string {
  const hasNamesake = shares.value.some(
    each => each.id !== id && (each.listedName ?? each.name) === listedName
  )
  return hasNamesake ? `${listedName}~${id}` : listedName
}

/** Shows nothing for a share that is ready. */
function ShareState({ share, needsAttention }: { share: Share; needsAttention: boolean }) {
  const w = uiStrings.value
  if (needsAttention) return <Chip tone="bad">{w.shareStates.attention}</Chip>
  if (share.state === 'paused') return <Chip tone="plain">{w.list.states.paused}</Chip>
  if (share.progress !== null)
    return (
      <Chip tone="busy" icon={RefreshCw}>
        {w.shareStates.hashing}
      </Chip>
    )
  return share.waiting?.length ? <Chip tone="wait">{w.saved.partial}</Chip> : null
}

function ShareMenu({ share, name, isMissing }: { share: Share; name: string; isMissing: boolean }) {
  const w = uiStrings.value
  const { id, path, cid, state, progress, tags, text } = share
  const canRequestReplicas =
    replicas.value.isSpaceOffered &&
    cid !== null &&
    share.to === 'all' &&
    !replicas.value.replicas.some(each => each.isOwn && each.cid === cid)

  const stop = (): Promise<unknown> => {
    const sure = share.reshared ? w.unshareDownloadSure : w.unshareSure
    const question = DROPPED.test(path) ? w.unshareDropSure(name, path) : sure(name)
    const unshare = async (): Promise<void> => {
      // Unlike its id, the path of Downloads also covers the follows and queued downloads inside it.
      const params = { id: share.reshared ? path : id }
      if ((await callApi('DELETE /shares/:id', { params })).isStillListed) showWarningToast(w.notWithdrawn)
    }
    return ifAgreed(withReplicaNote(question, share), w.unshare, unshare)
  }

  const release = (): Promise<unknown> => {
    const publish = () => callApi('POST /shares', { body: { path, withPrivate: true } })
    return askToPublish([share], w.received.releaseSure, w.received.releaseAll, publish)
  }

  const isInbox = isOfInbox(share)
  const [include, exclude] = isInbox
    ? [w.inbox.passOn, w.inbox.stopPassingOn]
    : [w.received.include, w.received.exclude]
  const switchReceived = async (): Promise<unknown> => {
    const includeReceived = share.includeReceived !== true
    const change = () => callApi('POST /shares', { body: { path, includeReceived } })
    if (!includeReceived) return await change()
    if (!isInbox) return await askToPublish([share], w.received.includeSure(name), include, change)

    if (!Array.isArray(share.to)) return showWarningToast(`${w.inbox.namedOnly} ${w.inbox.chooseDevices}`)
    return await ifAgreed(w.inbox.passOnSure(name, w.f.list(share.to.map(peerNameOf))), include, change)
  }

  const hasReceived = share.errors.some(({ reason }) => reason === 'received-privately')
  const backUp = (): Promise<unknown> =>
    ifAgreed(w.copies.ownHelp, w.copies.order, () =>
      requestReplicas(path).then(() => showResultInGroup(w.groups.backingUp(name)))
    )

  return (
    <>
      {!isMissing && <ShowInFolder id={id} name={name} />}
      {canRequestReplicas && (
        <ActionButton icon={DatabaseBackup} label={w.copies.order} name={name} run={backUp} />
      )}
      {hasReceived && <ActionButton icon={LockOpen} label={w.received.releaseAll} run={release} />}
      {(hasReceived || isInbox || share.includeReceived) && (
        <ActionButton
          icon={share.includeReceived ? Lock : LockOpen}
          label={share.includeReceived ? exclude : include}
          run={switchReceived}
        />
      )}
      {(share.hasMusic || tags) && (
        <ActionButton
          icon={Tags}
          label={tags ? w.tags.stop : w.tags.start}
          run={() => callApi('POST /shares', { body: { path, tags: !tags } })}
        />
      )}
      {(share.hasDocuments || text) && (
        <ActionButton
          icon={TextSearch}
          label={text ? textStrings.value.stop : textStrings.value.start}
          run={() => callApi('POST /shares', { body: { path, text: !text } })}
        />
      )}
      {state !== 'ready' && progress !== null && (
        <ActionButton icon={Pause} label={w.pause} run={() => callApi('POST /shares/pause')} />
      )}
      {state === 'paused' && share.pending > 0 && (
        <ActionButton icon={Play} label={w.resume} run={() => callApi('POST /shares/resume')} />
      )}
      <ActionButton icon={X} label={w.unshare} name={name} run={stop} />
    </>
  )
}

/** Whether the share is an inbox of this device, or a folder in one. */
function isOfInbox({ path, hasHandIns }: Share): boolean {
  const contains = (inbox: string | null): boolean => inbox !== null && containsPath(inbox, path)

  return (
    hasHandIns || groupFolders.value.some(each => each.isInbox && each.creator.isSelf && contains(each.path))
  )
}

async function copyLink(share: Share): Promise<void> {
  const w = uiStrings.value
  const link = callApi('GET /link', { query: { target: share.path } }).then(({ plainLink }) => plainLink)
  const { reach, group } = status.value ?? {}
  const limit =
    reach?.by === 'lan'
      ? ` ${w.internet.linkLocal} ${group ? w.internet.seeGroup : w.internet.sendInstead}`
      : ''

  if (await copyText(link)) showToast(w.linkCopied + (isAway(share) ? ` ${w.boundary.away}` : limit))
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
  return `${w.files(files)}, ${w.f.bytes(bytes)}`
}

function audienceIcon(to: Audience): IconNode {
  if (to === 'all') return status.value?.group ? Users : Globe
  return to === 'lan' ? Wifi : Lock
}

/** Shows who can see a share. An administrator presses it to change that. */
function AudienceChip({ share, name }: { share: Share; name: string }) {
  const w = uiStrings.value
  const [isOpen, setOpen] = useState(false)
  const { to } = share
  const close = (): void => setOpen(false)

  const label = (
    <>
      <Icon of={audienceIcon(to)} />
      <bdi class="cut">{audienceLabel(to)}</bdi>
    </>
  )
  const title = `${w.seenBy}: ${audienceLabel(to)}`
  if (!isAdmin.value)
    return (
      <span class="chip audience" title={title}>
        <span class="unseen">{w.seenBy}: </span>
        {label}
      </span>
    )

  return (
    <>
      <button
        type="button"
        class="chip audience"
        title={title}
        aria-haspopup="dialog"
        aria-label={`${w.seenBy}: ${name}: ${audienceLabel(to)}`}
        onClick={() => setOpen(true)}
      >
        {label}
        <Icon of={ChevronDown} />
      </button>
      {isOpen && <ChangeAudienceDialog share={share} onShared={close} onClose={close} />}
    </>
  )
}
