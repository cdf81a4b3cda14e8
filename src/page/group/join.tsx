import { useEffect, useState } from 'preact/hooks'
import type { GroupPreview } from '../../node/api/group-shapes.ts'
import { MAX_INVITATION_BYTES } from '../../typed/invitation-text.ts'
import { bootstrapAddressesIn, parseQueryOrTarget } from '../../typed/parse-target.ts'
import { ApiError, callApi, NODE } from '../api/client.ts'
import { firstRunStep } from '../api/first-run.ts'
import { openNode } from '../api/group-nodes.ts'
import { status } from '../api/live.ts'
import { FileButton } from '../shares/file-button.tsx'
import { ErrorMessage } from '../ui/async-value.tsx'
import { useAction } from '../ui/attempt.ts'
import {
  invitationOfSpentCode,
  isAddingGroup,
  pastedInvitation,
  receiveInvitation
} from '../ui/invitation.ts'
import { ActivityIndicator } from '../ui/parts.tsx'
import { navigate } from '../ui/routes.ts'
import { showToast, showWarningToast } from '../ui/toast.tsx'
import { uiStrings } from '../words/ui-strings.ts'
import { ExposedContent, NetworkSwitchDialog } from './network-switch.tsx'
import { withNewNode } from './new-node.ts'

const CODE_TIMEOUT_MS = 60_000

interface Preview extends GroupPreview {
  link: string
  /** The node that will join. Undefined for a new one. */
  node: string | undefined
}

/**
 * The form for joining a group. Nothing changes, and no peer is dialled, until the user confirms the preview.
 *
 * @param isAdding - whether this node stays in the open network. It never leaves a group for another.
 */
export function JoinGroupForm({ isAdding = false }: { isAdding?: boolean }) {
  const w = uiStrings.value.group
  const pasted = pastedInvitation.value
  const [typed, setTyped] = useState(pasted)
  const [preview, setPreview] = useState<Preview>()
  const { problem, isBusy, run } = useAction()
  const [closed] = useState(() => new AbortController())
  /**
   * Whether the DHT did not respond to the attempt to join. If the user confirms again, the node joins the
   * group without the DHT.
   */
  const [isUnreached, setUnreached] = useState(false)
  const [declined, setDeclined] = useState<string>()

  const check = async (input: string): Promise<void> => {
    let link = input
    const read = async (node: string): Promise<Preview> => {
      // A code works once, so the field keeps the invitation for another attempt.
      link = await invitationFrom(link, node, closed.signal)
      setTyped(link)
      return { ...(await callApi('POST /group/preview', { body: { link }, node })), link, node }
    }
    // The node that joins is named after the group, which only the invitation reveals.
    const readForNewNode = async (): Promise<Preview> => ({
      ...(await withNewNode('invitation', read)),
      node: undefined
    })

    const first = isAdding && !status.value?.group ? readForNewNode() : read(NODE)
    const found = await first
      .catch(error => (error.reason === 'other-group' ? readForNewNode() : Promise.reject(error)))
      .catch(error =>
        error.reason === 'already-in-group' ? openUnlessRemoved(error, read) : Promise.reject(error)
      )

    setUnreached(false)
    setPreview(found)
  }

  useEffect(() => {
    // The dialog's form can be open above the Group view's, and a code works only once.
    if (pasted === '' || isAdding !== isAddingGroup.value) return
    setTyped(pasted)
    run(() => check(pasted))
  }, [pasted])

  useEffect(() => {
    return () => {
      pastedInvitation.value = ''
      closed.abort()
    }
  }, [])

  const join = async ({ link, rendezvous }: Preview, node: string, force: boolean): Promise<void> => {
    const body = { link, force: force || isUnreached }
    const { name, isReached } = await callApi('POST /group/join', { body, node }).catch(error => {
      if (error instanceof ApiError && error.code === 'unreachable' && error.message.endsWith('--force'))
        setUnreached(true)
      throw error
    })

    const advice = rendezvous ? '' : ` ${uiStrings.value.internet.askFounder}`
    const text = isReached ? w.joined(name) : w.notReached(name) + advice
    if (node !== NODE) return openNode(node, { text, isWarning: !isReached })

    pastedInvitation.value = ''
    isAddingGroup.value = false
    firstRunStep.value = 'over'
    navigate('find')

    if (isReached) showToast(text)
    else showWarningToast(text)
  }

  const action = preview?.node === undefined ? uiStrings.value.groups.addThis : w.joinNow
  return (
    <section>
      <h2>{w.joinTitle}</h2>
      <p>{w.joinHelp}</p>
      <form
        class="one-line"
        onSubmit={event => {
          event.preventDefault()
          run(() => check(typed))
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
        <button type="submit" aria-disabled={isBusy}>
          {w.check}
        </button>
      </form>
      <p>
        <FileButton
          class="link"
          label={uiStrings.value.groups.fromFile}
          onFiles={([first]) =>
            run(async () => check((await first?.file.slice(0, MAX_INVITATION_BYTES).text()) ?? ''))
          }
        />{' '}
        {isBusy && <ActivityIndicator />}
      </p>
      <ErrorMessage text={problem} />
      {declined === typed && declined === invitationOfSpentCode.value && <p role="status">{w.codeSpent}</p>}
      {preview !== undefined && (
        <NetworkSwitchDialog
          title={w.joinNamed(preview.name)}
          action={isUnreached ? w.joinAnyway : action}
          stranded={preview.stranded}
          run={force =>
            preview.node === undefined
              ? withNewNode(preview.name, node => join(preview, node, force))
              : join(preview, preview.node, force)
          }
          onClose={() => {
            setDeclined(preview.link)
            setPreview(undefined)
          }}
        >
          {preview.node === undefined && <p>{uiStrings.value.groups.separate}</p>}
          {preview.node === NODE && !status.value?.group && <p>{w.leavesOpen}</p>}
          {preview.rendezvous !== undefined && <p>{uiStrings.value.internet.notice(preview.rendezvous)}</p>}
          {preview.node !== undefined && <ExposedContent shares={preview.shares} values={preview.values} />}
        </NetworkSwitchDialog>
      )}
    </section>
  )
}

/** Returns the invitation that a code stands for, and any other text unchanged. */
async function invitationFrom(typed: string, node: string, closed: AbortSignal): Promise<string> {
  const { kind, text } = parseQueryOrTarget(typed)
  if (kind !== 'code') return typed

  const signal = AbortSignal.any([closed, AbortSignal.timeout(CODE_TIMEOUT_MS)])
  await Promise.allSettled(
    bootstrapAddressesIn(typed).map(address =>
      callApi('POST /peers/dial', { body: { address }, signal, node })
    )
  )
  return await receiveInvitation(text, signal, node)
}

/** Opens the node that is already in the invitation's group. A removed node needs the invitation instead. */
async function openUnlessRemoved(
  refusal: ApiError,
  read: (node: string) => Promise<Preview>
): Promise<Preview | undefined> {
  const node = refusal.message.split(' ').at(-1) ?? ''
  const { group } = await callApi('GET /status', { node })
  if (group?.isRemoved !== false) return await read(node)

  openNode(node, { text: uiStrings.value.groups.alreadyIn(group.name) })
  return undefined
}
