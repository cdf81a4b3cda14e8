/**
 * Aggregate queries over all nodes, and the values that this node contributes.
 */

import { useSignal } from '@preact/signals'
import { useEffect, useState } from 'preact/hooks'
import type { AggregateAnswer, AggregateOperation, NamedValue } from '../../node/api/api.ts'
import { callApi, isViewer } from '../api/client.ts'
import { latestResponseSetter } from '../api/latest-response.ts'
import { type ErrorText, explainError } from '../ui/attempt.ts'
import { ActivityIndicator } from '../ui/parts.tsx'
import { uiStrings } from '../words/ui-strings.ts'
import { LazyValueChart } from './map-part.tsx'

const DEFAULT_NAME = 'value'

export function AggregatesView() {
  const w = uiStrings.value
  const [op, setOp] = useState<AggregateOperation>('sum')
  const [name, setName] = useState(DEFAULT_NAME)
  const [answer, setAnswer] = useState<AggregateAnswer | 'asking' | undefined>()
  const [problem, setProblem] = useState<ErrorText>('')

  const submit = async (event: Event): Promise<void> => {
    event.preventDefault()
    setAnswer('asking')
    setProblem('')

    try {
      setAnswer(
        await callApi('GET /aggregate', {
          query: { op, name: name || DEFAULT_NAME, audit: true }
        })
      )
    } catch (error) {
      setAnswer(undefined)
      setProblem(explainError(error))
    }
  }

  return (
    <div class="numbers">
      <LazyValueChart answer={typeof answer === 'object' ? answer : undefined} />
      <section>
        <h2>{w.sumTitle}</h2>
        <p>{isViewer.value ? w.sumViewer : w.sumHelp}</p>
        {!isViewer.value && (
          <form class="question" onSubmit={event => void submit(event)}>
            <select
              aria-label={w.operation}
              value={op}
              onChange={({ currentTarget }) => setOp(currentTarget.value as AggregateOperation)}
            >
              {Object.entries(w.operations).map(([value, label]) => (
                <option key={value} value={value}>
                  {label}
                </option>
              ))}
            </select>
            <span>{w.of}</span>
            <input
              aria-label={w.valueName}
              value={name}
              onInput={({ currentTarget }) => setName(currentTarget.value)}
            />
            <button type="submit" class="main" disabled={answer === 'asking'}>
              {w.askAll}
            </button>
          </form>
        )}
        <div role="status">
          {answer === 'asking' && (
            <p>
              <ActivityIndicator /> {w.askingAll}
            </p>
          )}
          {typeof answer === 'object' && <Answer answer={answer} />}
          {problem !== '' && <p class="trouble">{problem}</p>}
        </div>
      </section>
      <OwnValues name={name || DEFAULT_NAME} />
    </div>
  )
}

function Answer({
  answer: { value, nodes, complete, failedLinks, moreFailedLinks }
}: {
  answer: AggregateAnswer
}) {
  const w = uiStrings.value
  if (value === null) return <p>{w.noNumbers}</p>
  return (
    <>
      <p class="sum">{value}</p>
      <p>
        <b>{w.onComputers(nodes)}</b> {!complete && w.incomplete(failedLinks.length + moreFailedLinks)}
      </p>
    </>
  )
}

function OwnValues({ name }: { name: string }) {
  const w = uiStrings.value
  const listed = useSignal<readonly NamedValue[]>([])
  const values = listed.value
  const [problem, setProblem] = useState<ErrorText>('')

  const load = async (): Promise<void> => {
    const set = latestResponseSetter()
    set(listed, (await callApi('GET /values', { query: { name } })).values)
  }
  useEffect(() => {
    load().catch(error => setProblem(explainError(error)))
  }, [name])

  const change = async (method: 'POST' | 'DELETE', numbers: string[]): Promise<void> => {
    try {
      await callApi(`${method} /values`, { body: { name, values: numbers } })
      setProblem('')
      await load()
    } catch (error) {
      setProblem(explainError(error))
    }
  }

  const add = async (event: SubmitEvent): Promise<void> => {
    event.preventDefault()
    const form = event.target as HTMLFormElement
    await change('POST', String(new FormData(form).get('numbers')).trim().split(/\s+/))
    form.reset()
  }

  return (
    <section>
      <h3>{w.ownNumbers}</h3>
      <p>{w.ownHelp}</p>
      {!isViewer.value && (
        <form class="field" onSubmit={event => void add(event)}>
          <input name="numbers" required aria-label={w.ownNumbers} placeholder="12 -3.5" inputMode="text" />
          <button type="submit">{w.add}</button>
        </form>
      )}
      {problem !== '' && <p class="trouble">{problem}</p>}
      <ul class="values">
        {values.slice(0, 200).map(({ value }, i) => (
          <li key={`${value} ${i}`}>
            {value}{' '}
            {!isViewer.value && (
              <button
                type="button"
                class="link"
                aria-label={w.removeNumber(value)}
                onClick={() => void change('DELETE', [value])}
              >
                ×
              </button>
            )}
          </li>
        ))}
      </ul>
    </section>
  )
}
