/**
 * Wires the list of recently received files.
 */
import * as z from 'zod'
import { JsonFile } from '../../adapters/files/common/state-files.ts'
import type { FollowsApi } from '../../node/api/api.ts'
import { arrivalSchema } from '../../node/api/arrival-shapes.ts'
import { ArrivalLog } from '../../node/features/arrival-log.ts'
import type { Feature } from '../core/feature.ts'
import type { NodeContext } from '../core/node-context.ts'

export function createArrivalLogFeature(
  { clock, events, log, dataPath }: NodeContext,
  follows: Pick<FollowsApi, 'list'>
): Feature & { arrivals: ArrivalLog } {
  const onError = (err: unknown): void => log.debug({ err }, 'arrivals')
  const arrivals = new ArrivalLog({
    store: new JsonFile(
      dataPath('arrivals.json'),
      { schema: z.array(arrivalSchema), empty: [] },
      { onCorrupt: (_, err) => onError(err) }
    ),
    follows: () => follows.list(),
    clock,
    // `arrivals:changed` is deferred, so that listeners first receive the event that changed the list of
    // received files.
    onChange: () => queueMicrotask(() => events.emit({ type: 'arrivals:changed' })),
    onError
  })

  // Starts in the `host` phase, before the downloads resume.
  return {
    arrivals,
    api: { arrivals: () => arrivals.list() },
    on: { onEvent: event => arrivals.onEvent(event) },
    services: { host: [arrivals] }
  }
}
