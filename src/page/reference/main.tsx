/**
 * An interactive reference for the HTTP API, generated from its OpenAPI description.
 */
import { useSignal } from '@preact/signals'
import { render } from 'preact'
import { useRef } from 'preact/hooks'
import { absoluteUrl, authorizationHeader, callApi, openSession, sessionState } from '../api/client.ts'
import { type DocumentedOperation, type OpenApi, operationsOf, requestUrlOf } from './operations.ts'
import './reference.css'

/** The maximum number of characters shown of a response, because a stream may never end. */
const MAX_SHOWN = 50_000

function Reference({ description }: { description: OpenApi }) {
  return (
    <>
      <h1>HTTP API</h1>
      <p>{description.info.description}</p>
      <p>
        <a href="./">Back to the node</a>
      </p>
      {operationsOf(description).map(operation => (
        <Call key={`${operation.method} ${operation.path}`} operation={operation} />
      ))}
    </>
  )
}

function Call({ operation }: { operation: DocumentedOperation }) {
  const { method, path, summary, parameters, body } = operation
  const output = useSignal('')
  const running = useRef<AbortController>(null)

  const send = async (event: SubmitEvent): Promise<void> => {
    event.preventDefault()
    running.current?.abort()
    running.current = new AbortController()

    const fields = Object.fromEntries(new FormData(event.target as HTMLFormElement)) as Record<string, string>
    try {
      const response = await fetch(absoluteUrl(requestUrlOf(operation, fields)), {
        method,
        credentials: 'omit',
        signal: running.current.signal,
        headers: { authorization: authorizationHeader(), ...(body && { 'content-type': body.type }) },
        ...(body && { body: fields.body ?? '' })
      })

      output.value = `${response.status} ${response.statusText}\n\n`
      await show(response, text => {
        output.value += text
        return output.value.length < MAX_SHOWN
      })
    } catch (error) {
      output.value += `\n${(error as Error).message}`
    }
  }

  return (
    <details>
      <summary>
        <code>
          {method} {path}
        </code>{' '}
        <span>{summary}</span>
      </summary>
      <form onSubmit={send}>
        {parameters.map(({ name, isRequired, description, example }) => (
          <label key={name}>
            <span>
              <code>{name}</code> <small>{description}</small>
            </span>
            <input name={name} required={isRequired} placeholder={example} />
          </label>
        ))}
        {body && (
          <label>
            <code>{body.type}</code>
            <textarea name="body" rows={Math.max(3, body.example.split('\n').length)}>
              {body.example}
            </textarea>
          </label>
        )}
        <div>
          <button type="submit">Send</button>
          <button type="button" onClick={() => running.current?.abort()}>
            Stop
          </button>
        </div>
        <pre aria-live="polite">{output}</pre>
      </form>
    </details>
  )
}

/** Shows a response body: text as it arrives, JSON pretty-printed. */
async function show(response: Response, add: (text: string) => boolean): Promise<void> {
  if (response.headers.get('content-type')?.includes('json')) {
    add(JSON.stringify(await response.json(), undefined, 2).slice(0, MAX_SHOWN))
    return
  }
  const decoder = new TextDecoder()
  const reader = (response.body as ReadableStream<Uint8Array>).getReader()
  for (let step = await reader.read(); !step.done; step = await reader.read())
    if (!add(decoder.decode(step.value, { stream: true }))) return await reader.cancel()
}

async function start(): Promise<void> {
  const container = document.getElementById('reference') as HTMLElement
  try {
    await openSession()
    if (sessionState.value === 'closed')
      throw new Error('This browser is not logged in: run “p2pnode open”, then reload this page.')
    render(<Reference description={(await callApi('GET /openapi.json')) as OpenApi} />, container)
  } catch (error) {
    render(<p>{(error as Error).message}</p>, container)
  }
}

void start()
