/**
 * Parts of the web interface that are loaded when they are first shown.
 */

import { signal } from '@preact/signals'
import type { ComponentChildren, FunctionComponent } from 'preact'
import { uiStrings } from '../words/ui-strings.ts'
import { leavePage } from './unfinished-work.ts'

export function lazy<Props extends object>(
  load: () => Promise<FunctionComponent<Props>>,
  placeholder: ComponentChildren = null
): FunctionComponent<Props> {
  const loaded = signal<FunctionComponent<Props> | 'failed' | undefined>(undefined)
  let isRequested = false
  return props => {
    if (!isRequested)
      load().then(
        part => {
          loaded.value = part
        },
        error => {
          console.debug('a part of the page could not be loaded', error)
          loaded.value = 'failed'
        }
      )
    isRequested = true
    const Part = loaded.value
    if (Part === undefined) return placeholder
    if (Part !== 'failed') return <Part {...props} />
    // Only a page reload recovers from a failed chunk load, because browsers cache a failed import and an
    // upgrade renames the chunks.
    return (
      <p class="trouble unloaded" role="alert">
        {uiStrings.value.notLoaded}{' '}
        <button type="button" class="link" onClick={() => leavePage(() => location.reload())}>
          {uiStrings.value.reload}
        </button>
      </p>
    )
  }
}
