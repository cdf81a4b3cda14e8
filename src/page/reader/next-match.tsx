/**
 * Steps from the passage that a search found in a document to the query's later matches.
 */
import type { ComponentChild } from 'preact'
import { useState } from 'preact/hooks'
import type { PreviewedFile } from '../files/previewed-file.ts'
import { viewerStrings } from '../files/viewer-words.ts'
import { queryText } from '../search/search.ts'
import type { Passage } from './document-markup.ts'

interface Stepping {
  passage: Passage | undefined
  steps: number
  button: ComponentChild
}

export function useNextMatch({ passage }: PreviewedFile): Stepping {
  const [steps, setSteps] = useState(0)
  // The words before `text:` match the path.
  const query = queryText.value.replace(/^.*?\btext:/i, '')

  const button = passage && (
    <button type="button" class="link" data-repeats onClick={() => setSteps(steps + 1)}>
      {viewerStrings.value.nextMatch}
    </button>
  )
  return { passage: passage && { ...passage, later: { query, steps } }, steps, button }
}
