/**
 * Decides what to do with the text in the search field. Pure.
 */
import { isInternetCode } from '../../typed/code-text.ts'
import {
  bootstrapAddressesIn,
  parseQueryOrTarget,
  rendezvousAddressesIn,
  resemblesSecret
} from '../../typed/parse-target.ts'
import { type NamedPeer, peersNamed } from '../../typed/peer-name.ts'

export type InputAction = { action: 'nothing' | 'join' } | { action: 'search'; text: string } | FetchAction

export interface FetchAction {
  action: 'fetch'
  /**
   * The transfer code or share link to download. The node parses it again, and reports an error if it is
   * malformed.
   */
  target: string
  isCode: boolean
  bootstrap: string[]
  /** The DHT bootstrap nodes that the text names, if any. Set only for an Internet code. */
  rendezvous?: string[]
}

/**
 * Returns the search text to show in the URL and the browser history, or an empty string if the text
 * resembles a secret.
 */
export function queryForUrl(text: string): string {
  return resemblesSecret(text) ? '' : text
}

/** @param peers - the connected peers, for resolving `NICKNAME/PATH` */
export function classifyInput(typed: string, peers: readonly NamedPeer[] = []): InputAction {
  const target = parseQueryOrTarget(typed)
  const { kind, text } = target
  if (kind === 'nothing') return { action: 'nothing' }
  if (kind === 'invitation') return { action: 'join' }
  // Text that could be either a file name or part of a secret is searched for. The exception is code words
  // with a number, which are more likely a mistyped transfer code.
  if (resemblesSecret(typed) && (kind !== 'code' || !/\d{3}/.test(text)))
    return { action: 'search', text: typed.trim() }
  const isQuery =
    target.kind === 'words'
      ? target.path === '' || peersNamed(target.peer, peers).length === 0
      : kind === 'row' || kind === 'rows'
  if (isQuery) return { action: 'search', text }
  const isSeveral = 'isOneOfSeveral' in target && target.isOneOfSeveral
  return {
    action: 'fetch',
    target: isSeveral ? typed : text,
    isCode: kind === 'code',
    bootstrap: bootstrapAddressesIn(typed),
    ...(kind === 'code' && isInternetCode(text) && { rendezvous: rendezvousAddressesIn(typed) })
  }
}
