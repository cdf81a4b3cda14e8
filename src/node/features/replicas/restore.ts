/**
 * Downloads everything that this node has replicated with `put` into one folder, without overwriting existing
 * files.
 */
import { basename, dirname, extname, isAbsolute, join } from 'node:path'
import { abortable } from '../../../base/abort.ts'
import type { PeerKey } from '../../../base/ports.ts'
import type { PutVersion, ReplicatedFile } from '../../../replicas/index.ts'
import type { RestoreEvent, RestoreRequest } from '../../api/api.ts'
import { badInputError, formatPathList, NodeError } from '../../api/errors.ts'
import type { Downloads } from '../../files/download/downloads.ts'
import type { DataFolderGuard } from '../../files/placement/guard.ts'
import type { PartFiles } from '../../files/saving/ports.ts'
import { type EncryptedCopies, isEncryptedName } from './encrypted-copies.ts'
import type { ReplicaService } from './replica-service.ts'

/** How long to look for other sources of a file that no replica holder has, ms. */
const LOST_TIMEOUT_MS = 5_000

export interface RestorePorts {
  self: PeerKey
  guard: DataFolderGuard
  replicas: ReplicaService
  encrypted: EncryptedCopies
  downloads: Pick<Downloads, 'get'>
  files: Pick<PartFiles, 'stat' | 'safeName' | 'numberedName'>
}

interface Item extends PutVersion {
  file: ReplicatedFile
  key: Uint8Array | undefined
}

/** @throws NodeError `bad-input` */
export async function* restore(
  ports: RestorePorts,
  { folder }: RestoreRequest,
  signal: AbortSignal
): AsyncGenerator<RestoreEvent> {
  if (!isAbsolute(folder)) throw badInputError('folder', `${folder} is not an absolute path`, 'relative-path')
  await ports.guard.check(folder, { field: 'folder' })
  if ((await ports.files.stat(folder))?.isFolder === false)
    throw badInputError('folder', `${folder} is not a folder`, 'not-a-folder')
  const unlisted = await abortable(ports.replicas.lists.readAll(), signal)
  const names = new RestoredNames(ports.files)
  const counts = { restored: 0, failed: 0 }
  for (const item of await itemsOf(ports))
    for await (const event of restoreItem(ports, item, join(folder, names.allocate(item)), signal)) {
      if (event.type === 'restored' || event.type === 'failed') counts[event.type]++
      yield event
    }
  for (const {
    provider,
    entry: { cid, name, size, modified }
  } of ports.replicas.lists.replicasWithoutOrder()) {
    if (!unlisted.includes(provider)) continue
    counts.failed++
    const reason = `${provider} lists you as the author of this content, but did not send your signed storage request as proof; if you trust that node: p2pnode get ${cid}`
    yield { type: 'failed', cid, name, size, putAt: modified, isOld: false, reason }
  }
  yield { type: 'done', ...counts, unlisted }
}

/** Returns the items to restore in a stable order, so that a second restore chooses the same names. */
async function itemsOf({ replicas, encrypted, self }: RestorePorts): Promise<Item[]> {
  const items: Item[] = []
  for (const file of replicas.files.activeFiles()) {
    if (file.order.author !== self) continue
    const secret = await encrypted.keyOf(file.order.name)
    for (const version of replicas.files.versionsOf(file))
      items.push({ ...version, key: undefined, ...secret, file })
  }
  return items.sort(
    (a, b) =>
      Number(a.isOld) - Number(b.isOld) ||
      b.putAt - a.putAt ||
      a.file.order.cid.localeCompare(b.file.order.cid)
  )
}

async function* restoreItem(
  { replicas, downloads }: RestorePorts,
  { file, key, ...version }: Item,
  output: string,
  signal: AbortSignal
): AsyncGenerator<RestoreEvent> {
  const { cid, size } = file.order
  const details = { cid, size, ...version }
  if (key === undefined && isEncryptedName(version.name))
    return yield {
      type: 'failed',
      ...details,
      reason: 'it is encrypted and needs its link, which contains the key; run: p2pnode get p2pe:…'
    }
  const request = {
    target: { cid, name: basename(output) },
    output: `${dirname(output)}/`,
    sources: { first: file.holders.map(({ peer }) => peer), patienceMs: 0 },
    ...(key && { key }),
    ...((await replicas.view(file)).state === 'lost' && { timeoutMs: LOST_TIMEOUT_MS })
  }
  try {
    for await (const { type, bytesDone, state, path, renamed } of downloads.get(request, { signal }))
      yield type === 'done'
        ? { type: 'restored', ...details, path, renamed }
        : { type: 'progress', ...details, bytesDone, state }
  } catch (error) {
    if (signal.aborted || !(error instanceof NodeError)) throw error
    yield { type: 'failed', ...details, reason: reasonOf(error) }
  }
}

function reasonOf({ fault }: NodeError): string {
  if (fault.code !== 'no-source') return fault.message
  const subject = fault.missing?.length ? formatPathList(fault.missing) : 'it'
  return `no reachable holder has an intact copy of ${subject}; the node keeps trying (see: p2pnode downloads)`
}

/** Gives each restored version of a file or folder a unique name, even on a case-insensitive file system. */
class RestoredNames {
  readonly #files: RestorePorts['files']
  /** The last number given to each name, in lower case. */
  readonly #numbers = new Map<string, number>()

  constructor(files: RestorePorts['files']) {
    this.#files = files
  }

  allocate({ name, putAt, isOld }: PutVersion): string {
    const extension = extname(name)
    const date = new Date(putAt).toISOString().slice(0, 10)
    const wanted = this.#files.safeName(
      isOld ? `${name.slice(0, name.length - extension.length)} (old, ${date})${extension}` : name
    )
    let number = this.#numbers.get(wanted.toLowerCase()) ?? 1
    let free = wanted
    while (this.#numbers.has(free.toLowerCase())) free = this.#files.numberedName(wanted, ++number)
    this.#numbers.set(free.toLowerCase(), 1).set(wanted.toLowerCase(), number)
    return free
  }
}
