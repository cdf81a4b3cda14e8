/**
 * Translates errors into the language of the web interface.
 */

import { Fragment, h, type VNode } from 'preact'
import { useState } from 'preact/hooks'
import { problemOf, type Warning } from '../../base/reasons.ts'
import { ApiError } from '../api/client.ts'
import { uiStrings } from '../words/ui-strings.ts'
import { SuggestedFixLink, UntranslatedMessage } from './message-parts.tsx'

/** An error whose message is already complete and translated. */
export class TranslatedError extends Error {}

/**
 * A translated error message, with a link to its remedy if there is one. Empty when there is nothing to
 * report.
 */
export type ErrorText = string | VNode

/**
 * Returns a sentence that states the cause of an error, or else the meaning of its code. The node's own message
 * is English, and may quote the system or advise a command, so it is shown only on request.
 */
export function explainError(error: unknown): ErrorText {
  if (error instanceof TranslatedError) return error.message

  const { errors } = uiStrings.value
  const code = error instanceof ApiError && error.code in errors ? error.code : 'unexpected'
  return explainWarning(problemOf(error), errors[code as keyof typeof errors])
}

/**
 * Like `explainError`, for a message from the node that has no error code.
 * @param otherwise - used when it has no known reason
 */
export function explainWarning(warning: Warning, otherwise: string = uiStrings.value.nodeReports): ErrorText {
  const { message, reason } = problemOf(warning)
  const cause = uiStrings.value.causeOf(reason ?? '') ?? otherwise
  const details = message !== '' && h(UntranslatedMessage, { key: message, text: message })

  return h(Fragment, null, `${cause}.`, h(SuggestedFixLink, { reason }), details)
}

export function prefixErrorText(first: string, second: ErrorText): ErrorText {
  return typeof second === 'string' ? `${first} ${second}` : h(Fragment, null, `${first} `, second)
}

/**
 * Returns the last attempt's error (empty if there was none), and a function that records the outcome of a
 * promise.
 */
export function useErrorCapture(): [trouble: ErrorText, attempt: (work: Promise<unknown>) => void] {
  const [problem, setProblem] = useState<ErrorText>('')
  const attempt = (work: Promise<unknown>): void => {
    setProblem('')
    work.catch(error => setProblem(explainError(error)))
  }
  return [problem, attempt]
}

/** Like `useErrorCapture`, but for slow work that a second click must not start again. */
export function useAction(): {
  problem: ErrorText
  isBusy: boolean
  run(work: () => Promise<unknown>): void
} {
  const [problem, attempt] = useErrorCapture()
  const [isBusy, setBusy] = useState(false)
  const run = (work: () => Promise<unknown>): void => {
    if (isBusy) return
    setBusy(true)
    attempt(work().finally(() => setBusy(false)))
  }
  return { problem, isBusy, run }
}
