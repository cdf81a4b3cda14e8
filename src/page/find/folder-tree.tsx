/**
 * What is in a folder of others, to choose from.
 */

import { useEffect, useState } from 'preact/hooks'
import { folderTarget } from '../../base/hit-folders.ts'
import type { Hit } from '../../node/api/api.ts'
import { ask } from '../api/client.ts'
import { status } from '../api/live.ts'
import { FollowButton } from '../follow/follow-button.tsx'
import type { presence } from '../search/hits.ts'
import * as search from '../search/search.ts'
import { explain } from '../ui/attempt.ts'
import { Wave } from '../ui/parts.tsx'
import { report } from '../ui/toast.tsx'
import { words } from '../words/words.ts'
import {
  ALL,
  type Branch,
  type Choice,
  fill,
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
/** More than SHOWN and MAX_PATTERNS together, so that a choice can never lose the children beyond it. */
const LISTED = 200

export function FolderTree({
  hit,
  people,
  isMine
}: { hit: Hit; isMine: boolean } & Pick<ReturnType<typeof presence>, 'people'>) {
  const w = words.value
  const [root, setRoot] = useState<Branch | 'coming' | 'away'>('coming')
  const [choice, setChoice] = useState<Choice>(ALL)
  const provider = people.find(({ state }) => state === 'here')?.peerId
  const place = isMine ? 'shares' : (provider ?? 'nobody')
  const [conflict, setConflict] = useState<unknown>()
  useEffect(() => {
    const over = new AbortController()
    load({ name: hit.path, path: '', size: 0, files: 0 }, place, hit.path, over.signal).then(
      setRoot,
      error => {
        if (over.signal.aborted) return
        setConflict(error.code === 'conflict' ? error : undefined)
        setRoot('away')
      }
    )
    return () => over.abort()
  }, [hit.path, place])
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
      {root === 'away' && <p>{conflict ? explain(conflict) : w.folderAway}</p>}
      {typeof root !== 'string' && (
        <ul class="tree">
          <Parts
            branch={root}
            choice={choice}
            isMine={isMine}
            onOpen={branch => load(branch, place, `${hit.path}/${branch.path}`)}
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
          onClick={() => search.get(hit, patterns === undefined ? {} : { only: patterns })}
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
  onOpen(branch: Branch): Promise<unknown>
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
      {children.length > SHOWN && <li>{w.moreFiles((branch.total ?? 0) - SHOWN)}</li>}
    </>
  )
}

function Part(props: PartsProps) {
  const { branch, choice, isMine, onOpen, onToggle } = props
  const w = words.value
  const [isOpen, setOpen] = useState(false)
  const isFolder = branch.children !== undefined
  const toggleOpen = async (): Promise<void> => {
    if (branch.total === undefined) await onOpen(branch)
    setOpen(!isOpen)
  }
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
        <button
          type="button"
          class="link"
          aria-expanded={isOpen}
          onClick={() => void toggleOpen().catch(report)}
        >
          {w.files(branch.files)}
        </button>
      )}
      <span>{w.f.bytes(branch.size)}</span>
      {isOpen && (
        <ul>
          <Parts {...props} />
        </ul>
      )}
    </li>
  )
}

async function load(folder: Branch, place: string, path: string, signal?: AbortSignal): Promise<Branch> {
  const { items, total, size, files } = await ask('GET /listing', {
    query: { place, path, limit: LISTED },
    signal
  })
  return Object.assign(fill(folder, items, total), { size, files })
}
