/**
 * Lists the replicas that other nodes store for this node, and the replicas that this node stores for them.
 */

import { useEffect, useState } from 'preact/hooks'
import type { Replica } from '../../node/api/api.ts'
import { isAdmin } from '../api/client.ts'
import { peerDisplayName } from '../api/live.ts'
import { ifAgreed } from '../ui/ask.tsx'
import { useErrorCapture } from '../ui/attempt.ts'
import { extensionLabelOf } from '../ui/kinds.ts'
import { PaginationButtons, paginate } from '../ui/pagination.tsx'
import { FileKindBadge, RatioDots } from '../ui/parts.tsx'
import { uiStrings } from '../words/ui-strings.ts'
import { dropReplicas, excludedFilesByCid, replicas, watchReplicas } from './replicas.ts'

export function ReplicaLists() {
  const { f, copies: w } = uiStrings.value
  const { replicas: all, pledge } = replicas.value
  useEffect(watchReplicas, [])
  const own = all.filter(({ isOwn }) => isOwn)
  const stored = all.filter(({ isOwn }) => !isOwn)
  return (
    <>
      {own.length > 0 && <ReplicaList title={w.ownTitle} help={w.ownHelp} files={own} />}
      {(stored.length > 0 || pledge !== null) && (
        <ReplicaList
          title={w.keptTitle}
          help={pledge === null ? '' : w.room(f.bytes(pledge.used), f.bytes(pledge.size - pledge.used))}
          files={stored}
        />
      )}
    </>
  )
}

function ReplicaList({ title, help, files }: { title: string; help: string; files: readonly Replica[] }) {
  const [page, setPage] = useState(0)
  const { from, visible } = paginate(files, page)
  return (
    <section class="copies" aria-label={title}>
      <header>
        <div>
          <h2>{title}</h2>
          <p>{help}</p>
        </div>
        {files.length > 1 && files[0]?.isOwn === false && (
          <DropButton target="all" label={uiStrings.value.copies.dropAll} />
        )}
      </header>
      <ul class="rows">
        {visible.map(file => (
          <ReplicaRow key={`${file.cid} ${file.author}`} file={file} />
        ))}
      </ul>
      <PaginationButtons label={title} from={from} count={files.length} onPageChange={setPage} />
    </section>
  )
}

function ReplicaRow({ file }: { file: Replica }) {
  const { f, copies: w } = uiStrings.value
  const { cid, name, size, author, nickname, isOwn, copies, wanted, state, holders } = file
  const omitted = excludedFilesByCid.value[cid] ?? []
  const owner = peerDisplayName({ peerId: author, nickname })
  return (
    <li class="row">
      <FileKindBadge
        kind={extensionLabelOf(name) === '' ? 'folder' : 'other'}
        label={extensionLabelOf(name)}
      />
      <div class="what">
        <b>
          <bdi>{name}</bdi>
        </b>
        {isOwn ? (
          <p class={state === 'lost' ? 'trouble' : undefined}>
            <RatioDots here={copies} all={Math.max(copies, wanted)} /> {w.count(copies, wanted)}{' '}
            {w.states[state]}
          </p>
        ) : (
          <p>
            <bdi>{w.keptFor(f.bytes(size), owner)}</bdi>
          </p>
        )}
        {file.putAt !== undefined && (
          <p>
            {w.putAt(f.time(file.putAt))}{' '}
            {file.isOld === true ? w.old : file.hasChanged === true && w.changed}
          </p>
        )}
        {omitted.length > 0 && (
          <p class="trouble">
            <bdi>{w.leftOut(omitted.map(({ path }) => path).join(', '))}</bdi>
          </p>
        )}
        {isOwn &&
          holders.map(holder => (
            <p key={holder.peerId}>
              <bdi>{peerDisplayName(holder)}</bdi>{' '}
              {holder.isDamaged === true ? w.damaged : w.holders[holder.state](f.time(holder.since))}{' '}
              {holder.checkedAt !== null && w.checked(f.time(holder.checkedAt))}
            </p>
          ))}
        <p class="acts">
          <DropButton target={cid} label={isOwn ? w.dropOwn : w.dropKept} name={name} />
          {!isOwn && <DropButton target={author} label={w.dropAuthor(owner)} />}
        </p>
      </div>
    </li>
  )
}

function DropButton({ target, label, name }: { target: string; label: string; name?: string }) {
  const [problem, attempt] = useErrorCapture()
  if (!isAdmin.value) return null
  const action = name === undefined ? label : `${label}: ${name}`
  return (
    <>
      <button
        type="button"
        class="link"
        aria-label={action}
        onClick={() =>
          attempt(
            ifAgreed(uiStrings.value.sure(action), uiStrings.value.removeShort, () => dropReplicas(target))
          )
        }
      >
        {label}
      </button>
      {problem !== '' && <span role="alert">{problem}</span>}
    </>
  )
}
