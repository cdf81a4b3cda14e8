import { useState } from 'preact/hooks'

/** Why the last attempt failed, or an empty text; and the function that follows an attempt. */
export function useAttempt(): [trouble: string, attempt: (work: Promise<unknown>) => void] {
  const [trouble, setTrouble] = useState('')
  const attempt = (work: Promise<unknown>): void => {
    setTrouble('')
    work.catch(error => setTrouble((error as Error).message))
  }
  return [trouble, attempt]
}
