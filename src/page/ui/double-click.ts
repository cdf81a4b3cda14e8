/**
 * A click on a button or link often changes what is under the pointer, so the rest of a double click would trigger another action.
 */

/** Controls that are meant to be clicked in quick succession, such as "Next", have the attribute `data-repeats`. */
export function ignoreDoubleClicks(): void {
  let hasActed = false
  const onClick = (event: MouseEvent): void => {
    if (event.detail === 1) {
      hasActed =
        event.target instanceof Element && event.target.closest(':is(button, a):not([data-repeats])') !== null
    } else if (event.detail > 1 && hasActed) {
      event.preventDefault()
      event.stopPropagation()
    }
  }
  addEventListener('click', onClick, { capture: true })
}
