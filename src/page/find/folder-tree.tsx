/**
 * What is in a folder of others, to choose from.
 */

import { useEffect, useState } from 'preact/hooks'
import { folderTarget } from '../../base/hit-folders.ts'
import type { Hit } from '../../node/api/api.ts'
import { stream } from '../api/client.ts'
import { status } from '../api/live.ts'
import { FollowButton } from '../follow/follow-button.tsx'
import type { presence } from '../search/hits.ts'
import * as search from '../search/search.ts'
import { Wave } from '../ui/parts.tsx'
import { words } from '../words/words.ts'
import {
  ALL,
  type Branch,
  type Choice,
  emptyTree,
  grow,
  isChosen,
  isPartly,
  MAX_PATTERNS,
  patternsOf,
  sumOf,
  toggled
} from './choice.ts'
import { YouHaveIt } from './you-have-it.tsx'

/** Children of one folder that stand in the page. */
const SHOWN = 100

export function FolderTree({
  hit,
  people,
  isMine
}: { hit: Hit; isMine: boolean } & Pick<ReturnType<typeof presence>, 'people'>) {
  const w = words.value
  const [root, setRoot] = useState<Branch | 'coming' | 'away'>('coming')
  const [choice, setChoice] = useState<Choice>(ALL)
  const provider = people.find(({ state }) => state === 'here')?.peerId
  useEffect(() => {
    const over = new AbortController()
    treeIn(hit.path, isMine ? undefined : (provider ?? 'nobody'), over.signal).then(
      setRoot,
      () => !over.signal.aborted && setRoot('away')
    )
    return () => over.abort()
  }, [hit.path, isMine, provider])
  // The path of a hit is that of its first provider.
  const author = hit.providers[0]?.peerId
  const patterns = patternsOf(choice)
  const isTooMuch = (patterns?.length ?? 0) > MAX_PATTERNS
  const { files, size } = typeof root === 'string' ? { files: 0, size: hit.size } : sumOf(choice, root)
  return (
    <>
      <h2 title={hit.name}>
        <bdi>{hit.name}</bdi>
      </h2>
      {root === 'coming' && (
        <p role="status">
          <Wave /> {w.folderLoading}
        </p>
      )}
      {root === 'away' && <p>{w.folderAway}</p>}
      {typeof root !== 'string' && (
        <ul class="tree">
          <Parts
            branch={root}
            choice={choice}
            isMine={isMine}
            onToggle={path => setChoice(toggled(choice, root, path))}
          />
        </ul>
      )}
      {isTooMuch && <p class="trouble">{w.tooManyChoices}</p>}
      {isMine ? (
        <YouHaveIt hit={hit} />
      ) : (
        <button
          type="button"
          class="main"
          disabled={isTooMuch || (typeof root !== 'string' && files === 0)}
          onClick={() => search.get(hit.cid, patterns === undefined ? {} : { only: patterns })}
        >
          {files === 0 ? w.getThis.folder : w.getChosen(files, w.f.bytes(size))}
        </button>
      )}
      {author !== undefined && author !== status.value?.peerId && (
        <FollowButton
          target={folderTarget(author, hit.path)}
          name={hit.name}
          only={patterns}
          disabled={isTooMuch || (typeof root !== 'string' && files === 0)}
        />
      )}
    </>
  )
}

interface PartsProps {
  branch: Branch
  choice: Choice
  isMine: boolean
  onToggle(path: string): void
}

function Parts({ branch, ...rest }: PartsProps) {
  const w = words.value
  const children = [...(branch.children?.values() ?? [])]
  return (
    <>
      {children.slice(0, SHOWN).map(child => (
        <Part key={child.path} branch={child} {...rest} />
      ))}
      {children.length > SHOWN && <li>{w.moreFiles(children.length - SHOWN)}</li>}
    </>
  )
}

function Part({ branch, choice, isMine, onToggle }: PartsProps) {
  const w = words.value
  const [isOpen, setOpen] = useState(false)
  const isFolder = branch.children !== undefined
  return (
    <li>
      {isMine ? (
        <bdi>{branch.name}</bdi>
      ) : (
        <label class="check">
          <input
            type="checkbox"
            checked={isChosen(choice, branch.path)}
            indeterminate={isPartly(choice, branch)}
            onChange={() => onToggle(branch.path)}
          />
          <bdi>{branch.name}</bdi>
        </label>
      )}
      {isFolder && (
        <button type="button" class="link" aria-expanded={isOpen} onClick={() => setOpen(!isOpen)}>
          {w.files(branch.files)}
        </button>
      )}
      <span>{w.f.bytes(branch.size)}</span>
      {isOpen && (
        <ul>
          <Parts branch={branch} choice={choice} isMine={isMine} onToggle={onToggle} />
        </ul>
      )}
    </li>
  )
}

/**
 * Grows with what comes: 50,000 files at once would hold up the page.
 *
 * @param peer - undefined: this node
 */
async function treeIn(folder: string, peer: string | undefined, signal: AbortSignal): Promise<Branch> {
  const root = emptyTree(folder)
  const entries =
    peer === undefined
      ? stream('GET /entries', { signal })
      : stream('GET /browse/:peer', { params: { peer }, signal })
  for await (const { data } of entries) {
    if (data.type === 'done') break
    // Those of a peer come in the order of their paths, so reading ends behind the folder.
    if (!grow(root, data) && root.files > 0 && peer !== undefined) break
  }
  if (root.files === 0) throw new Error('it is not there any more')
  return root
}
