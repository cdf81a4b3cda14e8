/**
 * Asks the user a question in a dialog.
 */
import { effect, signal } from '@preact/signals'
import { Confirm } from './confirm.tsx'
import { GroupChip } from './current-group.tsx'
import { workInQuestion, workOf } from './unfinished-work.ts'

interface Question {
  title: string
  text: string
  /** The labels of the main button, and of an alternative. */
  action: string
  alternative?: string
}

export type Answer = 'action' | 'alternative' | 'cancel'

const question = signal<(Question & { answer(answer: Answer): void }) | undefined>(undefined)

export function choose(asked: Question): Promise<Answer> {
  const { promise, resolve } = Promise.withResolvers<Answer>()
  question.value?.answer('cancel')
  question.value = { ...asked, answer: resolve }
  return promise
}

/**
 * Resolves with whether the user has agreed.
 * @param action - the title, and the label of the button that agrees
 */
export async function ask(text: string, action: string): Promise<boolean> {
  return (await choose({ title: action, text, action })) === 'action'
}

/** Runs `work` if the user agrees. */
export async function ifAgreed(text: string, action: string, work: () => unknown): Promise<void> {
  if (await ask(text, action)) await work()
}

/** Asks before the node stops, restarts or changes its network, which ends the page's uploads and sends. */
export async function mayStopNode(): Promise<boolean> {
  const work = workOf('page')
  return work === undefined || (await ask(work.question, work.action))
}

effect(() => {
  const work = workInQuestion.value
  if (work !== undefined) queueMicrotask(() => void ifAgreed(work.question, work.action, work.proceed))
})

export function CurrentQuestion() {
  const { value } = question
  if (value === undefined) return null

  const end = (answer: Answer): void => {
    if (question.value === value) question.value = undefined
    value.answer(answer)
  }
  return (
    <Confirm
      title={value.title}
      action={value.action}
      run={async () => end('action')}
      alternative={
        value.alternative === undefined
          ? undefined
          : { action: value.alternative, run: () => end('alternative') }
      }
      onClose={() => end('cancel')}
    >
      <GroupChip />
      <p class="asked">
        <bdi>{value.text}</bdi>
      </p>
    </Confirm>
  )
}
