/**
 * The whole page takes files. A drop on a send area sends them; any other drop asks who may see them.
 */
import { useEffect, useState } from 'preact/hooks'
import { isAdmin, isViewer } from '../api/client.ts'
import { words } from '../words/words.ts'
import { AudienceDialog } from './audience.tsx'
import {
  type Copying,
  copying,
  type Dropped,
  filesOf,
  sendDropped,
  shareDropped,
  showFailure,
  stopCopying
} from './dropped.ts'
import { picking } from './picking.ts'

type Purpose = 'share' | 'send'

export function DropZone() {
  const w = words.value
  const [hovered, setOver] = useState<Purpose>()
  const [asking, setAsking] = useState<readonly Dropped[]>()
  useEffect(() => {
    const ended = new AbortController()
    const { signal } = ended
    const hasFiles = (event: DragEvent): boolean => event.dataTransfer?.types.includes('Files') === true
    const over = (event: DragEvent): void => {
      if (!hasFiles(event)) return
      event.preventDefault()
      if (!isViewer.value) setOver(purposeOf(event))
    }
    const leave = (event: DragEvent): void => {
      if (event.relatedTarget === null) setOver(undefined)
    }
    const drop = (event: DragEvent): void => {
      setOver(undefined)
      if (!hasFiles(event) || event.dataTransfer === null) return
      // Without an answer the browser would leave the page and show the file.
      event.preventDefault()
      if (isViewer.value) return
      const take = purposeOf(event) === 'send' ? sendDropped : setAsking
      picking.value = undefined
      filesOf(event.dataTransfer.items).then(files => files.length > 0 && take(files), showFailure)
    }
    addEventListener('dragover', over, { signal })
    addEventListener('dragleave', leave, { signal })
    addEventListener('drop', drop, { signal })
    return () => ended.abort()
  }, [])
  const name = w.items([...new Set(asking?.map(({ path }) => path.split('/', 1)[0] as string))])
  const answer = (use: (files: readonly Dropped[]) => void): void => {
    if (asking !== undefined) use(asking)
    setAsking(undefined)
  }
  return (
    <>
      {hovered !== undefined && (
        <div class={`drop to-${hovered}`}>
          <p>{w.dropHere[hovered]}</p>
        </div>
      )}
      {asking !== undefined && (
        <AudienceDialog
          key={name}
          name={name}
          onShare={async to => answer(files => shareDropped(files, to))}
          onSend={isAdmin.value ? () => answer(sendDropped) : undefined}
          onClose={() => setAsking(undefined)}
        />
      )}
      {copying.value !== undefined && <Progress value={copying.value} />}
    </>
  )
}

function purposeOf({ target }: DragEvent): Purpose {
  const isSendArea = target instanceof Element && target.closest('[data-sends]') !== null
  return isSendArea || picking.value === 'send' ? 'send' : 'share'
}

function Progress({ value }: { value: Copying }) {
  const w = words.value
  return (
    <div class="copying" role="status">
      {value.state === 'uploading' && (
        <p>
          <bdi>{w.adding(value.name, Math.floor(value.part * 100))}</bdi>
        </p>
      )}
      {value.state === 'failed' && (
        <p class="trouble">
          {w.dropFailed} {value.reason}
        </p>
      )}
      {value.state === 'shared' && (
        <>
          <p>{w.added(value.files)}</p>
          <ul class="left-out">
            {value.leftOut.map(({ path, message }) => (
              <li key={path} class="trouble">
                <bdi>{w.notAdded(path)}</bdi> {message}
              </li>
            ))}
          </ul>
        </>
      )}
      <button type="button" class="link" onClick={stopCopying}>
        {value.state === 'uploading' ? w.cancel : w.close}
      </button>
    </div>
  )
}
