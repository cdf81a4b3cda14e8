/**
 * Asks the whole network, so that something can be seen.
 */

import { signal } from '@preact/signals'
import type { Hit } from '../../../node/api/api.ts'
import { stream } from '../../api/client.ts'
import { FAR, keepFlood } from '../../search/floods.ts'
import { type Explanation, explain } from '../../ui/attempt.ts'
import { divertInvitation } from '../../ui/invitation.ts'
import { readTyped } from '../../ui/typed.ts'
import { words } from '../../words/words.ts'

/** The question is not called back when some have answered. */
const ALL = 1_000

export const isAsking = signal(false)
export const trouble = signal<Explanation>('')

export async function askAll(text: string, ttl: number): Promise<void> {
  if (divertInvitation(text)) return
  if (readTyped(text).action === 'fetch') {
    trouble.value = words.value.notAQuery
    return
  }
  isAsking.value = true
  trouble.value = ''
  const hits = new Map<number, Hit>()
  const query = { text, ttl: Math.min(FAR, ttl), strategy: 'flood', trace: true, limit: ALL } as const
  try {
    for await (const { data } of stream('GET /search', { query })) {
      if (data.type !== 'done') hits.set(data.row, data)
      else keepFlood({ text, ttl }, hits.values(), data)
    }
  } catch (error) {
    trouble.value = explain(error)
  } finally {
    isAsking.value = false
  }
}
