/**
 * The confirmation dialog shown before the node switches networks.
 */

import { useState } from 'preact/hooks'
import type { GroupPreview, Stranded } from '../../node/api/group-shapes.ts'
import { ApiError } from '../api/client.ts'
import { refreshState, status } from '../api/live.ts'
import { clear as clearSearch } from '../search/search.ts'
import { mayStopNode } from '../ui/ask.tsx'
import { Confirm, type ConfirmProps } from '../ui/confirm.tsx'
import { ExpandableList } from '../ui/lines.tsx'
import { uiStrings } from '../words/ui-strings.ts'
import { LastReplicaActions } from './last-replica-actions.tsx'

interface SwitchProps extends Omit<ConfirmProps, 'run'> {
  run(force: boolean): Promise<void>
  /**
   * The files whose remaining replicas their owner might be unable to reach after the network switch. Known
   * in advance only when joining a group.
   */
  stranded?: readonly Stranded[]
}

export function NetworkSwitchDialog({ run, stranded = [], children, ...rest }: SwitchProps) {
  const w = uiStrings.value.group
  const [isRefused, setRefused] = useState(false)
  const [force, setForce] = useState(false)
  const [isRescued, setRescued] = useState(false)
  // The node's error does not specify who owns the files whose replicas would become unreachable, so both
  // restore and hand-over are shown if `stranded` is empty.
  const rescues = (['restore', 'handOver'] as const).filter(
    kind => stranded.length === 0 || stranded.some(({ isOwn }) => isOwn === (kind === 'restore'))
  )
  const change = async (): Promise<void> => {
    if (!(await mayStopNode())) return

    await run(force).catch(error => {
      if (error instanceof ApiError && error.field === 'force') setRefused(true)
      throw error
    })
    clearSearch()
    await refreshState().catch(error => console.debug('the state could not be read after a switch', error))
  }
  return (
    <Confirm {...rest} run={change}>
      {children}
      {(isRefused || stranded.length > 0) && (
        <>
          <p class="trouble">{w.stranding}</p>
          <TruncatedList
            lines={stranded.map(({ name, isOwn }) => (isOwn ? w.strandedOwn : w.strandedHeld)(name))}
          />
          {rescues.map(kind => (
            <LastReplicaActions key={kind} kind={kind} onDone={() => setRescued(true)} />
          ))}
          <label class="choice">
            <input type="checkbox" required={!isRescued} checked={force} onChange={() => setForce(!force)} />
            {w.force}
          </label>
        </>
      )}
    </Confirm>
  )
}

/** Lists the shares and values of this node that the group's members will see. */
export function ExposedContent({
  shares,
  values = []
}: {
  shares: readonly GroupPreview['shares'][number][]
  values?: string[]
}) {
  const w = uiStrings.value.group
  const note = (to: unknown): string => (to === 'all' ? '' : ` (${to === 'lan' ? w.onlyLan : w.onlyNamed})`)
  const isDownload = (path: string): boolean =>
    ['/', '\\'].some(end => path.startsWith(status.value?.downloads + end))
  const linesOf = (areDownloads: boolean): string[] =>
    shares.filter(({ path }) => isDownload(path) === areDownloads).map(({ path, to }) => path + note(to))
  const downloads = linesOf(true)

  return (
    <>
      <p>
        <b>{shares.length === 0 ? w.seeNothing : w.willSee}</b>
      </p>
      <TruncatedList lines={linesOf(false)} />
      {downloads.length > 0 && (
        <details>
          <summary>{w.downloadsSeen(downloads.length)}</summary>
          <TruncatedList lines={downloads} />
        </details>
      )}
      {values.length > 0 && (
        <p>
          <bdi>{w.values(uiStrings.value.f.list(values))}</bdi>
        </p>
      )}
    </>
  )
}

function TruncatedList({ lines }: { lines: readonly string[] }) {
  if (lines.length === 0) return null
  const items = lines.map((line, i) => (
    <li key={i}>
      <bdi>{line}</bdi>
    </li>
  ))
  return (
    <ul class="bullets">
      <ExpandableList items={items} Row="li" />
    </ul>
  )
}
