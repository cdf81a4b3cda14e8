/**
 * Receiving from a phone. The node accepts uploads for as long as this dialog is open.
 */

import { useEffect, useState } from 'preact/hooks'
import type { ReceiveRequest } from '../../node/api/api.ts'
import type { EventOf } from '../../node/api/operations.ts'
import { ApiError, streamEvents } from '../api/client.ts'
import { type ErrorText, explainError, explainWarning } from '../ui/attempt.ts'
import { GroupChip } from '../ui/current-group.tsx'
import { ActivityIndicator, Dialog, ProgressBar } from '../ui/parts.tsx'
import { Qr } from '../ui/qr.tsx'
import { ifMayEnd } from '../ui/unfinished-work.ts'
import { uiStrings } from '../words/ui-strings.ts'
import { OtherUrls } from './other-urls.tsx'

type Event<Type> = Extract<EventOf<'POST /receives'>, { type: Type }>

/** The number of most recent finished uploads that are listed. */
const MAX_SHOWN = 100

interface Receiving {
  ready?: Event<'ready'>
  running: readonly Event<'progress'>[]
  /** The finished uploads, newest first. */
  finished: readonly (Event<'received' | 'refused'> & { key: number })[]
  received: number
  failure?: ErrorText | undefined
}

function withEvent(state: Receiving, event: EventOf<'POST /receives'>): Receiving {
  if (event.type === 'ready') return { ...state, ready: event }
  if (event.type === 'expired') return { ...state, running: [], failure: uiStrings.value.receive.expired }
  const running = state.running.filter(({ name }) => name !== event.name)
  if (event.type === 'progress')
    return { ...state, running: [...running, event].sort((a, b) => a.name.localeCompare(b.name)) }
  const key = (state.finished[0]?.key ?? 0) + 1
  const finished = [{ ...event, key }, ...state.finished].slice(0, MAX_SHOWN)
  return {
    ...state,
    running,
    finished,
    received: state.received + Number(event.type === 'received' && !event.duplicate)
  }
}

interface ReceiveProps {
  title?: string
  /** The audience of the uploads, if they are shared. */
  audience?: string
  request?: ReceiveRequest
  onClose(): void
}

export function ReceiveDialog({
  title = uiStrings.value.receive.title,
  audience,
  request = {},
  onClose
}: ReceiveProps) {
  const w = uiStrings.value
  const [links, setLinks] = useState(1)
  const [{ ready, running, finished, received, failure }, setState] = useState<Receiving>({
    running: [],
    finished: [],
    received: 0
  })

  useEffect(() => {
    const controller = new AbortController()
    const listen = async (): Promise<void> => {
      for await (const { data } of streamEvents('POST /receives', {
        body: request,
        signal: controller.signal
      })) {
        setState(state => withEvent(state, data))
        if (data.type === 'expired') return
      }
      throw new ApiError('offline', '')
    }

    listen().catch(error => {
      const hasStopped = error instanceof ApiError && error.code === 'stopping'
      const failure = hasStopped ? uiStrings.value.receive.stopped : explainError(error)
      if (!controller.signal.aborted) setState(state => ({ ...state, running: [], failure }))
    })
    return () => controller.abort()
  }, [links])

  const renew = (): void => {
    setState(({ finished, received }) => ({ running: [], finished, received }))
    setLinks(links + 1)
  }

  // A phone may be between two uploads, and would wait in vain for this address.
  const work = failure === undefined && { question: w.receive.stopSure, action: w.receive.stop }
  const close = (): void => ifMayEnd(running.length > 0 && work, onClose)

  return (
    <Dialog title={title} class="receive" work={work} onClose={onClose}>
      <h2>
        <bdi>{title}</bdi>
      </h2>
      <GroupChip />
      {audience !== undefined && (
        <p>
          <bdi>{audience}</bdi>
        </p>
      )}
      {failure !== undefined && (
        <p class="trouble" role="alert">
          {failure}
        </p>
      )}
      {failure === undefined && ready !== undefined && (
        <>
          <div class="scan">
            <Qr text={ready.url} />
            <div>
              <p>{w.receive.scan}</p>
              <p class="code">{ready.url}</p>
              <OtherUrls urls={ready.otherUrls} />
              {ready.expiresAt !== undefined && <p>{w.receive.expires(w.f.time(ready.expiresAt))}</p>}
            </div>
          </div>
          {/\/\/127\./.test(ready.url) && <p class="trouble">{w.receive.noNetwork}</p>}
          <p>
            <b>{w.receive.unencrypted}</b> <bdi>{w.receive.savedIn(ready.folder)}</bdi>
          </p>
        </>
      )}
      {running.map(({ name, bytes, size }) => (
        <div key={name}>
          <p>
            <bdi>{name}</bdi>: {w.f.bytes(bytes)}
            {size !== null && ` / ${w.f.bytes(size)}`}
          </p>
          {size !== null && <ProgressBar fraction={bytes / (size || 1)} />}
        </div>
      ))}
      <p role="status">
        {received > 0 && <b>{w.receive.received(received)} </b>}
        {failure === undefined && running.length === 0 && (
          <>
            <ActivityIndicator /> {w.receive.waiting}
          </>
        )}
      </p>
      <div class="acts">
        <button type="button" onClick={close}>
          {failure === undefined ? w.receive.stop : w.close}
        </button>
        {failure !== undefined && (
          <button type="button" class="main" onClick={renew}>
            {w.newLink}
          </button>
        )}
      </div>
      {finished.length > 0 && (
        <ul class="people">
          {finished.map(file =>
            file.type === 'received' ? (
              <li key={file.key}>
                <bdi title={file.path}>{file.path.replace(/^.*[\\/]/s, '')}</bdi>
                <span>{w.f.bytes(file.size)}</span>
              </li>
            ) : (
              <li key={file.key} class="trouble refused">
                <bdi>
                  {w.receive.refused(file.name)} {explainWarning(file)}
                </bdi>
              </li>
            )
          )}
        </ul>
      )}
    </Dialog>
  )
}
