/**
 * Asks the user a yes-or-no question in a dialog.
 */
import { signal } from '@preact/signals'
import { Confirm } from './confirm.tsx'

interface Question {
  text: string
  action: string
  answer(isYes: boolean): void
}

const question = signal<Question | undefined>(undefined)

/** Resolves with whether the user has agreed. @param action - the title, and the label of the button that agrees */
export function ask(text: string, action: string): Promise<boolean> {
  const { promise, resolve } = Promise.withResolvers<boolean>()
  question.value?.answer(false)
  question.value = { text, action, answer: resolve }
  return promise
}

/** Runs `work` if the user agrees. */
export async function ifAgreed(text: string, action: string, work: () => unknown): Promise<void> {
  if (await ask(text, action)) await work()
}

export function CurrentQuestion() {
  const { value } = question
  if (value === undefined) return null

  const end = (isYes: boolean): void => {
    if (question.value === value) question.value = undefined
    value.answer(isYes)
  }
  return (
    <Confirm
      title={value.action}
      action={value.action}
      run={async () => end(true)}
      onClose={() => end(false)}
    >
      <p class="asked">
        <bdi>{value.text}</bdi>
      </p>
    </Confirm>
  )
}
