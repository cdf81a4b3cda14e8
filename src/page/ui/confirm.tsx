import type { ComponentChildren } from 'preact'
import { uiStrings } from '../words/ui-strings.ts'
import { ErrorMessage } from './async-value.tsx'
import { useAction } from './attempt.ts'
import { ActivityIndicator, Dialog } from './parts.tsx'

export interface ConfirmProps {
  title: string
  /** The label of the button that confirms. */
  action: string
  run(): Promise<unknown>
  /** A second way to proceed. */
  alternative?: { action: string; run(): void } | undefined
  onClose(): void
  /** A description of the action's consequences. */
  children: ComponentChildren
}

/** A dialog that asks the user to confirm an action, and stays open until the action has succeeded. */
export function Confirm({ title, action, run, alternative, onClose, children }: ConfirmProps) {
  const { problem, isBusy, run: start } = useAction()
  const submit = (event: SubmitEvent): void => {
    event.preventDefault()
    start(() => run().then(onClose))
  }
  return (
    // Ignore a request to close the dialog while the confirmed action runs: the action would continue, and
    // its failure would be hidden.
    <Dialog title={title} class="confirm" onClose={() => isBusy || onClose()}>
      <h2>
        <bdi>{title}</bdi>
      </h2>
      <form onSubmit={submit}>
        {children}
        <ErrorMessage text={problem} />
        <div class="acts">
          <button type="button" aria-disabled={isBusy} onClick={() => isBusy || onClose()}>
            {uiStrings.value.cancel}
          </button>
          {alternative && (
            <button type="button" onClick={alternative.run}>
              {alternative.action}
            </button>
          )}
          <button type="submit" class="main" aria-disabled={isBusy}>
            {action}
          </button>
          {isBusy && <ActivityIndicator />}
        </div>
      </form>
    </Dialog>
  )
}
