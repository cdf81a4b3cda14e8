/**
 * Translates errors into the language of the web interface.
 */

import { Fragment, h, type VNode } from 'preact'
import { useState } from 'preact/hooks'
import { type Problem, problemOf, type Warning } from '../../base/reasons.ts'
import { ApiError } from '../api/client.ts'
import { language, uiStrings } from '../words/ui-strings.ts'
import { CLI_COMMAND_PATTERN, withoutAdvice } from './commands.ts'
import { SuggestedFixLink, UntranslatedMessage } from './message-parts.tsx'

/** An error whose message is already complete and translated. */
export class TranslatedError extends Error {}

/**
 * A translated error message, with a link to its remedy if there is one. Empty when there is nothing to
 * report.
 */
export type ErrorText = string | VNode

/**
 * Returns the translated cause of an error, or else a description of its error code. In English, the node's
 * own message follows that description. A conflict always shows its cause, because its code says neither what
 * is wrong nor whether waiting helps.
 */
export function explainError(error: unknown): ErrorText {
  if (error instanceof TranslatedError) return error.message
  const { errors } = uiStrings.value
  const code = error instanceof ApiError && error.code in errors ? error.code : 'unexpected'
  const meaning = errors[code as keyof typeof errors]
  const problem = problemOf(error)
  if (code === 'conflict' && problem.message !== '' && causeOf(problem) === undefined)
    return prefixErrorText(`${meaning}:`, untranslatedCause(problem))

  const text = explainWarning(problem, meaning)
  return isShownAsWritten(problem) ? prefixErrorText(`${meaning}:`, text) : text
}

/**
 * Explains a message from the node that has no error code.
 * @param otherwise - used when its cause has no translation
 */
export function explainWarning(warning: Warning, otherwise: string = uiStrings.value.nodeReports): ErrorText {
  const problem = problemOf(warning)
  const { message } = problem
  const cause = `${causeOf(problem) ?? otherwise}.`
  const remedy = h(SuggestedFixLink, { reason: problem.reason })
  if (message === '') return h(Fragment, null, cause, remedy)
  if (isShownAsWritten(problem)) return h(Fragment, null, message, remedy)
  return h(Fragment, null, cause, remedy, h(UntranslatedMessage, { key: message, text: message }))
}

/**
 * A message that advises a command, or is in another language, stays whole behind a button. Its reason names
 * the cause.
 */
function isShownAsWritten({ message }: Problem): boolean {
  return language.value === 'en' && message !== '' && !CLI_COMMAND_PATTERN.test(message)
}

function untranslatedCause({ message, reason }: Problem): VNode {
  const cause = withoutAdvice(message)
  const whole = cause !== message && h(UntranslatedMessage, { key: message, text: message })

  return h(
    Fragment,
    null,
    h('bdi', { lang: 'en' }, whole ? `${cause}.` : cause),
    h(SuggestedFixLink, { reason }),
    whole
  )
}

function causeOf({ reason }: Problem): string | undefined {
  return reason === undefined ? undefined : uiStrings.value.causeOf(reason)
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
