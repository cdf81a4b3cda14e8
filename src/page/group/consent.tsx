import { isAdmin } from '../api/client.ts'
import { setGroupInternetAccess } from '../api/live.ts'
import { useAction } from '../ui/attempt.ts'
import { uiStrings } from '../words/ui-strings.ts'

/** Asks a member whether this node may use the group's DHT. @param nodes - the DHT's bootstrap nodes */
export function DhtConsentPrompt({ nodes }: { nodes: readonly string[] }) {
  const w = uiStrings.value.internet
  const { problem, isBusy, run } = useAction()
  return (
    <p class="consent">
      <span>
        <b>{isAdmin.value ? w.question : w.adminAnswers}</b> {w.notice(nodes)}
      </span>
      {isAdmin.value && (
        <span class="acts">
          {[true, false].map(isYes => (
            <button
              key={isYes}
              type="button"
              aria-disabled={isBusy}
              onClick={() => run(() => setGroupInternetAccess(isYes))}
            >
              {isYes ? w.allow : w.decline}
            </button>
          ))}
        </span>
      )}
      {problem !== '' && (
        <span class="trouble" role="alert">
          {problem}
        </span>
      )}
    </p>
  )
}
