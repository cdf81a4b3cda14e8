/**
 * Tells shares with the same name apart by their content. Their paths differ only in a share id.
 */
import { callApi } from '../api/client.ts'
import { useAsyncValue } from '../ui/async-value.tsx'
import { folderStrings } from './folder-words.ts'

const NAMES_SHOWN = 3

/** Removes the share id that a listing adds to the name of a shared folder with a namesake. */
export function withoutShareId(name: string): string {
  return name.replace(/~[\da-f]{8}$/, '')
}

/** Names the first items of a shared folder. */
export function ShareContents({ place, path }: { place: string; path: string }) {
  const { value } = useAsyncValue(
    signal =>
      callApi('GET /listing', { query: { place, path, limit: NAMES_SHOWN, offline: true }, signal }).catch(
        error => console.debug('the share could not be listed', error)
      ),
    [place, path]
  )
  if (!value?.total) return null

  const names = [...value.items.map(({ name }) => name), ...(value.total > NAMES_SHOWN ? ['…'] : [])]
  const text = folderStrings.value.contains(names.join(', '))
  return (
    <bdi class="contents cut" title={text}>
      {text}
    </bdi>
  )
}
