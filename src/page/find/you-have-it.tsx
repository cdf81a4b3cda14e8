import type { Hit } from '../../node/api/api.ts'
import { downloads, status } from '../api/live.ts'
import { albumAt } from '../search/albums.ts'
import { downloadOf } from '../search/hits.ts'
import { BrowseLink } from '../ui/browse-link.tsx'
import { kindOf } from '../ui/kinds.ts'
import { words } from '../words/words.ts'

/** Leads to the finished download, or to the share or group folder that holds the hit. */
export function YouHaveIt({ hit }: { hit: Hit }) {
  const download = downloadOf(downloads.value, hit.cid)
  // The path of a hit is that of its first provider.
  const parts = hit.providers[0]?.peerId === status.value?.peerId ? hit.path.split('/') : []
  const path = (kindOf(hit.mime) === 'folder' ? parts : parts.slice(0, -1)).join('/')
  const album = albumAt(hit.providers[0]?.peerId, hit.path)
  const shared = album ? { at: `group-folder:${album.id}` } : { at: 'shares', path }
  return (
    <BrowseLink class="mine" {...(download?.state === 'done' ? { at: `download:${download.id}` } : shared)}>
      {words.value.youHaveIt}
    </BrowseLink>
  )
}
