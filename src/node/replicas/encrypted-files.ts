import type { Random } from '../../base/ports.ts'
import { ContentError, formatLink, type Link } from '../../content/index.ts'
import { ctrFrom, KEY_BYTES, parseEncryptedLink } from '../../encryption/index.ts'
import { BLOCK_BYTES } from '../../wire/limits.ts'
import type { Content, ContentRequest, GetEvent, GetRequest } from '../api/api.ts'
import { badInput } from '../api/errors.ts'
import type { PartFiles } from '../download/download-ports.ts'
import type { Downloads } from '../download/downloads.ts'
import type { AddedFiles } from '../share/added-files.ts'

/** Beside others that are shared by their bytes. */
const FOLDER = 'encrypted'

export interface EncryptedPorts {
  added: Pick<AddedFiles, 'add'>
  files: Pick<PartFiles, 'stat' | 'readBlock'>
  downloads: Pick<Downloads, 'get'>
  random: Random
  mimeOf(name: string): string
  /** Keeps in mind where a link says that its file is. */
  remember(link: string): Promise<void>
}

export class EncryptedFiles {
  readonly #ports: EncryptedPorts

  constructor(ports: EncryptedPorts) {
    this.#ports = ports
  }

  /** Writes an encrypted copy of a file to where it is shared. Its name says nothing. */
  async copy(path: string, signal: AbortSignal): Promise<{ path: string; key: Uint8Array }> {
    const { added, files, random } = this.#ports
    const facts = await files.stat(path)
    if (facts === undefined) throw badInput('path', `${path} does not exist`)
    if (facts.isFolder)
      throw badInput('path', `${path} is a folder: encrypt it as one file, such as a zip archive`)
    const { size } = facts
    const key = random.bytes(KEY_BYTES)
    const name = Buffer.from(random.bytes(8)).toString('hex')
    const bytes = through(this.#bytesOf(path, size), key)
    const copy = await added.add({ path: `${FOLDER}/${name}.p2pe`, bytes, size }, { signal })
    return { path: copy.path, key }
  }

  /** Downloads what a link to an encrypted file names. The queue decrypts it. */
  async *get(request: GetRequest, signal: AbortSignal): AsyncGenerator<GetEvent> {
    const { key, link } = await this.#understood(request.target)
    yield* this.#ports.downloads.get({ ...request, target: link, key }, { signal })
  }

  /** @param inner - opens the encrypted bytes */
  async open(
    request: ContentRequest,
    inner: (request: ContentRequest) => Promise<Content>
  ): Promise<Content> {
    const { key, link } = await this.#understood(request.target)
    const content = await inner({ ...request, target: link.cid })
    const name = link.name ?? link.cid
    return {
      ...content,
      name,
      mime: this.#ports.mimeOf(name),
      read: (range = {}) => through(content.read(range), key, range.start),
      close: () => content.close()
    }
  }

  async #understood(text: string): Promise<{ key: Uint8Array; link: Link }> {
    try {
      const { key, ...link } = parseEncryptedLink(text)
      await this.#ports.remember(formatLink({ cid: link.cid, addresses: link.addresses }))
      return { key, link }
    } catch (cause) {
      if (!(cause instanceof ContentError)) throw cause
      throw badInput('target', cause.message, cause)
    }
  }

  async *#bytesOf(path: string, size: number): AsyncGenerator<Uint8Array> {
    for (let block = 0; block * BLOCK_BYTES < size; block++)
      yield await this.#ports.files.readBlock(path, block)
  }
}

async function* through(
  bytes: AsyncIterable<Uint8Array>,
  key: Uint8Array,
  position = 0
): AsyncGenerator<Uint8Array> {
  const cipher = ctrFrom(key, position)
  for await (const chunk of bytes) yield cipher(chunk)
}
