/**
 * Getting items of a listing: to the node, or to the device that shows the page.
 */
import type { Selection } from '../../node/api/listing-shapes.ts'
import { ask, resolve } from '../api/client.ts'
import { download } from '../api/live.ts'
import { say } from '../ui/toast.tsx'
import { words } from '../words/words.ts'

export async function getAll(
  items: readonly { name: string; path: string; target: string | null }[]
): Promise<void> {
  const w = words.value
  for (const { target, path } of items)
    if (target !== null) await download(target, { parents: true, listedAt: path })
  say(w.browse.queued(w.items(items.map(({ name }) => name))))
}

export async function saveZip(body: Selection, isRemote: boolean): Promise<void> {
  const name = (body.names?.length === 1 ? body.names[0] : body.path)?.split('/').at(-1) || 'files'
  save(resolve((await ask('POST /archives', { body })).path), `${name}.zip`)
  const { browse } = words.value
  say(isRemote ? `${browse.savingZip} ${browse.zipNeedsPeer}` : browse.savingZip)
}

/** Unlike a navigation, this leaves the page's streams open. @param name - used if the response has none, as when it fails */
export function save(href: string, name = ''): void {
  Object.assign(document.createElement('a'), { href, download: name }).click()
}
