/**
 * Shows markup, with the links and pictures that lead into the document's share.
 */
import { type ComponentChild, type ComponentChildren, h } from 'preact'
import { useMemo, useRef } from 'preact/hooks'
import { typeBySignature } from '../../base/file-types.ts'
import { baseNameOf, folderOf } from '../../base/hit-folders.ts'
import { tryOrUndefined } from '../../base/try-or-undefined.ts'
import { locateItems } from '../files/pager.ts'
import { PREVIEW_BYTES, type PreviewedFile, readPreview } from '../files/previewed-file.ts'
import { untilVisible, useBlobUrl } from '../files/thumbnails.ts'
import { viewerStrings } from '../files/viewer-words.ts'
import { useAsyncValue } from '../ui/async-value.tsx'
import { pathTo } from '../ui/routes.ts'
import type { Markup } from './markup.ts'
import { pathInShare } from './path-in-share.ts'

const MAX_PICTURE_BYTES = 10 * PREVIEW_BYTES

type Source = Pick<PreviewedFile, 'place' | 'path'>

/** Pictures load one at a time, so that a document cannot occupy all connections to the node. */
let lastLoad: Promise<unknown> = Promise.resolve()

export function viewOf(markup: Markup, file: Source): ComponentChild {
  if (typeof markup === 'string') return markup

  const { tag, attributes } = markup
  const { address = '', alt = '', type = '', base64 = '', types = '' } = attributes as Record<string, string>
  const children = markup.children.map(child => viewOf(child, file))
  switch (tag) {
    case 'shared-link':
      return (
        <SharedLink file={file} address={address}>
          {children}
        </SharedLink>
      )
    case 'shared-picture':
      return <SharedPicture file={file} address={address} alt={alt} />
    case 'embedded-picture':
      return <EmbeddedPicture type={type} base64={base64} alt={alt} />
    case 'omitted':
      return <p class="none">{viewerStrings.value.omitted(types)}</p>
    default:
      return h(tag, attributes, children)
  }
}

function SharedLink({
  file,
  address,
  children
}: {
  file: Source
  address: string
  children: ComponentChildren
}) {
  const path = pathInShare(file, address)
  if (path === undefined) return <span title={address}>{children}</span>
  return (
    <a href={pathTo('browse', { at: file.place, path: folderOf(path), open: baseNameOf(path) })}>
      {children}
    </a>
  )
}

function SharedPicture({ file, address, alt }: { file: Source; address: string; alt: string }) {
  const placeholder = useRef<HTMLElement>(null)
  const path = pathInShare(file, address)
  const { value: blob, isLoading } = useAsyncValue(async signal => {
    if (path === undefined) return undefined

    await untilVisible(placeholder.current, signal)
    const loading = lastLoad.then(() => loadPicture({ place: file.place, path }, signal))
    lastLoad = Promise.allSettled([loading])
    return await loading
  })

  const url = useBlobUrl(blob)
  if (url !== undefined) return <img src={url} alt={alt} />
  return (
    <em ref={placeholder} title={isLoading ? undefined : viewerStrings.value.noPicture}>
      [{alt}]
    </em>
  )
}

async function loadPicture({ place, path }: Source, signal: AbortSignal): Promise<Blob | undefined> {
  signal.throwIfAborted()
  const query = { place, path: folderOf(path), filter: baseNameOf(path) }
  const {
    target,
    size = 0,
    isFolder
  } = (await locateItems(query, new Set([path]), signal)).get(path)?.item ?? {}
  if (!target || isFolder || size > MAX_PICTURE_BYTES) return undefined

  const bytes = await readPreview({ target, size }, signal, 'start', MAX_PICTURE_BYTES)
  const type = typeBySignature(bytes)
  return type?.startsWith('image/') ? new Blob([bytes as Uint8Array<ArrayBuffer>], { type }) : undefined
}

function EmbeddedPicture({ type, base64, alt }: { type: string; base64: string; alt: string }) {
  const blob = useMemo(() => {
    const binary = tryOrUndefined(DOMException, () => atob(base64))
    return binary === undefined
      ? undefined
      : new Blob([Uint8Array.from(binary, each => each.charCodeAt(0))], { type })
  }, [base64])

  const url = useBlobUrl(blob)
  return url === undefined ? (
    <em title={viewerStrings.value.noPicture}>[{alt}]</em>
  ) : (
    <img src={url} alt={alt} />
  )
}
