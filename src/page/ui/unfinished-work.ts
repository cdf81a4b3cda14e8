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

const held = new Map<Work, 'page' | 'view'>()

/** The work that the user is being asked about, and what to do if they agree to end it. */
export const workInQuestion = signal<(Work & { proceed(): void }) | undefined>(undefined)

// Only the browser can ask before a reload, or before its tab is closed.
addEventListener('beforeunload', event => {
  if (held.size > 0) event.preventDefault()
})

/** Records work until the returned function is called. */
export function holdWork(work: Work, endsWith: 'page' | 'view' = 'page'): () => void {
  const own = { ...work }
  held.set(own, endsWith)
  return () => void held.delete(own)
}

/** Records a component's work, if it has any. */
export function useUnfinishedWork(work: Work | false | undefined, endsWith?: 'view'): void {
  useLayoutEffect(() => (work ? holdWork(work, endsWith) : undefined), [work ? work.question : undefined])
}

/** Calls `proceed` at once if there is no work, and otherwise when the user agrees to end it. */
export function ifMayEnd(work: Work | false | undefined, proceed: () => void): void {
  if (work) workInQuestion.value = { ...work, proceed }
  else proceed()
}

/** Returns the latest work that leaving the view would end. */
export function workOfView(): Work | undefined {
  return [...held].findLast(([, endsWith]) => endsWith === 'view')?.[0]
}

/** Opens another page, such as that of another group. Browsers on iOS would not ask by themselves. */
export function leavePage(url: string): void {
  ifMayEnd([...held.keys()].at(-1), () => {
    held.clear()
    location.assign(url)
  })
}
