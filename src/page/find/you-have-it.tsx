import type { Hit } from '../../node/api/api.ts'
import { downloads, status } from '../api/live.ts'
import { downloadOf } from '../search/hits.ts'
import { BrowseLink } from '../ui/browse-link.tsx'
import { kindOf } from '../ui/kinds.ts'
import { words } from '../words/words.ts'

/** Leads to the finished download, or to the share that holds the hit. */
export function YouHaveIt({ hit }: { hit: Hit }) {
  const download = downloadOf(downloads.value, hit.cid)
  // The path of a hit is that of its first provider.
  const parts = hit.providers[0]?.peerId === status.value?.peerId ? hit.path.split('/') : []
  const path = (kindOf(hit.mime) === 'folder' ? parts : parts.slice(0, -1)).join('/')
  return (
    <BrowseLink
      class="mine"
      {...(download?.state === 'done' ? { at: `download:${download.id}` } : { at: 'shares', path })}
    >
      {words.value.youHaveIt}
    </BrowseLink>
  )
}
