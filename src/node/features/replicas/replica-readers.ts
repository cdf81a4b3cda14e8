/**
 * Lets the author and the holders of a replica read it from each other, even if they have become strangers.
 */
import type { Clock, PeerKey } from '../../../base/ports.ts'
import type { ReplicatedFile } from '../../../replicas/index.ts'
import type { ServedFile } from '../../../swarm/index.ts'
import { cidsInside } from '../../files/download/jobs/folder-reader.ts'
import { isAuthorOrHolder } from './held-replicas.ts'

export interface ReplicaReadersPorts {
  files(): ReplicatedFile[]
  findPublic(cid: string): Promise<ServedFile | undefined>
  clock: Clock
  signal: AbortSignal
}

export class ReplicaReaders {
  readonly #ports: ReplicaReadersPorts
  /** The cids of each replica whose folders could all be read. */
  readonly #contents = new WeakMap<ReplicatedFile, Set<string>>()

  constructor(ports: ReplicaReadersPorts) {
    this.#ports = ports
  }

  /** Opens public content only if it is part of a replica that `requester` has put or holds. */
  async find(cid: string, requester: PeerKey): Promise<ServedFile | undefined> {
    const { files, findPublic } = this.#ports
    const common = files().filter(file => isAuthorOrHolder(file, requester))
    const served = common.length === 0 ? undefined : await findPublic(cid)
    if (served === undefined || common.some(({ order }) => order.cid === cid)) return served

    for (const file of common) if ((await this.#cidsOf(file)).has(cid)) return served
    return undefined
  }

  async #cidsOf(file: ReplicatedFile): Promise<Set<string>> {
    const { findPublic, clock, signal } = this.#ports
    const known = this.#contents.get(file)
    if (known !== undefined) return known

    const { cids, isWhole } = await cidsInside(file.order.cid, findPublic, clock, signal)
    if (isWhole) this.#contents.set(file, cids)
    return cids
  }
}
