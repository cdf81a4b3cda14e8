/**
 * The replicas API of the fake node.
 */
import { basename } from 'node:path'
import type {
  HandOverEvent,
  HandOverRequest,
  PutEvent,
  PutRequest,
  Replica,
  Replicas,
  ReplicasApi,
  RestoreEvent
} from '../../src/node/api/api.ts'
import { NodeError } from '../../src/node/api/errors.ts'

const AUTHOR = '12D3KooWSahP5pFRCEfaziPEba7urXGeif6T1y8jmodzdFUvzBHj'

export function aReplica(given: Partial<Replica> = {}): Replica {
  const holder = { peerId: AUTHOR, nickname: 'bob', bytes: 12, since: 1_000, checkedAt: null }
  return {
    cid: 'bafkreidgvpkjawlxz6sffxzwgooowe5yt7i6wsyg236mfoks77nywkptdq',
    name: 'a.txt',
    size: 12,
    author: AUTHOR,
    nickname: 'ana',
    isOwn: true,
    wanted: 1,
    copies: 1,
    state: 'safe',
    holders: [{ ...holder, state: 'here' }],
    ...given
  }
}

export class FakeReplicas implements ReplicasApi {
  stored: Replica[] = []
  /** The number of replicas that other nodes have capacity for. */
  capacity = 3

  async *put({ path, replicas: wanted = 3 }: PutRequest): AsyncGenerator<PutEvent> {
    const replica = aReplica({ name: basename(path), wanted, copies: 0, state: 'copying' })
    yield { type: 'progress', ...replica }
    const copies = Math.min(wanted, this.capacity)
    const done = { ...replica, copies, state: copies === wanted ? 'safe' : 'short' } as const
    this.stored.push(done)
    yield { type: 'done', ...done, link: `p2p:${done.cid}` }
  }

  async list(cid?: string): Promise<Replicas> {
    return { replicas: this.stored.filter(each => cid === undefined || each.cid === cid), pledge: null }
  }

  async drop(target: string): Promise<Replica[]> {
    const dropped = this.stored.filter(
      ({ cid, author }) => [cid, author].includes(target) || target === 'all'
    )
    if (dropped.length === 0) throw new NodeError({ code: 'not-found', message: `nothing under ${target}` })
    this.stored = this.stored.filter(each => !dropped.includes(each))
    return dropped
  }

  async *restore(): AsyncGenerator<RestoreEvent> {
    yield { type: 'done', restored: 0, failed: 0, unlisted: [] }
  }

  async *handOver(_: HandOverRequest): AsyncGenerator<HandOverEvent> {
    const missing = this.stored.filter(({ state }) => state !== 'safe').map(({ name }) => name)
    const files = this.stored.length
    const view = {
      files,
      filesDone: files - missing.length,
      bytes: 12 * files,
      bytesDone: 12,
      etaS: null,
      missing
    }
    yield { type: 'progress', ...view }
    yield { type: 'done', ...view }
  }
}
