/**
 * Links to a path in each of several shares with the same name.
 */
import { useEffect } from 'preact/hooks'
import { usePager } from '../files/pager.ts'
import { pathToFolder } from '../ui/routes.ts'

export function SameNameShares({ at, path }: { at: string; path: string }) {
  const pager = usePager({ place: at })
  useEffect(() => pager.loadRange(0, 1), [pager])
  const [share, ...inside] = path.split('/')
  const paths = (pager.listing.value?.items ?? []).flatMap(({ name }) =>
    name.startsWith(`${share}~`) ? [name, ...inside].join('/') : []
  )
  return (
    <ul>
      {paths.map(each => (
        <li key={each}>
          <a href={pathToFolder(at, each)}>
            <bdi>{each}</bdi>
          </a>
        </li>
      ))}
    </ul>
  )
}
