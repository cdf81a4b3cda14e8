/**
 * The work that the page would lose: uploads, sends, open addresses and typed text. Whatever would end such
 * work asks here first. Leaving the page ends all of it; some also ends with its view or its dialog.
 */
import { signal } from '@preact/signals'
import { useLayoutEffect } from 'preact/hooks'

export interface Work {
  /** Says what ending the work loses. */
  question: string
  /** The label of the button that ends it. */
  action: string
}

type Scope = 'page' | 'view' | 'dialog'

const held = new Map<Work, Scope>()

/** The work that the user is being asked about, and what to do if they agree to end it. */
export const workInQuestion = signal<(Work & { proceed(): void }) | undefined>(undefined)

// Only the browser can ask before a reload, or before its tab is closed.
addEventListener('beforeunload', event => {
  if (held.size > 0) event.preventDefault()
})

/** Records work until the returned function is called. */
export function holdWork(work: Work, endsWith: Scope = 'page'): () => void {
  const own = { ...work }
  held.set(own, endsWith)
  return () => void held.delete(own)
}

/** Records a component's work, if it has any. */
export function useUnfinishedWork(work: Work | false | undefined, endsWith?: Scope): void {
  useLayoutEffect(() => (work ? holdWork(work, endsWith) : undefined), [work ? work.question : undefined])
}

/** Calls `proceed` at once if there is no work, and otherwise when the user agrees to end it. */
export function ifMayEnd(work: Work | false | undefined, proceed: () => void): void {
  if (work) workInQuestion.value = { ...work, proceed }
  else proceed()
}

/** Returns the latest work that lasts for as long as the page and its node, the view or a dialog. */
export function workOf(scope: Scope): Work | undefined {
  return [...held].findLast(([, endsWith]) => endsWith === scope)?.[0]
}

/** Asks before `leave` replaces or closes the page. Browsers on iOS would not ask by themselves. */
export function ifMayLeavePage(leave: () => void): void {
  ifMayEnd(workOf('page') ?? [...held.keys()].at(-1), leave)
}

/** Opens another page, such as that of another group. @param go - navigates */
export function leavePage(go: () => void): void {
  ifMayLeavePage(() => {
    held.clear()
    go()
  })
}
