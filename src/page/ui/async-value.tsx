import { useEffect, useRef, useState } from 'preact/hooks'
import { type ErrorText, useErrorCapture } from './attempt.ts'

interface AsyncValue<Value> {
  value: Value | undefined
  isLoading: boolean
  /**
   * The error from the last load of the value, or from the last action passed to `trackAction`. Empty after a
   * success.
   */
  problem: ErrorText
  trackAction(work: Promise<unknown>): void
  reload(): Promise<void>
}

/** Loads a value when the component mounts, and again when `inputs` change. */
export function useAsyncValue<Value>(
  load: (signal: AbortSignal) => Promise<Value>,
  inputs: unknown[] = []
): AsyncValue<Value> {
  const [value, setValue] = useState<Value>()
  const [isLoading, setLoading] = useState(true)
  const [problem, trackAction] = useErrorCapture()
  const running = useRef<AbortController>(undefined)
  const reload = async (): Promise<void> => {
    running.current?.abort()
    running.current = new AbortController()
    const { signal } = running.current
    setLoading(true)
    try {
      setValue(await load(signal))
    } catch (error) {
      if (!signal.aborted) throw error
    } finally {
      if (!signal.aborted) setLoading(false)
    }
  }
  useEffect(() => {
    setValue(undefined)
    trackAction(reload())
    return () => running.current?.abort()
  }, inputs)
  return { value, isLoading, problem, trackAction, reload }
}

export function ErrorMessage({ text }: { text: ErrorText }) {
  return text === '' ? null : (
    <p class="trouble" role="alert">
      <bdi>{text}</bdi>
    </p>
  )
}
