/**
 * Links to a path in each of several shares with the same name.
 */
import { useEffect } from 'preact/hooks'
import { folderStrings } from '../files/folder-words.ts'
import { usePager } from '../files/pager.ts'
import { ShareContents, withoutShareId } from '../files/share-contents.tsx'
import { Kind } from '../ui/kind-icon.tsx'
import { pathToFolder } from '../ui/routes.ts'
import { Row } from '../ui/row.tsx'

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
