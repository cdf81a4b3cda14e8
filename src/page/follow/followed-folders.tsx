/**
 * The folders that this node keeps up to date.
 */

import { useState } from 'preact/hooks'
import type { Follow } from '../../node/api/api.ts'
import { callApi } from '../api/client.ts'
import { standaloneFollows } from '../api/folders.ts'
import { followFolder, follows, latestDownloadOf, peerDisplayName, refreshState } from '../api/live.ts'
import { ErrorMessage } from '../ui/async-value.tsx'
import { explainWarning, prefixErrorText, useErrorCapture } from '../ui/attempt.ts'
import { Confirm } from '../ui/confirm.tsx'
import { openIfInvitation } from '../ui/invitation.ts'
import { ExpandableList, MessageList } from '../ui/lines.tsx'
import { ShowInFolder } from '../ui/local-actions.tsx'
import { FileKindBadge } from '../ui/parts.tsx'
import { pathToFolder } from '../ui/routes.ts'
import { uiStrings } from '../words/ui-strings.ts'

export function FollowedFolders() {
  const w = uiStrings.value.follow
  const [problem, attempt] = useErrorCapture()
  const add = async (form: HTMLFormElement): Promise<void> => {
    const link = String(new FormData(form).get('link')).trim()
    if (!openIfInvitation(link)) await followFolder(link)
    form.reset()
  }
  return (
    <section class="followed">
      <h2>{w.title}</h2>
      {standaloneFollows.value.length === 0 && <p class="empty">{w.none}</p>}
      <ul class="rows">
        {standaloneFollows.value.map(follow => (
          <FollowRow key={follow.id} follow={follow} />
        ))}
      </ul>
      <form
        class="one-line"
        onSubmit={event => {
          event.preventDefault()
          attempt(add(event.currentTarget))
        }}
      >
        <label>
          {w.byLink}
          <input
            name="link"
            required
            placeholder="p2p:…"
            autocomplete="off"
            autocapitalize="off"
            spellcheck={false}
          />
        </label>
        <button type="submit">{w.follow}</button>
      </form>
      <ErrorMessage text={problem} />
    </section>
  )
}

export function followStateText({ state, asOf, pending }: Follow): string {
  const { follow: w, f } = uiStrings.value
  const when = asOf === null ? undefined : f.time(asOf)
  return [
    state === 'up-to-date' && when !== undefined ? w.asOf(when) : w.states[state],
    pending?.bytes && w.pending(f.bytes(pending.bytes)),
    pending?.stalled && w.stalled,
    state !== 'up-to-date' && when !== undefined && w.last(when)
  ]
    .filter(Boolean)
    .join(' ')
}

function FollowRow({ follow }: { follow: Follow }) {
  const { follow: w, open } = uiStrings.value
  const { id, name, path, author, only, state, obstacle, pending } = follow
  const [isStopping, setStopping] = useState(false)
  const stop = async (): Promise<void> => {
    await callApi('DELETE /follows/:id', { params: { id } })
    follows.value = follows.value.filter(other => other.id !== id)
    await refreshState()
  }
  return (
    <li class="row">
      <FileKindBadge kind="folder" label="" />
      <div class="what">
        <div class="head">
          <b title={name}>
            <bdi>{name}</bdi>
          </b>
          <span class="acts">
            {latestDownloadOf(id) !== undefined && (
              <a href={pathToFolder(`follow:${id}`)} aria-label={`${open}: ${name}`}>
                {open}
              </a>
            )}
            <ShowInFolder id={id} name={name} />
            <button
              type="button"
              class="link"
              aria-label={`${w.stop}: ${name}`}
              onClick={() => setStopping(true)}
            >
              {w.stop}
            </button>
          </span>
        </div>
        <p class={state === 'failed' || state === 'needs-confirmation' ? 'trouble' : 'state'}>
          {followStateText(follow)}
        </p>
        <MessageList
          lines={[
            ...(obstacle === null ? [] : [w.obstacles[obstacle]]),
            w.where(peerDisplayName(author), path),
            w.readOnly,
            ...(follow.keepDeleted ? [w.keepsDeleted] : []),
            ...(only === undefined ? [] : [w.only(only.join(', '))])
          ]}
        />
        <FollowProblems follow={follow} />
      </div>
      {isStopping && (
        <Confirm title={w.stopNamed(name)} action={w.stop} run={stop} onClose={() => setStopping(false)}>
          <p>
            <bdi>{w.stopHelp(path)}</bdi>
          </p>
          {pending !== null && <p>{w.stopPending}</p>}
        </Confirm>
      )}
    </li>
  )
}

