/**
 * What this page hands over with a code. The node sends for as long as somebody listens, so it ends with the page.
 */

import { signal } from '@preact/signals'
import type { SendProgress, ShareError } from '../../node/api/api.ts'
import { ApiError, stream } from '../api/client.ts'
import { status } from '../api/live.ts'
import { type Explanation, explain, explainMessage } from '../ui/attempt.ts'
import { words } from '../words/words.ts'

/** Who a code is for. `network`: this node's network, which in a group means the members. `outside`: a non-member on this LAN. */
export type Recipient = 'network' | 'internet' | 'outside'

export interface TargetDevice {
  peerId: string
  nickname: string | null
}

export interface Sent {
  name: string
  to: Recipient | TargetDevice
  isLocalOnly?: boolean
  /** Of an Internet code: the DHT's bootstrap nodes. Empty for the public DHT. */
  rendezvous?: string[] | undefined
  code?: string
  command?: string
  /** What a phone without p2pnode opens; none where it could not reach this node. */
  url?: string
  leftOut?: ShareError[] | undefined
  progress?: SendProgress
  isOver?: boolean
  failure?: Explanation
}

export const sent = signal<Sent | undefined>(undefined)

/** The choice for the next send. */
export const recipient = signal<Recipient>('network')

let running: AbortController | undefined
/** Set when the running send was stopped in order to send its files again. */
let nextRecipient: Recipient | undefined

export function recipientChoices(): Recipient[] {
  return status.value?.group ? ['network', 'outside', 'internet'] : ['network', 'internet']
}

/** A choice holds for one send, so that no later send uses a DHT unasked. */
export function takeRecipient(): Recipient {
  const chosen = recipient.value
  recipient.value = 'network'
  return recipientChoices().includes(chosen) ? chosen : 'network'
}

/** A page runs one send at a time. */
export function mayReplaceSend(): boolean {
  const w = words.value
  const { name, isOver, failure } = sent.value ?? { isOver: true }
  return isOver || failure !== undefined || confirm(w.sure(`${w.stopSending} ${name}`))
}

/** Resolves when the files are no longer needed, which includes every `resend` of them. */
export async function send(paths: readonly string[], to: Recipient | TargetDevice): Promise<void> {
  running?.abort()
  nextRecipient = undefined
  const own = new AbortController()
  running = own
  await offer(paths, to, own.signal)
  if (running === own && nextRecipient !== undefined) await send(paths, nextRecipient)
}

/** Replaces the code of the running send with one for another recipient. */
export function resend(to: Recipient): void {
  nextRecipient = to
  running?.abort()
}

async function offer(
  paths: readonly string[],
  to: Recipient | TargetDevice,
  signal: AbortSignal
): Promise<void> {
  const add = (news: Partial<Sent>): void => {
    if (!signal.aborted && sent.value !== undefined) sent.value = { ...sent.value, ...news }
  }
  sent.value = { to, name: words.value.items(paths.map(path => path.replace(/^.*[\\/](?=.)/, ''))) }
  const body = {
    paths: [...paths],
    ...(typeof to === 'object' ? { to: to.peerId } : to === 'internet' ? { internet: true } : { web: true }),
    ...(to === 'outside' && { outside: true })
  }
  try {
    for await (const { data } of stream('POST /sends', { body, signal })) {
      if (data.type === 'code')
        add({
          code: data.code,
          command: data.command,
          leftOut: data.errors,
          isLocalOnly: data.isLocalOnly === true,
          rendezvous: data.rendezvous
        })
      else if (data.type === 'web') add(/\/\/127\./.test(data.url) ? {} : { url: data.url })
      else add({ progress: data, isOver: data.type === 'done' })
    }
    // A node that stops may close the stream before it has reported why.
    if (sent.value?.isOver !== true) add({ failure: words.value.sendStopped })
  } catch (error) {
    const hasStopped = error instanceof ApiError && error.code === 'stopping'
    // A refusal by the other device is not a lack of rights on this one.
    const isRefusal = error instanceof ApiError && error.code === 'forbidden' && typeof to === 'object'
    add({
      failure: hasStopped ? words.value.sendStopped : isRefusal ? explainMessage(error) : explain(error)
    })
  }
}

export function stopSending(): void {
  nextRecipient = undefined
  running?.abort()
  sent.value = undefined
}
