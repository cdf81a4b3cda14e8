/**
 * ZIP archives of the files selected in a listing. A selection is too long for a URL, so it is stored under a
 * short target string.
 */
import { randomBytes } from 'node:crypto'
import { setMostRecent } from '../../../base/set-most-recent.ts'
import type { Content, GuestApi } from '../../../node/api/api.ts'
import { badContentError, conflictError, hasErrorCode, notFoundError } from '../../../node/api/errors.ts'
import type { SelectedFile, Selection } from '../../../node/api/listing-shapes.ts'
import type { WebSendItem } from '../../../node/features/send/send-ports.ts'
import { BLOCK_BYTES } from '../../../wire/limits.ts'
import { ReadAhead } from './read-ahead.ts'
import { zipOf } from './zip.ts'

const PREFIX = 'zip:'
const MAX_SELECTIONS = 32
const FILE_MODE = 0o644

type Range = Parameters<Content['read']>[0]

export class ZipSelections {
  readonly #selections = new Map<string, Selection>()

  /** @returns the target string that identifies the archive in a URL */
  add(selection: Selection): string {
    const target = PREFIX + randomBytes(16).toString('hex')
    setMostRecent(this.#selections, target, selection, MAX_SELECTIONS)
    return target
  }

  /**
   * Opens an archive, listing and reading its files with the permissions of `node`.
   *
   * @returns undefined if `target` is not an archive target
   */
  async open(target: string, node: GuestApi, signal: AbortSignal): Promise<Content | undefined> {
    if (!target.startsWith(PREFIX)) return undefined
    const selection = this.#selections.get(target)
    if (selection === undefined) throw notFoundError('this archive has expired; select the files again')

    const files = await node.selectFiles(selection, { signal })
    const items = itemsOf(selection.place, files, node, signal)

    const { path = '', names = [] } = selection
    const download = node.downloads({ all: true }).find(({ id }) => selection.place === `download:${id}`)
    const name =
      (names.length === 1 ? names[0]?.split('/').at(-1) : path.split('/').at(-1)) || download?.name || 'files'
    const isLocal =
      selection.place === 'shares' || download !== undefined || selection.place.startsWith('group-folder:')
    // A peer's file gets its checksum before its data only if it fits in one block, which must be fetched
    // completely anyway.
    const archive = await zipOf(items, name, Date.now(), isLocal ? undefined : BLOCK_BYTES)
    return { ...archive, mime: 'application/zip', close: () => undefined }
  }
}

function itemsOf(
  place: string,
  files: readonly SelectedFile[],
  node: GuestApi,
  signal: AbortSignal
): WebSendItem[] {
  async function* stream({ target, size, path }: SelectedFile, range?: Range): AsyncGenerator<Uint8Array> {
    const local = place === 'shares'
    const content = await node.openContent({ target, preview: true, local }, { signal }).catch(error => {
      const isChanged = local && hasErrorCode(error, 'conflict')
      throw isChanged ? conflictError(`${path} has changed or was deleted; save the ZIP file again`) : error
    })

    try {
      if (content.size !== size) throw badContentError(`${path} does not match its listed size`)
      yield* content.read(range)
    } finally {
      content.close()
    }
  }

  const smallFiles = new ReadAhead(files, {
    readBatch: batch => node.readSmallFiles(place, batch, { signal }),
    readAlone: async file => Buffer.concat(await Array.fromAsync(stream(file)))
  })

  async function* read(file: SelectedFile, range?: Range): AsyncGenerator<Uint8Array> {
    const bytes = await smallFiles.read(file)
    if (bytes === undefined) yield* stream(file, range)
    else yield bytes.subarray(range?.start, range?.end)
  }

  return files.map(file => {
    const { cid, path, size, modified } = file
    const content = { cid, name: path, size, read: (range?: Range) => read(file, range) }
    return { path, mode: FILE_MODE, modified, content }
  })
}
