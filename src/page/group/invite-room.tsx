/**
 * One short code that gives each device in a room its own invitation, for as long as it is shown.
 */
import { useEffect, useState } from 'preact/hooks'
import type { RoomEnding, RoomProgress } from '../../node/api/group-shapes.ts'
import { streamEvents } from '../api/client.ts'
import { peerDisplayName, withoutSuffix } from '../api/live.ts'
import { ErrorMessage } from '../ui/async-value.tsx'
import { type ErrorText, explainError } from '../ui/attempt.ts'
import { ActivityIndicator, Dialog } from '../ui/parts.tsx'
import { uiStrings } from '../words/ui-strings.ts'

interface RoomState extends Partial<RoomProgress> {
  code?: string
  reason?: RoomEnding
  problem?: ErrorText
}

export function InviteRoom({ onClose }: { onClose(): void }) {
  const { group, close, work } = uiStrings.value
  const w = group.room
  const [{ code, devices = [], reason, problem }, setState] = useState<RoomState>({})

  useEffect(() => {
    const ended = new AbortController()
    const { signal } = ended
    const update = (change: RoomState): void => setState(state => ({ ...state, ...change }))
    const run = async (): Promise<void> => {
      for await (const { data } of streamEvents('POST /group/room', { signal })) update(data)
    }
    run().catch(error => signal.aborted || update({ problem: explainError(error) }))
    return () => ended.abort()
  }, [])

  const joined = devices.filter(({ hasJoined }) => hasJoined)
  return (
    <Dialog
      title={w.title}
      class="invitation"
      work={reason === undefined && problem === undefined && work.room}
      onClose={onClose}
    >
      <h2>{w.title}</h2>
      <div role="status">
        {reason !== undefined && <p>{w.ended[reason]}</p>}
        {reason === undefined && problem === undefined && (
          <>
            <p class="spoken" data-code={code}>
              {code ?? <ActivityIndicator />}
            </p>
            <p>{w.help}</p>
          </>
        )}
        <p>
          <b>{w.joined(joined.length)}</b>
        </p>
      </div>
      {problem !== undefined && <ErrorMessage text={problem} />}
      <ul>
        {joined.map(({ peerId, label }) => (
          <li key={peerId}>
            <bdi>{peerDisplayName({ peerId, nickname: withoutSuffix(label, peerId) })}</bdi>
          </li>
        ))}
      </ul>
      <div class="acts">
        <button type="button" onClick={onClose}>
          {close}
        </button>
      </div>
    </Dialog>
  )
}
