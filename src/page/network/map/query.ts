/**
 * Runs a traced flood search for the map to show.
 */

import { signal } from '@preact/signals'
import type { Hit } from '../../../node/api/api.ts'
import { streamEvents } from '../../api/client.ts'
import { MAX_TTL, recordFlood } from '../../search/floods.ts'
import { type ErrorText, explainError } from '../../ui/attempt.ts'
import { classifyInput } from '../../ui/input-action.ts'
import { openIfInvitation } from '../../ui/invitation.ts'
import { uiStrings } from '../../words/ui-strings.ts'

/** A high result limit, so that the search does not end after the first hits. */
const RESULT_LIMIT = 1_000

export const isQuerying = signal(false)
export const queryError = signal<ErrorText>('')

export async function queryNetwork(text: string, ttl: number): Promise<void> {
  if (openIfInvitation(text)) return
  if (classifyInput(text).action === 'fetch') {
    queryError.value = uiStrings.value.notAQuery
    return
  }
  isQuerying.value = true
  queryError.value = ''
  const hits = new Map<number, Hit>()
  const query = {
    text,
    ttl: Math.min(MAX_TTL, ttl),
    strategy: 'flood',
    trace: true,
    limit: RESULT_LIMIT
  } as const
  try {
    for await (const { data } of streamEvents('GET /search', { query })) {
      if (data.type !== 'done') hits.set(data.row, data)
      else recordFlood({ text, ttl }, hits.values(), data)
    }
  } catch (error) {
    queryError.value = explainError(error)
  } finally {
    isQuerying.value = false
  }
}
