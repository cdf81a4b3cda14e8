import { Globe } from 'lucide'
import { isAdmin } from '../api/client.ts'
import { setGroupInternetAccess } from '../api/live.ts'
import { ErrorMessage } from '../ui/async-value.tsx'
import { useAction } from '../ui/attempt.ts'
import { Notice } from '../ui/view.tsx'
import { uiStrings } from '../words/ui-strings.ts'

/** Asks a member whether this node may use the group's DHT. @param nodes - the DHT's bootstrap nodes */
export function DhtConsentPrompt({ nodes }: { nodes: readonly string[] }) {
  const w = uiStrings.value.internet
  const { problem, isBusy, run } = useAction()
  return (
    <Notice
      icon={Globe}
      actions={
        isAdmin.value &&
        [true, false].map(isYes => (
          <button
            key={isYes}
            type="button"
            aria-disabled={isBusy}
            onClick={() => run(() => setGroupInternetAccess(isYes))}
          >
            {isYes ? w.allow : w.decline}
          </button>
        ))
      }
    >
      <p>
        <b>{isAdmin.value ? w.question : w.adminAnswers}</b> {w.notice(nodes)}
      </p>
      <ErrorMessage text={problem} />
    </Notice>
  )
}
