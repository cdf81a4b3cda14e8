import type { ComponentChildren } from 'preact'
import { isViewer } from '../api/client.ts'
import { pathToFolder } from './routes.ts'

/**
 * A link to a folder of a peer, of this node's shares or of a download. Users with the viewer role may not
 * browse, so they get plain text.
 */
export function BrowseLink({
  at,
  path,
  class: className,
  children
}: {
  at: string
  path?: string
  class?: string
  children: ComponentChildren
}) {
  if (isViewer.value) return <span class={className}>{children}</span>
  return (
    <a class={className} href={pathToFolder(at, path)}>
      {children}
    </a>
  )
}