/** Shows the files that differ from the author's, and the decisions that the follow is waiting for. */
export function FollowProblems({ follow }: { follow: Follow }) {
  const { follow: w, savedAs, f } = uiStrings.value
  const {
    id,
    name,
    path,
    state,
    error,
    reason,
    conflicts,
    removed,
    edited = [],
    waiting = [],
    unavailable = []
  } = follow
  const [isConfirming, setConfirming] = useState(false)
  const [problem, attempt] = useErrorCapture()
  const relativePath = (file: string): string => (file.startsWith(path) ? file.slice(path.length + 1) : file)
  const choice = (file: string, keep: 'mine' | 'theirs') => (
    <button
      type="button"
      aria-label={`${w.keep[keep]}: ${relativePath(file)}`}
      onClick={() =>
        attempt(callApi('POST /follows/resolve', { body: { path: file, keep } }).then(refreshState))
      }
    >
      {w.keep[keep]}
    </button>
  )
  const needsConfirmation = state === 'needs-confirmation'
  const cause =
    error === null
      ? []
      : [explainWarning({ message: error, reason }, needsConfirmation ? w.largeUpdate : undefined)]
  // A group folder reports its extra local files separately, as `strays`.
  const extra = follow.groupFolder === undefined ? (follow.extra ?? []) : []
  return (
    <>
      <MessageList lines={cause} />
      <ExpandableList
        items={conflicts.map(({ path: file, savedAs: theirs }) => (
          <div key={file} class="problem">
            <p class="trouble">
              <bdi>
                {theirs === null
                  ? w.conflictDeleted(relativePath(file))
                  : w.conflict(relativePath(file), relativePath(theirs))}
              </bdi>
            </p>
            <div class="acts">
              {choice(file, 'mine')}
              {choice(file, 'theirs')}
            </div>
          </div>
        ))}
      />
      <ErrorMessage text={problem} />
      <MessageList
        lines={waiting.map(file =>
          prefixErrorText(`${w.waiting(relativePath(file.path))}.`, explainWarning(file))
        )}
        class="trouble"
      />
      {removed && (
        <MessageList
          lines={[
            w.removed(removed.files, f.time(removed.since), removed.trash),
            ...removed.paths.map(file => w.removedFile(relativePath(file)))
          ]}
        />
      )}
      <MessageList lines={edited.map(file => w.edited(relativePath(file)))} />
      <MessageList lines={unavailable.map(file => w.unavailable(relativePath(file)))} />
      <MessageList lines={(follow.kept ?? []).map(file => w.kept(relativePath(file)))} />
      {follow.moreKept ? <p>{uiStrings.value.moreFiles(follow.moreKept)}</p> : null}
      {follow.kept && (
        <button
          type="button"
          onClick={() =>
            attempt(callApi('POST /follows/resolve', { body: { path, keep: 'theirs' } }).then(refreshState))
          }
        >
          {w.discardKept}
        </button>
      )}
      <MessageList lines={extra.map(file => w.extra(relativePath(file)))} />
      <MessageList lines={follow.skipped.map(file => w.skipped(relativePath(file)))} />
      <MessageList lines={follow.renamed.map(file => savedAs(file.name, relativePath(file.path)))} />
      {needsConfirmation && (
        <div class="acts">
          {' '}
          <button type="button" aria-label={`${w.confirm}: ${name}`} onClick={() => setConfirming(true)}>
            {w.confirm}
          </button>
          <button
            type="button"
            aria-label={`${w.decline}: ${name}`}
            onClick={() => attempt(callApi('POST /follows/:id/decline', { params: { id } }))}
          >
            {w.decline}
          </button>
        </div>
      )}
      {isConfirming && (
        <Confirm
          title={w.confirmNamed(name)}
          action={w.confirmNow}
          run={() => callApi('POST /follows/:id/confirm', { params: { id } })}
          onClose={() => setConfirming(false)}
        >
          <p>{w.confirmHelp}</p>
          <MessageList lines={cause} />
        </Confirm>
      )}
    </>
  )
}
