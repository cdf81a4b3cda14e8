/**
 * Failures, in the language of the page.
 */
import { useState } from 'preact/hooks'
import { ApiError } from '../api/client.ts'
import { words } from '../words/words.ts'

/** An error whose message is already complete and translated. */
export class Explained extends Error {}

/** The translated meaning of the error's code, followed by the node's own message. */
export function explain(error: unknown): string {
  if (error instanceof Explained) return error.message
  const { errors } = words.value
  const code = error instanceof ApiError && error.code in errors ? error.code : 'unexpected'
  const meaning = errors[code as keyof typeof errors]
  const detail = error instanceof Error ? error.message : String(error)
  return detail === '' ? `${meaning}.` : `${meaning}: ${detail}`
}

/** Why the last attempt failed, or an empty text; and the function that follows an attempt. */
export function useAttempt(): [trouble: string, attempt: (work: Promise<unknown>) => void] {
  const [trouble, setTrouble] = useState('')
  const attempt = (work: Promise<unknown>): void => {
    setTrouble('')
    work.catch(error => setTrouble(explain(error)))
  }
  return [trouble, attempt]
}
