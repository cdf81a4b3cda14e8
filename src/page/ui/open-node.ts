/**
 * Opens the page of another of this computer's nodes.
 */
import { MAIN_NODE } from '../../base/node-names.ts'
import { storageKey, urlOfNode } from '../api/client.ts'
import { leavePage } from './unfinished-work.ts'

const NOTICE_KEY = storageKey('notice', MAIN_NODE)

export interface NodeNotice {
  text: string
  isWarning?: boolean
}

/** Replaces this page with a node's, which shows the notice. The first of several notices wins. */
export function openNode(name: string, notice?: NodeNotice, path = ''): void {
  leavePage(() => {
    if (notice && !sessionStorage.getItem(NOTICE_KEY))
      sessionStorage.setItem(NOTICE_KEY, JSON.stringify(notice))
    location.replace(urlOfNode(name) + path)
  })
}

/** Returns the notice that the previous page has left, once. */
export function takeNodeNotice(): NodeNotice | null {
  const notice = JSON.parse(sessionStorage.getItem(NOTICE_KEY) ?? 'null')
  sessionStorage.removeItem(NOTICE_KEY)
  return notice
}
