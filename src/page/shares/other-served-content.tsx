/**
 * Lists the files being sent to one recipient and running downloads, which the node serves in addition to
 * shares and replicas.
 */
import { useEffect, useState } from 'preact/hooks'
import type { Served } from '../../node/api/api.ts'
import { callApi } from '../api/client.ts'
import { downloads, isTransferring, sendsRevision } from '../api/live.ts'
import { iconKindOf, Kind } from '../ui/kind-icon.tsx'
import { extensionLabelOf } from '../ui/kinds.ts'
import { Row } from '../ui/row.tsx'
import { uiStrings } from '../words/ui-strings.ts'

export function OtherServedContent() {
  const { f, served: w } = uiStrings.value
  const [served, setServed] = useState<Served>({ sends: [], copies: [], downloads: [] })
  const running = downloads.value
    .flatMap(each => (isTransferring(each) && each.bytesDone > 0 ? each.id : []))
    .join()
  useEffect(() => {
    const controller = new AbortController()
    // A lost connection is reported elsewhere, and reconnecting triggers a reload.
    callApi('GET /served', { signal: controller.signal }).then(setServed, error =>
      console.debug('what is served could not be read', error)
    )
    return () => controller.abort()
  }, [sendsRevision.value, running])
  const rows = [
    ...served.sends.map(send => ({ ...send, help: w.send })),
    ...served.downloads.map(download => ({ ...download, help: w.download }))
  ]
  if (rows.length === 0) return null
  return (
    <section class="sublist" aria-label={w.title}>
      <h2>{w.title}</h2>
      <ul class="list">
        {rows.map(({ name, size, help }, i) => (
          <Row
            key={i}
            icon={<Kind of={iconKindOf(name, extensionLabelOf(name) === '')} />}
            name={name}
            detail={size === null ? help : `${f.bytes(size)} · ${help}`}
          />
        ))}
      </ul>
    </section>
  )
}
