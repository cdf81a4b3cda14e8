import { useEffect, useState } from 'preact/hooks'
import { MAIN_NODE } from '../../base/node-names.ts'
import type { Reason } from '../../base/reasons.ts'
import type { GroupPreview } from '../../node/api/group-shapes.ts'
import { MAX_INVITATION_BYTES } from '../../typed/invitation-text.ts'
import { bootstrapAddressesIn, parseQueryOrTarget } from '../../typed/parse-target.ts'
import { ApiError, callApi, NODE } from '../api/client.ts'
import { firstRunStep } from '../api/first-run.ts'
import { groupNodes } from '../api/group-nodes.ts'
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
import { openNode } from '../ui/open-node.ts'
import { ActivityIndicator } from '../ui/parts.tsx'
import { navigate } from '../ui/routes.ts'
import { showToast, showWarningToast } from '../ui/toast.tsx'
import { uiStrings } from '../words/ui-strings.ts'
import { memberStrings } from './member-words.ts'
import { ExposedContent, NetworkSwitchDialog } from './network-switch.tsx'
import { withNewNode } from './new-node.ts'

const CODE_TIMEOUT_MS = 60_000
/** The name of the node that reads an invitation in the open network. */
const READING_NODE = 'invitation'

interface Preview extends GroupPreview {
  link: string
  /** The node that will join. For an added node, the name that is wanted for it. */
  node: string
  /** Whether the node must be started first. */
  isAdded?: boolean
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
  const [isReplacing, setReplacing] = useState(false)
  const [declined, setDeclined] = useState<string>()

  const check = async (input: string): Promise<void> => {
    let link = input
    const read = async (node: string): Promise<Preview> => {
      // A code works once, so the field keeps the invitation for another attempt.
      link = await invitationFrom(link, node, closed.signal)
      setTyped(link)
      return { ...(await callApi('POST /group/preview', { body: { link }, node })), link, node }
    }
    // A new node is named after the group, which only the invitation reveals.
    const readForAddedNode = async (former?: string): Promise<Preview> => {
      const found = await withNewNode(former ?? READING_NODE, read)
      return { ...found, node: former ?? found.name, isAdded: true }
    }
    const readForFormerNode = (node: string): Promise<Preview> =>
      node === MAIN_NODE ? read(node) : readForAddedNode(node)
    const after =
      <Result,>(reason: Reason, retry: (node: string) => Promise<Result>) =>
      (error: ApiError): Promise<Result> =>
        error.reason === reason ? retry(error.message.split(' ').at(-1) ?? '') : Promise.reject(error)

    setPreview(undefined)
    const found = await (isAdding && !status.value?.group ? readForAddedNode() : read(NODE))
      .catch(after('other-group', () => readForAddedNode()))
      .catch(after('former-member', readForFormerNode))
      .catch(after('already-in-group', node => openUnlessRemoved(node, read)))

    setReplacing(false)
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

  const { groups } = uiStrings.value
  const { unchanged, replace, replaceHelp } = memberStrings.value
  const action = preview?.isMember ? replace : preview?.isAdded ? groups.addThis : w.joinNow
  const mainGroup = NODE === MAIN_NODE ? status.value?.group : groupNodes.value[0]?.group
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
      {preview?.isMember && (
        <p role="status">
          <b>
            <bdi>{groups.alreadyIn(preview.name)}</bdi>
          </b>{' '}
          {unchanged}{' '}
          <button type="button" class="link" aria-haspopup="dialog" onClick={() => setReplacing(true)}>
            {replace}
          </button>
        </p>
      )}
      {preview !== undefined && (!preview.isMember || isReplacing) && (
        <NetworkSwitchDialog
          title={preview.isMember ? replace : w.joinNamed(preview.name)}
          action={isUnreached ? w.joinAnyway : action}
          stranded={preview.stranded}
          run={force =>
            preview.isAdded
              ? withNewNode(preview.node, node => join(preview, node, force))
              : join(preview, preview.node, force)
          }
          onClose={() => {
            setDeclined(preview.link)
            setPreview(undefined)
          }}
        >
          {preview.isMember && <p>{replaceHelp}</p>}
          {preview.isAdded && <p>{groups.separate}</p>}
          {!preview.isAdded && preview.node === MAIN_NODE && !mainGroup && <p>{w.leavesOpen}</p>}
          {preview.rendezvous !== undefined && <p>{uiStrings.value.internet.notice(preview.rendezvous)}</p>}
          {!preview.isAdded && !preview.isMember && (
            <ExposedContent shares={preview.shares} values={preview.values} />
          )}
        </NetworkSwitchDialog>
      )}
    </section>
  )
}

/** Looks for a code's invitation in the open network, which a node in a group does not reach. */
export function findInvitation(code: string, signal: AbortSignal): Promise<string> {
  return withNewNode(READING_NODE, node => invitationFrom(code, node, signal))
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
  node: string,
  read: (node: string) => Promise<Preview>
): Promise<Preview | undefined> {
  const { group } = await callApi('GET /status', { node })
  if (group?.isRemoved !== false) return await read(node)

  openNode(node, { text: uiStrings.value.groups.alreadyIn(group.name) })
  return undefined
}
