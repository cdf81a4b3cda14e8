/**
 * What the page does with the text of its search field. Pure.
 */
import { isInternetCode } from '../../typed/code-text.ts'
import { bootstrapIn, parseText, rendezvousIn, resemblesSecret } from '../../typed/parse-target.ts'
import { type NamedPeer, peersNamed } from '../../typed/peer-name.ts'

export type Typed = { action: 'nothing' | 'join' } | { action: 'search'; text: string } | Fetch

export interface Fetch {
  action: 'fetch'
  /** The node parses it again, and explains a damaged one. */
  target: string
  isCode: boolean
  bootstrap: string[]
  /** Only for an Internet code: the bootstrap nodes of a DHT that the text names, if any. */
  rendezvous?: string[]
}

/** A query as it may appear in the address bar and the history. */
export function inAddress(text: string): string {
  return resemblesSecret(text) ? '' : text
}

/** @param peers - connected ones, for `NICKNAME/PATH` */
export function readTyped(typed: string, peers: readonly NamedPeer[] = []): Typed {
  const target = parseText(typed)
  const { kind, text } = target
  if (kind === 'nothing') return { action: 'nothing' }
  if (kind === 'invitation') return { action: 'join' }
  // After a number, code words are more likely a mistyped code than a name.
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
    bootstrap: bootstrapIn(typed),
    ...(kind === 'code' && isInternetCode(text) && { rendezvous: rendezvousIn(typed) })
  }
}
