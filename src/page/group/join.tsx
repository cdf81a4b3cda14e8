import { useEffect, useState } from 'preact/hooks'
import type { GroupPreview } from '../../node/api/group-shapes.ts'
import { parseQueryOrTarget } from '../../typed/parse-target.ts'
import { ApiError, callApi } from '../api/client.ts'
import { firstRunStep } from '../api/first-run.ts'
import { status } from '../api/live.ts'
import { ErrorMessage } from '../ui/async-value.tsx'
import { TranslatedError, useErrorCapture } from '../ui/attempt.ts'
import { invitationOfSpentCode, pastedInvitation, receiveInvitation } from '../ui/invitation.ts'
import { navigate } from '../ui/routes.ts'
import { showErrorToast, showToast } from '../ui/toast.tsx'
import { uiStrings } from '../words/ui-strings.ts'
import { ExposedContent, NetworkSwitchDialog } from './network-switch.tsx'

const CODE_TIMEOUT_MS = 60_000

/**
 * The form for joining a group. Nothing changes, and no peer is dialled, until the user confirms the preview.
 */
export function JoinGroupForm() {
  const w = uiStrings.value.group
  const [typed, setTyped] = useState(pastedInvitation.value)
  const [preview, setPreview] = useState<GroupPreview & { link: string }>()
  const [problem, attempt] = useErrorCapture()
  /**
   * Whether the DHT did not respond to the attempt to join. If the user confirms again, the node joins the
   * group without the DHT.
   */
  const [isUnreached, setUnreached] = useState(false)
  const [declined, setDeclined] = useState<string>()

  const check = async (): Promise<void> => {
    setUnreached(false)
    const { kind, text } = parseQueryOrTarget(typed)
    // A code works once, so the field keeps the invitation for another attempt.
    const link = kind === 'code' ? await receiveInvitation(text, AbortSignal.timeout(CODE_TIMEOUT_MS)) : typed

    setTyped(link)
    setPreview({ ...(await callApi('POST /group/preview', { body: { link } })), link })
  }

  useEffect(() => {
    if (typed !== '') attempt(check())
    return () => {
      pastedInvitation.value = ''
    }
  }, [])

  const join = async (link: string, force: boolean): Promise<void> => {
    const { name, isReached } = await callApi('POST /group/join', {
      body: { link, force: force || isUnreached }
    }).catch(error => {
      if (error instanceof ApiError && error.code === 'unreachable' && error.message.endsWith('--force'))
        setUnreached(true)
      throw error
    })

    pastedInvitation.value = ''
    firstRunStep.value = 'over'
    navigate('find')

    if (isReached) showToast(w.joined(name))
    else
      showErrorToast(
        new TranslatedError(
          w.notReached(name) + (preview?.rendezvous ? '' : ` ${uiStrings.value.internet.askFounder}`)
        )
      )
  }

  return (
    <section>
      <h2>{w.joinTitle}</h2>
      <p>{w.joinHelp}</p>
      <form
        class="one-line"
        onSubmit={event => {
          event.preventDefault()
          attempt(check())
        }}
      >
        <label>
          {w.link}
          <input
            required
            value={typed}
            onInput={({ currentTarget }) => setTyped(currentTarget.value)}
            autocomplete="off"
            autocapitalize="off"
            spellcheck={false}
          />
        </label>
        <button type="submit">{w.check}</button>
      </form>
      <ErrorMessage text={problem} />
      {declined === typed && declined === invitationOfSpentCode.value && <p role="status">{w.codeSpent}</p>}
      {preview !== undefined && (
        <NetworkSwitchDialog
          title={w.joinNamed(preview.name)}
          action={isUnreached ? w.joinAnyway : w.joinNow}
          stranded={preview.stranded}
          run={force => join(preview.link, force)}
          onClose={() => {
            setDeclined(preview.link)
            setPreview(undefined)
          }}
        >
          {!status.value?.group && <p>{w.leavesOpen}</p>}
          {preview.rendezvous !== undefined && <p>{uiStrings.value.internet.notice(preview.rendezvous)}</p>}
          <ExposedContent shares={preview.shares} values={preview.values} />
        </NetworkSwitchDialog>
      )}
    </section>
  )
}
