/**
 * Tells shares with the same name apart by their content. Their paths differ only in a share id.
 */
import { useEffect } from 'preact/hooks'
import { callApi } from '../api/client.ts'
import { usePager } from '../files/pager.ts'
import { useAsyncValue } from '../ui/async-value.tsx'
import { Kind } from '../ui/kind-icon.tsx'
import { pathToFolder } from '../ui/routes.ts'
import { Row } from '../ui/row.tsx'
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

/** Links to a path in each of the shares that have its first segment as their name. */
export function SameNameShares({ at, path }: { at: string; path: string }) {
  const pager = usePager({ place: at })
  useEffect(() => pager.loadRange(0, 1), [pager])

  const [share, ...inside] = path.split('/')
  const namesakes = pager.listing.value?.items.filter(({ name }) => withoutShareId(name) === share)
  return (
    <section class="sublist">
      <h2>{folderStrings.value.sameName}</h2>
      <ul class="list">
        {namesakes?.map(({ name }) => (
          <Row
            key={name}
            icon={<Kind of="folder" />}
            name={path}
            href={pathToFolder(at, [name, ...inside].join('/'))}
            detail={<ShareContents place={at} path={name} />}
          />
        ))}
      </ul>
    </section>
  )
}
