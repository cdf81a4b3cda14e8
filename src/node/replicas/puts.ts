/**
 * Putting something where it stays: it is shared from where it lies, and others keep copies.
 */
import { basename } from 'node:path'
import { setTimeout as wait } from 'node:timers/promises'
import type { PeerKey } from '../../base/ports.ts'
import { readPasted } from '../../content/index.ts'
import { formatEncryptedLink } from '../../encryption/index.ts'
import type { BlockSource } from '../../swarm/index.ts'
import type { Entry } from '../../wire/entry.ts'
import type { PutEvent, PutRequest } from '../api/api.ts'
import { badInput, NodeError } from '../api/errors.ts'
import { isInside } from '../share/share-refusals.ts'
import type { Shares } from '../share/shares.ts'
import type { EncryptedFiles } from './encrypted-files.ts'
import type { Replicas } from './replicas.ts'

/** Pause between two looks at whether it is hashed, ms. */
const LOOK_MS = 100
const SERVED_LOOKS = 100
export const DEFAULT_REPLICAS = 3

export interface PutsPorts {
  encrypted: Pick<EncryptedFiles, 'copy'>
  shares: Pick<Shares, 'share' | 'locate' | 'list'>
  replicas: Pick<Replicas, 'order' | 'follow'>
  /** What this node shares, for itself. */
  own: BlockSource
  self: PeerKey
  linkTo(path: string): Promise<string>
}

export class Puts {
  readonly #ports: PutsPorts

  constructor(ports: PutsPorts) {
    this.#ports = ports
  }

  /** @throws NodeError as `share`; `conflict` when it changes before it is copied */
  async *put(
    { path: given, replicas: copies = DEFAULT_REPLICAS, encrypt = false }: PutRequest,
    { signal }: { signal: AbortSignal }
  ): AsyncGenerator<PutEvent> {
    const encrypted = encrypt ? await this.#ports.encrypted.copy(given, signal) : undefined
    const path = encrypted?.path ?? given
    const { replicas, linkTo } = this.#ports
    const { cid, name, size } = await this.#served(path, signal)
    const file = await replicas.order({ cid, name, size, copies })
    let last: PutEvent | undefined
    for await (const replica of replicas.follow(file, { signal })) {
      last = { type: 'progress', ...replica }
      yield last
    }
    if (last !== undefined) {
      const { key } = encrypted ?? {}
      const link = await linkTo(cid)
      yield { ...last, type: 'done', link: key ? encryptedLink(link, basename(given), key) : link }
    }
  }

  /** A file that was edited a moment ago still has its old cid, and one that was just hashed is not served yet. */
  async #served(path: string, signal: AbortSignal): Promise<Pick<Entry, 'cid' | 'name' | 'size'>> {
    const { own, self } = this.#ports
    for (let look = 0; look < SERVED_LOOKS; look++) {
      const entry = await this.#shared(path, signal)
      const served = await own.find(entry.cid, self)
      if (served?.restricted === true)
        throw badInput('path', `${path} is in a restricted share, and its copies would be open to everybody`)
      if (served !== undefined) return entry
      await wait(LOOK_MS, undefined, { signal })
    }
    throw new NodeError({ code: 'conflict', message: `${path} keeps changing or cannot be read` })
  }

  /** Shares it, unless it is shared, and waits until it is hashed. */
  async #shared(path: string, signal: AbortSignal): Promise<Pick<Entry, 'cid' | 'name' | 'size'>> {
    const { shares } = this.#ports
    for (let id: string | undefined; ; await wait(LOOK_MS, undefined, { signal })) {
      try {
        return await shares.locate(path)
      } catch (error) {
        const code = error instanceof NodeError ? error.fault.code : undefined
        const share = shares.list().find(each => each.id === id || isInside(each.path, path))
        if (share?.state === 'paused') {
          const message = `${path} cannot be read now: its folder is missing, or hashing is paused (p2pnode scan --resume)`
          throw new NodeError({ code: 'conflict', message }, { cause: error })
        }
        if (share?.state === 'scanning' || code === 'conflict') continue
        if (share !== undefined || code !== 'not-found') throw error
        id = (await shares.share(path)).id
      }
    }
  }
}

/** It says what the file is called, which nobody else is told. */
function encryptedLink(link: string, name: string, key: Uint8Array): string {
  return formatEncryptedLink({ ...readPasted(link), name: name.normalize('NFC'), key })
}
