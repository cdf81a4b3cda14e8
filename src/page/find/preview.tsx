/**
 * The chosen hit: how it looks while it is still elsewhere, who has it, and how to get it.
 */

import { downloads, peers, shownName, status } from '../api/live.ts'
import { View } from '../browse/file-view.tsx'
import { downloadOf, folderOf, presence } from '../search/hits.ts'
import * as search from '../search/search.ts'
import { BrowseLink } from '../ui/browse-link.tsx'
import { kindOf } from '../ui/kinds.ts'
import { Island } from '../ui/parts.tsx'
import { words } from '../words/words.ts'
import { FolderTree } from './folder-tree.tsx'
import { YouHaveIt } from './you-have-it.tsx'

export function Preview() {
  const w = words.value
  const hit = search.chosen.value
  if (hit === undefined) return null
  const kind = kindOf(hit.mime)
  const {
    people,
    here,
    isMine: isShared
  } = presence(hit, status.value?.peerId ?? '', new Set(peers.value.map(({ peerId }) => peerId)))
  const isMine = isShared || downloadOf(downloads.value, hit.cid)?.state === 'done'
  const folder = folderOf(hit)
  return (
    <section class="preview" aria-label={w.preview}>
      {kind === 'folder' ? (
        <FolderTree key={hit.cid} hit={hit} people={people} isMine={isMine} />
      ) : (
        <>
          {(here > 0 || isMine) && <View key={hit.cid} hit={hit} />}
          <h2 title={hit.name}>
            <bdi>{hit.name}</bdi>
          </h2>
          <p>
            {w.f.bytes(hit.size)}
            {folder !== '' && (
              <>
                , <bdi>{w.inFolder(folder)}</bdi>
              </>
            )}
          </p>
          {isMine ? (
            <YouHaveIt hit={hit} />
          ) : (
            <button type="button" class="main" onClick={() => search.get(hit)}>
              {w.getThis[kind]}
            </button>
          )}
        </>
      )}
      <ul class="people">
        {people.map(({ peerId, nickname, state }) => (
          <li key={peerId}>
            <Island seed={peerId} size={28} />
            <BrowseLink at={peerId}>
              <bdi>{shownName({ peerId, nickname })}</bdi>
            </BrowseLink>
            <span>{w[state]}</span>
          </li>
        ))}
      </ul>
      <details>
        <summary>{w.details}</summary>
        <p class="code">{hit.cid}</p>
        <p class="code">{hit.path}</p>
      </details>
    </section>
  )
}
