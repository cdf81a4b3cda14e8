/**
 * Helpers for in-process nodes that send and receive files by code.
 */
import assert from 'node:assert/strict'
import type { RunningNode } from '../../src/daemon.ts'
import type { GetEvent, SendEvent, SendProgress, SendRequest } from '../../src/node/api/api.ts'
import { eventually } from '../../src/testnet/index.ts'

const neverAborted = new AbortController().signal

export interface Sent {
  code: string
  first: Extract<SendEvent, { type: 'code' }>
  /** The URL of the send; set only with the `web` option. */
  url: string | undefined
  ended: Promise<SendProgress>
  /** Returns the latest event. */
  last(): SendEvent
  stop(): void
}

/** Starts a send, and resolves once its code is available. */
export async function send(
  { node }: RunningNode,
  paths: string[],
  keep = false,
  more: Partial<SendRequest> = {}
): Promise<Sent> {
  const stopping = new AbortController()
  const events = node.send({ paths, keep, ...more }, { signal: stopping.signal })[Symbol.asyncIterator]()
  const first = (await events.next()).value as SendEvent
  assert.equal(first.type, 'code')
  const url: string | undefined = more.web ? (await events.next()).value.url : undefined
  let last: SendEvent = first
  const rest = async (): Promise<SendProgress> => {
    for (;;) {
      const { value, done } = await events.next()
      if (done === true) throw new Error('it ended without `done`')
      last = value
      if (value.type === 'done') return value
    }
  }
  const ended = rest()
  ended.catch(() => undefined)
  return {
    code: first.code,
    first,
    url,
    ended,
    last: () => last,
    stop: () => stopping.abort(new Error('enough'))
  }
}

/** Downloads `target`, and returns the last event. */
export async function getSent({ node }: RunningNode, target: string, timeoutMs = 30_000): Promise<GetEvent> {
  let last: GetEvent | undefined
  for await (const event of node.get({ target, timeoutMs }, { signal: neverAborted })) last = event
  return last as GetEvent
}

/** Waits until the sender's view of its first receiver satisfies `isWanted`. */
export async function receiverOf(
  sent: Sent,
  isWanted: (receiver: SendProgress['receivers'][number]) => unknown
): Promise<SendProgress['receivers'][number]> {
  const current = (): SendProgress['receivers'] => (sent.last() as Partial<SendProgress>).receivers ?? []
  await eventually(async () => current().some(isWanted), { what: `a receiver with ${isWanted}` })
  return current()[0] as SendProgress['receivers'][number]
}
