/**
 * Discovers the neighbours' neighbours. No node keeps a list of them, so a traced two-hop query is sent for a
 * file that does not exist, and every node that receives it reports back.
 */
import { signal } from '@preact/signals'
import { useEffect, useMemo } from 'preact/hooks'
import type { Visit } from '../../../node/api/api.ts'
import { isViewer, streamEvents } from '../../api/client.ts'
import { peers, status } from '../../api/live.ts'

const HOPS = 2

const tracedVisits = signal<readonly Visit[]>([])

/**
 * Returns the neighbours and their neighbours, as query deliveries. Queries again when the set of neighbours
 * changes.
 */
export function useTwoHopPeers(isShown: boolean): readonly Visit[] {
  const from = status.value?.peerId ?? ''
  const near = peers.value.filter(({ neighbour }) => neighbour).map(({ peerId }) => peerId)
  const key = near.toSorted().join()
  useEffect(() => {
    if (!isShown || isViewer.value || key === '') return undefined
    const controller = new AbortController()
    traceVisits(from, controller.signal).then(
      found => {
        tracedVisits.value = found
      },
      // If the query fails, the map still shows the direct neighbours.
      error => console.debug('the peers behind the neighbours could not be read', error)
    )
    return () => controller.abort()
  }, [isShown, from, key])
  const far = tracedVisits.value
  return useMemo(
    () => [
      ...near.map(peer => ({ peer, from, hops: 1, hits: 0, again: false })),
      ...far.filter(
        visit =>
          visit.hops === HOPS && !visit.again && near.includes(visit.from) && !near.includes(visit.peer)
      )
    ],
    [from, key, far]
  )
}

/** @param self - this node's peer id, used as the search text because no file has that name */
async function traceVisits(self: string, signal: AbortSignal): Promise<readonly Visit[]> {
  const query = { text: self, ttl: HOPS, strategy: 'flood', trace: true } as const
  for await (const { data } of streamEvents('GET /search', { query, signal }))
    if (data.type === 'done') return data.stages.find(({ stage }) => stage === 'flood')?.visits ?? []
  return []
}
