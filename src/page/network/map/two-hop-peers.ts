/**
 * Who is behind the neighbours. No node keeps a list of that, so a question goes two hops, for a file that nobody has, and whoever
 * gets it reports.
 */
import { signal } from '@preact/signals'
import { useEffect, useMemo } from 'preact/hooks'
import type { Visit } from '../../../node/api/api.ts'
import { isViewer, stream } from '../../api/client.ts'
import { peers, status } from '../../api/live.ts'

const HOPS = 2

const behind = signal<readonly Visit[]>([])

/** Neighbours and theirs, as copies of a question. Asks again when other neighbours are here. */
export function useTwoHopPeers(isShown: boolean): readonly Visit[] {
  const from = status.value?.peerId ?? ''
  const near = peers.value.filter(({ neighbour }) => neighbour).map(({ peerId }) => peerId)
  const key = near.toSorted().join()
  useEffect(() => {
    if (!isShown || isViewer.value || key === '') return undefined
    const over = new AbortController()
    visits(from, over.signal).then(
      found => {
        behind.value = found
      },
      // The neighbours are seen without it.
      error => console.debug('the peers behind the neighbours could not be read', error)
    )
    return () => over.abort()
  }, [isShown, from, key])
  const far = behind.value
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

/** @param self - also what is asked for: no file is called like that */
async function visits(self: string, signal: AbortSignal): Promise<readonly Visit[]> {
  const query = { text: self, ttl: HOPS, strategy: 'flood', trace: true } as const
  for await (const { data } of stream('GET /search', { query, signal }))
    if (data.type === 'done') return data.stages.find(({ stage }) => stage === 'flood')?.visits ?? []
  return []
}
