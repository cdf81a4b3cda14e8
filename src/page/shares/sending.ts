/**
 * What this page hands over with a code. The node sends for as long as somebody listens, so it ends with the page.
 */

import { signal } from '@preact/signals'
import type { SendProgress, ShareError } from '../../node/api/api.ts'
import { ApiError, stream } from '../api/client.ts'
import { type Explanation, explain } from '../ui/attempt.ts'
import { words } from '../words/words.ts'

export interface Sent {
  name: string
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

let running: AbortController | undefined

export async function send(paths: readonly string[]): Promise<void> {
  running?.abort()
  running = new AbortController()
  const { signal } = running
  const add = (news: Partial<Sent>): void => {
    if (!signal.aborted && sent.value !== undefined) sent.value = { ...sent.value, ...news }
  }
  sent.value = { name: words.value.items(paths.map(path => path.replace(/^.*[\\/](?=.)/, ''))) }
  const body = { paths: [...paths], web: true }
  try {
    for await (const { data } of stream('POST /sends', { body, signal })) {
      if (data.type === 'code') add({ code: data.code, command: data.command, leftOut: data.errors })
      else if (data.type === 'web') add(/\/\/127\./.test(data.url) ? {} : { url: data.url })
      else add({ progress: data, isOver: data.type === 'done' })
    }
    // A node that stops may close the stream before it has reported why.
    if (sent.value?.isOver !== true) add({ failure: words.value.sendStopped })
  } catch (error) {
    const hasStopped = error instanceof ApiError && error.code === 'stopping'
    add({ failure: hasStopped ? words.value.sendStopped : explain(error) })
  }
}

export function stopSending(): void {
  running?.abort()
  sent.value = undefined
}
