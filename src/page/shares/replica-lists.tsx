/**
 * Lists the replicas that other nodes store for this node, and the replicas that this node stores for them.
 */

import { RefreshCw, Trash2 } from 'lucide'
import { useEffect, useState } from 'preact/hooks'
import type { Replica } from '../../node/api/api.ts'
import { isAdmin } from '../api/client.ts'
import { peerDisplayName } from '../api/live.ts'
import { ActionButton } from '../ui/action-button.tsx'
import { ifAgreed } from '../ui/ask.tsx'
import { Chip, type Tone } from '../ui/chip.tsx'
import { iconKindOf, Kind } from '../ui/kind-icon.tsx'
import { extensionLabelOf } from '../ui/kinds.ts'
import { PaginationButtons, paginate } from '../ui/pagination.tsx'
import { Person } from '../ui/person.tsx'
import { Remarks } from '../ui/remarks.tsx'
import { Row } from '../ui/row.tsx'
import { uiStrings } from '../words/ui-strings.ts'
import { dropReplicas, excludedFilesByCid, replicas, warningsByCid, watchReplicas } from './replicas.ts'

const TONES: Readonly<Record<Replica['state'], Tone>> = {
  safe: 'good',
  copying: 'busy',
  short: 'wait',
  lost: 'bad'
}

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
    <section class="sublist copies" aria-label={title}>
      <header class="title">
        <div>
          <h2>{title}</h2>
          <p>{help}</p>
        </div>
        {files.length > 1 && files[0]?.isOwn === false && (
          <DropButton target="all" label={uiStrings.value.copies.dropAll} />
        )}
      </header>
      <ul class="list">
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
  const age = file.isOld === true ? w.old : file.hasChanged === true && w.changed
  const version = file.putAt !== undefined && w.putAt(f.time(file.putAt))
  const detail = [f.bytes(size), [version, age].filter(Boolean).join(' ')].filter(Boolean).join(' · ')

  const details = (
    <>
      {w.states[state] !== '' && <p class={state === 'lost' ? 'trouble' : undefined}>{w.states[state]}</p>}
      <Remarks remarks={warningsByCid.value[cid]} />
      {omitted.length > 0 && (
        <p class="trouble">
          <bdi>{w.leftOut(omitted.map(({ path }) => path).join(', '))}</bdi>
        </p>
      )}
      {holders.map(holder => (
        <p key={holder.peerId}>
          <bdi>{peerDisplayName(holder)}</bdi>{' '}
          {holder.isDamaged === true ? w.damaged : w.holders[holder.state](f.time(holder.since))}{' '}
          {holder.checkedAt !== null && w.checked(f.time(holder.checkedAt))}
        </p>
      ))}
    </>
  )

  return (
    <Row
      icon={<Kind of={iconKindOf(name, extensionLabelOf(name) === '')} />}
      name={name}
      detail={<bdi title={detail}>{detail}</bdi>}
      person={!isOwn && <Person peerId={author} name={owner} />}
      state={
        isOwn && (
          <Chip tone={TONES[state]} icon={state === 'copying' ? RefreshCw : undefined}>
            {w.count(copies, wanted)}
          </Chip>
        )
      }
      menu={
        isAdmin.value && (
          <>
            <DropButton target={cid} label={isOwn ? w.dropOwn : w.dropKept} name={name} />
            {!isOwn && <DropButton target={author} label={w.dropAuthor(owner)} />}
          </>
        )
      }
      details={isOwn && details}
      isOpenAtFirst={state === 'lost' || omitted.length > 0 || holders.some(({ isDamaged }) => isDamaged)}
    />
  )
}

function DropButton({ target, label, name }: { target: string; label: string; name?: string }) {
  const w = uiStrings.value
  if (!isAdmin.value) return null

  const question = w.sure(name === undefined ? label : `${label}: ${name}`)
  return (
    <ActionButton
      icon={Trash2}
      label={label}
      name={name}
      run={() => ifAgreed(question, w.removeShort, () => dropReplicas(target))}
    />
  )
}
