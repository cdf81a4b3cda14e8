import type { ListedEntry } from '../../../wire/entry.ts'
import type { AskOptions, Content, GetEvent, GetRequest } from '../../api/api.ts'
import { badInputError, type NodeError } from '../../api/errors.ts'
import type { ReadRequest } from '../../api/requests.ts'
import type { LocalContentRegistry } from '../../network/local-content/local-content-registry.ts'
import { contentOf, openContent } from '../download/content-reader.ts'
import type { DownloadTarget } from '../download/download-record.ts'
import type { Downloads } from '../download/downloads.ts'
import type { DownloadedFiles } from '../listings/downloaded-files.ts'
import type { LocalCopySearch } from '../listings/local-copy-search.ts'
import type { PeerFolders } from '../listings/peer-folders.ts'
import type { DataFolderGuard } from '../placement/guard.ts'
import type { Previews } from '../previews.ts'
import type { PartFiles, UnavailableMarks } from '../saving/ports.ts'
import { parseTargetOrThrow, type ResolveOptions, type Targets } from '../targets.ts'
import { EncryptedFiles } from './encrypted-files.ts'

export interface GetRequestHandlerPorts {
  self: string
  guard: DataFolderGuard
  targets: Targets
  holdings: LocalContentRegistry
  downloads: Downloads
  previews: Previews
  downloaded: Pick<DownloadedFiles, 'open'> & Pick<LocalCopySearch, 'findIntact'>
  files: Pick<PartFiles, 'safeName' | 'stat' | 'readBlock'>
  peerFolders: Pick<PeerFolders, 'entries'>
  mimeOf(name: string): string
  onUserWaits?(): void
}

/** Receives what a peer sends by code. */
export interface CodeDownloads {
  get(request: GetRequest, options: AskOptions): AsyncIterable<GetEvent>
  open(request: ReadRequest, signal: AbortSignal): Promise<Content>
  /** Finds the sender of an interrupted download again. Does nothing for any other download. */
  reconnect(id: string): Promise<void>
}

export class GetRequestHandler {
  /** Set by the send feature, which builds on downloads. */
  codes: CodeDownloads | undefined
  /** Asks a folder's owner which paths an update must not remove. Set by the follow feature, whose protocol it uses. */
  unavailableMarksOf:
    | ((target: DownloadTarget, signal: AbortSignal) => Promise<UnavailableMarks | undefined>)
    | undefined
  readonly #ports: GetRequestHandlerPorts

  constructor(ports: GetRequestHandlerPorts) {
    this.#ports = ports
  }

  async *get(request: GetRequest, options: AskOptions & ResolveOptions): AsyncGenerator<GetEvent> {
    const { downloads } = this.#ports
    await this.#validate(request)

    const { kind, text } = parseTargetOrThrow(request.target)
    if (kind === 'code' && this.codes) return yield* this.codes.get({ ...request, target: text }, options)
    if (kind === 'encrypted')
      return yield* this.#encryptedFiles.get({ ...request, target: text }, options.signal)

    const { gaps, hasNamesakes, ...target } = await this.#ports.targets.resolve(request.target, {
      ...options,
      findsName: true,
      ifShown: request.ifShown,
      mayWait: request.update !== true
    })
    if (request.names !== undefined && !mayBeFolder(target)) throw namesNeedFolderError()
    if (options.publicOnly && target.place) target.place.publicOnly = true
    const entriesOf = (peer: string, path: string): AsyncIterable<ListedEntry> =>
      this.#ports.peerFolders.entries(peer, path, { signal: options.signal })
    const marks = request.update ? await this.unavailableMarksOf?.(target, options.signal) : undefined
    const { waitingFiles } = target
    for await (const event of downloads.get({ ...request, target, entriesOf, marks }, options))
      yield {
        ...event,
        ...(event.alreadySaved && target.place && { waitingFiles }),
        ...(gaps && { gaps }),
        ...(hasNamesakes && { hasNamesakes })
      }
  }

  async openContent(request: ReadRequest, { signal, terminal, publicOnly }: AskOptions): Promise<Content> {
    const { holdings: own, self, mimeOf, downloads, previews } = this.#ports
    const typed = parseTargetOrThrow(request.target)
    const read = { ...request, target: typed.text }
    if (typed.kind === 'code' && this.codes) return await this.codes.open(read, signal)
    if (typed.kind === 'download') return await this.#ports.downloaded.open(typed, publicOnly === true)
    if (typed.kind === 'encrypted')
      return await this.#encryptedFiles.open(read, inner => this.openContent(inner, { signal, publicOnly }))
    const target = await this.#ports.targets.resolve(request.target, { terminal, signal })
    const ports = {
      own,
      self,
      mimeOf,
      onRead: () => this.#ports.onUserWaits?.(),
      download: request.preview
        ? (request.sparse ? previews.readSparsely : previews.read).bind(previews)
        : downloads.read.bind(downloads)
    }
    const saved =
      request.preview && !publicOnly ? await this.#ports.downloaded.findIntact([target.cid]) : undefined
    const reader = saved?.get(target.cid)?.open()
    if (reader !== undefined) return contentOf(reader, target.cid, ports, signal)
    return await openContent({ ...request, target }, ports, signal)
  }

  async resume(...[id, options]: Parameters<Downloads['resume']>): ReturnType<Downloads['resume']> {
    await this.codes?.reconnect(id)
    return await this.#ports.downloads.resume(id, options)
  }

  /** Validates a request without contacting any peer. @throws NodeError `bad-input` */
  async #validate({ target, output, names, only, update, sameFolder }: GetRequest): Promise<void> {
    if (sameFolder && !update) throw badInputError('sameFolder', '--same-folder needs --update')
    if (names !== undefined) {
      if (only !== undefined || update)
        throw badInputError('names', 'names cannot be combined with only or update')
      if (names.length === 0 || names.some(name => name.includes('/')))
        throw badInputError('names', 'names must be one or more file names, without slashes')
      if (['code', 'encrypted'].includes(parseTargetOrThrow(target).kind)) throw namesNeedFolderError()
    }

    if (output !== undefined) await this.#ports.guard.check(output)
  }

  get #encryptedFiles(): EncryptedFiles {
    const recordAddresses = async (link: string): Promise<void> =>
      void (await this.#ports.targets.resolve(link))
    return new EncryptedFiles({ ...this.#ports, recordAddresses })
  }
}

/** Whether a target may be a folder. While a path's owner is offline, its cid is empty and its type is unknown. */
function mayBeFolder({ cid, place }: DownloadTarget): boolean {
  return cid === '' || place?.isFolder === true
}

function namesNeedFolderError(): NodeError {
  return badInputError('names', 'names requires a target that is a folder of a peer, such as PEER/PATH')
}
