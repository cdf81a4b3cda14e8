/**
 * Moves the keyboard focus to the nearest surviving row or section when the focused control is removed.
 */

const LANDING_PLACES = 'li, details, section, dialog, main'

export function recoverLostFocus(): void {
  /** The element that was focused last, and its ancestors, innermost first. */
  let path: readonly EventTarget[] = []
  addEventListener('focusin', event => {
    path = event.composedPath()
  })

  new MutationObserver(() => {
    const [focused] = path
    if (!(focused instanceof Element) || focused.isConnected || document.activeElement !== document.body)
      return

    const place = path.find(
      (each): each is HTMLElement =>
        each instanceof HTMLElement && each.isConnected && each.matches(LANDING_PLACES)
    )
    path = []
    focusWithin(place ?? document.querySelector('main'))
  }).observe(document.body, { childList: true, subtree: true })
}

/** Never focuses a button, because a repeated Enter would start an action that the user has not chosen. */
function focusWithin(place: HTMLElement | null): void {
  if (place === null) return

  if (!place.hasAttribute('tabindex')) place.tabIndex = -1
  place.focus({ preventScroll: true })
}
