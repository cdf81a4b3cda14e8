/**
 * Actions that keep a file available when switching networks or removing a member would make its last replica
 * unreachable.
 */
import { useState } from 'preact/hooks'
import { streamEvents } from '../api/client.ts'
import { status } from '../api/live.ts'
import { ErrorMessage } from '../ui/async-value.tsx'
import { useAction } from '../ui/attempt.ts'
import { ActivityIndicator } from '../ui/parts.tsx'
import { uiStrings } from '../words/ui-strings.ts'

/**
 * @param kind - `restore` retrieves this node's own files; `handOver` transfers the replicas that it stores
 * for other nodes
 */
export function LastReplicaActions({ kind, onDone }: { kind: 'restore' | 'handOver'; onDone(): void }) {
  const w = uiStrings.value.group
  const { problem, isBusy, run } = useAction()
  const [outcome, setOutcome] = useState('')
  const restore = async (): Promise<void> => {
    const folder = `${status.value?.downloads}/restored`
    for await (const _ of streamEvents('POST /replicas/restore', { body: { folder } }));
    setOutcome(w.restored(folder))
    onDone()
  }
  const handOver = async (): Promise<void> => {
    for await (const { data } of streamEvents('POST /hand-over', { body: {} })) {
      if (data.type !== 'done') continue
      setOutcome(
        data.missing.length === 0 ? w.handedOver : w.notHandedOver(uiStrings.value.items(data.missing))
      )
      if (data.missing.length === 0) onDone()
    }
  }
  return (
    <>
      <div class="acts">
        <button
          type="button"
          aria-disabled={isBusy}
          onClick={() => run(kind === 'restore' ? restore : handOver)}
        >
          {w[kind]}
        </button>
        {isBusy && <ActivityIndicator />}
        <bdi role="status">{outcome}</bdi>
      </div>
      <ErrorMessage text={problem} />
    </>
  )
}
