/**
 * The state of the outgoing transfer started in this browser tab. The node serves the files only while the
 * transfer's event stream is open, so closing the tab ends the transfer.
 */

import { effect, signal } from '@preact/signals'
import type { SendProgress, ShareError } from '../../node/api/api.ts'
import { ApiError, streamEvents } from '../api/client.ts'
import { status } from '../api/live.ts'
import { ask } from '../ui/ask.tsx'
import { type ErrorText, explainError, explainWarning } from '../ui/attempt.ts'
import { holdWork, type Work } from '../ui/unfinished-work.ts'
import { uiStrings } from '../words/ui-strings.ts'

/**
 * The intended recipient of a transfer code. `network` is this node's network, i.e. the members if it is in a
 * group; `outside` is a non-member on this LAN.
 */
export type RecipientScope = 'network' | 'internet' | 'outside'

export interface TargetDevice {
  peerId: string
  nickname: string | null
}

export interface SendState {
  name: string
  to: RecipientScope | TargetDevice
  isLocalOnly?: boolean
  /** The DHT's bootstrap nodes, for an Internet code. Empty for the public DHT. */
  rendezvous?: string[] | undefined
  code?: string
  command?: string
  /** The download URL for a phone without p2pnode. Undefined if a phone could not reach this node. */
  url?: string
  otherUrls?: string[] | undefined
  leftOut?: ShareError[] | undefined
  warnings?: string[] | undefined
  progress?: SendProgress
  isOver?: boolean
  failure?: ErrorText
}

export const currentSend = signal<SendState | undefined>(undefined)

/** The audience of the next transfer code, as chosen by the user. */
export const recipientScope = signal<RecipientScope>('network')

let running: AbortController | undefined
/** The recipient to resend the files to. Set when `resend` stops the running transfer. */
let nextRecipient: RecipientScope | undefined

effect(() => {
  const name = runningSendName()
  return name === undefined ? undefined : holdWork(workOfSend(name))
})

function workOfSend(name: string): Work {
  const w = uiStrings.value
  return { question: w.sure(`${w.stopSending} ${name}`), action: w.stopSending }
}

function runningSendName(): string | undefined {
  const { name, isOver, failure } = currentSend.value ?? {}
  return isOver || failure !== undefined ? undefined : name
}

export function recipientScopeChoices(): RecipientScope[] {
  return status.value?.group ? ['network', 'outside', 'internet'] : ['network', 'internet']
}

/**
 * Returns the chosen recipient and resets the choice, so that no later transfer uses a DHT without the user's
 * consent.
 */
export function consumeRecipientScope(): RecipientScope {
  const chosen = recipientScope.value
  recipientScope.value = 'network'
  return recipientScopeChoices().includes(chosen) ? chosen : 'network'
}

/**
 * Whether a new outgoing transfer may start. A browser tab runs one at a time, so the user must confirm
 * replacing a running transfer.
 */
export async function confirmReplacingSend(): Promise<boolean> {
  const name = runningSendName()
  const work = name === undefined ? undefined : workOfSend(name)
  return work === undefined || (await ask(work.question, work.action))
}

/** Sends the files. Resolves when they are no longer needed, i.e. after any `resend` has ended too. */
export async function send(paths: readonly string[], to: RecipientScope | TargetDevice): Promise<void> {
  running?.abort()
  nextRecipient = undefined
  const controller = new AbortController()
  running = controller
  await runSend(paths, to, controller.signal)
  if (running === controller && nextRecipient !== undefined) await send(paths, nextRecipient)
}

/** Restarts the outgoing transfer with a new transfer code for another recipient. */
export function resend(to: RecipientScope): void {
  nextRecipient = to
  running?.abort()
}

async function runSend(
  paths: readonly string[],
  to: RecipientScope | TargetDevice,
  signal: AbortSignal
): Promise<void> {
  const update = (changes: Partial<SendState>): void => {
    if (!signal.aborted && currentSend.value !== undefined)
      currentSend.value = { ...currentSend.value, ...changes }
  }
  currentSend.value = {
    to,
    name: uiStrings.value.items(paths.map(path => path.replace(/^.*[\\/](?=.)/, '')))
  }
  const body = {
    paths: [...paths],
    ...(typeof to === 'object' ? { to: to.peerId } : to === 'internet' ? { internet: true } : { web: true }),
    ...(to === 'outside' && { outside: true })
  }
  try {
    for await (const { data } of streamEvents('POST /sends', { body, signal })) {
      if (data.type === 'code')
        update({
          code: data.code,
          command: data.command,
          leftOut: data.errors,
          warnings: data.warnings,
          isLocalOnly: data.isLocalOnly === true,
          rendezvous: data.rendezvous
        })
      else if (data.type === 'web')
        update(/\/\/127\./.test(data.url) ? {} : { url: data.url, otherUrls: data.otherUrls })
      else update({ progress: data, isOver: data.type === 'done' })
    }
    // A node that stops may close the stream before it has reported why.
    if (currentSend.value?.isOver !== true) update({ failure: uiStrings.value.sendStopped })
  } catch (error) {
    const hasStopped = error instanceof ApiError && error.code === 'stopping'
    // A refusal by the other device must not be shown as a missing permission on this node.
    const isRefusal = error instanceof ApiError && error.code === 'forbidden' && typeof to === 'object'
    update({
      failure: hasStopped
        ? uiStrings.value.sendStopped
        : isRefusal
          ? explainWarning(error)
          : explainError(error)
    })
  }
}

export function stopSending(): void {
  nextRecipient = undefined
  running?.abort()
  currentSend.value = undefined
}
