/**
 * Translates errors into the language of the page.
 */

import { Fragment, h, type VNode } from 'preact'
import { useState } from 'preact/hooks'
import { type Problem, problemOf, type Warning } from '../../base/reasons.ts'
import { ApiError } from '../api/client.ts'
import { language, words } from '../words/words.ts'
import { withoutCommands } from './commands.ts'
import { OriginalMessage, RemedyLink } from './message-parts.tsx'

/** An error whose message is already complete and translated. */
export class TranslatedError extends Error {}

/** A translated error message, with a link to its remedy if there is one. Empty when there is nothing to report. */
export type Explanation = string | VNode

/**
 * Returns the translated cause of an error, or else a description of its error code. In English, the node's own message follows
 * that description.
 */
export function explain(error: unknown): Explanation {
  if (error instanceof TranslatedError) return error.message
  const { errors } = words.value
  const code = error instanceof ApiError && error.code in errors ? error.code : 'unexpected'
  const meaning = errors[code as keyof typeof errors]
  const problem = problemOf(error)
  const text = explainMessage(problem, meaning)
  return language.value === 'en' && withoutCommands(problem.message) !== ''
    ? prefixExplanation(`${meaning}:`, text)
    : text
}

/** Explains a message from the node that has no error code. @param otherwise - used when its cause has no translation */
export function explainMessage(warning: Warning, otherwise: string = words.value.nodeReports): Explanation {
  const problem = problemOf(warning)
  const message = withoutCommands(problem.message)
  const cause = `${causeOf(problem) ?? otherwise}.`
  const remedy = h(RemedyLink, { reason: problem.reason })
  if (message === '') return h(Fragment, null, cause, remedy)
  if (language.value === 'en') return h(Fragment, null, message, remedy)
  return h(Fragment, null, cause, remedy, h(OriginalMessage, { key: message, text: message }))
}

function causeOf({ reason }: Problem): string | undefined {
  return reason === undefined ? undefined : words.value.causeOf(reason)
}

export function prefixExplanation(first: string, second: Explanation): Explanation {
  return typeof second === 'string' ? `${first} ${second}` : h(Fragment, null, `${first} `, second)
}

/** Returns the last attempt's error (empty if there was none), and a function that records the outcome of a promise. */
export function useAttempt(): [trouble: Explanation, attempt: (work: Promise<unknown>) => void] {
  const [problem, setProblem] = useState<Explanation>('')
  const attempt = (work: Promise<unknown>): void => {
    setProblem('')
    work.catch(error => setProblem(explain(error)))
  }
  return [problem, attempt]
}

/** Like `useAttempt`, but for slow work that a second click must not start again. */
export function useAction(): {
  problem: Explanation
  isBusy: boolean
  run(work: () => Promise<unknown>): void
} {
  const [problem, attempt] = useAttempt()
  const [isBusy, setBusy] = useState(false)
  const run = (work: () => Promise<unknown>): void => {
    if (isBusy) return
    setBusy(true)
    attempt(work().finally(() => setBusy(false)))
  }
  return { problem, isBusy, run }
}
