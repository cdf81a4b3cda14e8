/**
 * The state of one member's hand-in, which the inbox's creator sees in the member's row and subfolder.
 */
import { useState } from 'preact/hooks'
import type { Follow } from '../../../node/api/api.ts'
import type { GroupFolder } from '../../../node/api/group-folder-shapes.ts'
import { callApi } from '../../api/client.ts'
import { refreshFolders } from '../../api/folders.ts'
import { type FileListRow, rowOf } from '../../files/rows.ts'
import { Conflicts } from '../../follow/conflicts.tsx'
import { Viewer } from '../../list/viewer.tsx'
import { explainWarning } from '../../ui/attempt.ts'
import { Chip } from '../../ui/chip.tsx'
import { useCloseOnBack } from '../../ui/close-on-back.ts'
import { ExpandableList } from '../../ui/lines.tsx'
import { uiStrings } from '../../words/ui-strings.ts'

export type Member = GroupFolder['members'][number]

interface Props {
  place: string
  member: Member
}

export function subfolderNameOf(member: Member | undefined): string | undefined {
  return member?.path?.replace(/^.*[\\/]/s, '').normalize()
}

export function handedInCount(member: Member | undefined): number {
  const { total = 0, withdrawn = 0 } = member?.received ?? {}
  return total - withdrawn
}

export function conflictsOf(member: Member | undefined): Follow['conflicts'] {
  return member?.follow?.conflicts ?? []
}

export function MemberState({ member }: { member: Member | undefined }) {
  const { inbox, files, saved } = uiStrings.value
  const [count, conflicts] = [handedInCount(member), conflictsOf(member).length]

  if (member?.problem) return <Chip tone="bad">{inbox.problem}</Chip>
  if (conflicts > 0) return <Chip tone="bad">{saved.conflicts(conflicts)}</Chip>
  if (count > 0) return <Chip tone="good">{files(count)}</Chip>
  return <Chip tone="wait">{member?.received?.total ? inbox.allWithdrawn : inbox.nothingYet}</Chip>
}

export function MemberProblems({ member }: Pick<Props, 'member'>) {
  return (
    <>
      {member.problem && (
        <p class="trouble">
          {member.problem.reason === 'path-missing' ? (
            <bdi>{uiStrings.value.inbox.subfolderMoved(member.path ?? '')}</bdi>
          ) : (
            explainWarning(member.problem)
          )}
        </p>
      )}
      <Conflicts
        conflicts={conflictsOf(member)}
        root={member.path ?? ''}
        resolve={body => callApi('POST /follows/resolve', { body }).then(refreshFolders)}
      />
    </>
  )
}

/** Lists the files in the subfolder's trash, newest first, and opens them. */
export function EarlierVersions({ place, member }: Props) {
  const { inbox: w, f } = uiStrings.value
  const [viewed, setViewed] = useState<string>()
  const close = useCloseOnBack(viewed !== undefined, () => setViewed(undefined))
  const trash = member.received?.trash
  if (trash === undefined) return null

  const rows = trash.latest.map(({ path: name, savedAs, size, replacedAt: modified }): FileListRow => {
    const target = `${place}/${subfolderNameOf(member)}/${savedAs}`
    const mime = 'application/octet-stream'
    return rowOf({ name, path: '', isFolder: false, files: 1, size, modified, mime, target }, place, 0)
  })
  const index = rows.findIndex(({ target }) => target === viewed)
  const show = (at: number): void => setViewed(rows[at]?.target ?? viewed)

  return (
    <div class="versions">
      <ExpandableList
        items={rows.map(({ name, target, modified }, i) => (
          <p key={target}>
            <button type="button" class="link" aria-haspopup="dialog" onClick={() => show(i)}>
              <bdi>{name}</bdi>
            </button>{' '}
            {w.replacedAt(f.time(modified))}
          </p>
        ))}
      />
      <p>
        <bdi>{w.earlierIn(trash.bytes, trash.path)}</bdi>
      </p>
      {index >= 0 && (
        <Viewer
          row={rows[index]}
          number={index + 1}
          count={rows.length}
          isInTrash
          notice={
            <p>
              <Chip tone="wait">{w.replacedAt(f.time(rows[index]?.modified ?? 0))}</Chip>
            </p>
          }
          moveBy={by => show(index + by)}
          onClose={close}
        />
      )}
    </div>
  )
}

/** Summarises the hand-in above the files of a member's subfolder. Empty for any other folder. */
export function MemberSummary({ place, path, folder }: { place: string; path: string; folder: GroupFolder }) {
  const w = uiStrings.value.inbox
  const member = folder.members.find(each => subfolderNameOf(each) === path)
  if (member?.received === undefined) return null

  const { trash, withdrawn } = member.received
  return (
    <section class="saved-state">
      <p>{w.counts(handedInCount(member), withdrawn)}</p>
      <MemberProblems member={member} />
      {trash && (
        <details>
          <summary>{w.earlier(trash.files)}</summary>
          <EarlierVersions place={place} member={member} />
        </details>
      )}
    </section>
  )
}
