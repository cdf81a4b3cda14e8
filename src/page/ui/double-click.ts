/**
 * Guards against double clicks. A click on a button or link often changes what is under the pointer, so the
 * rest of a double click would trigger another action.
 */

/**
 * Ignores repeated clicks on buttons and links, except on those with the attribute `data-repeats`, such as
 * "Next".
 */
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
