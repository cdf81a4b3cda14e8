/**
 * Reads and downloads the file that a share link from `put --encrypt` refers to.
 */
import { ContentError, formatLink, type Link } from '../../../content/index.ts'
import { createCtrCipher, parseEncryptedLink } from '../../../encryption/index.ts'
import type { Content, ContentRequest, GetEvent, GetRequest } from '../../api/api.ts'
import { badInputError } from '../../api/errors.ts'
import type { Downloads } from '../download/downloads.ts'

export interface EncryptedFilesPorts {
  downloads: Pick<Downloads, 'get'>
  mimeOf(name: string): string
  /** Records the provider addresses that a share link gives for its file. */
  recordAddresses(link: string): Promise<void>
}

export class EncryptedFiles {
  readonly #ports: EncryptedFilesPorts

  constructor(ports: EncryptedFilesPorts) {
    this.#ports = ports
  }

  /** Downloads the encrypted file that a share link refers to. The download queue decrypts it. */
  async *get(request: GetRequest, signal: AbortSignal): AsyncGenerator<GetEvent> {
    const { key, link } = await this.#parseLink(request.target)
    yield* this.#ports.downloads.get({ ...request, target: link, key }, { signal })
  }

  /** @param inner - opens the encrypted bytes */
  async open(
    request: ContentRequest,
    inner: (request: ContentRequest) => Promise<Content>
  ): Promise<Content> {
    const { key, link } = await this.#parseLink(request.target)
    const content = await inner({ ...request, target: link.cid })
    const name = link.name ?? link.cid
    return {
      ...content,
      name,
      mime: this.#ports.mimeOf(name),
      read: (range = {}) => decrypt(content.read(range), key, range.start),
      close: () => content.close()
    }
  }

  async #parseLink(text: string): Promise<{ key: Uint8Array; link: Link }> {
    try {
      const { key, ...link } = parseEncryptedLink(text)
      await this.#ports.recordAddresses(formatLink({ cid: link.cid, addresses: link.addresses }))
      return { key, link }
    } catch (cause) {
      if (!(cause instanceof ContentError)) throw cause
      throw badInputError('target', cause.message, cause)
    }
  }
}

async function* decrypt(
  bytes: AsyncIterable<Uint8Array>,
  key: Uint8Array,
  position = 0
): AsyncGenerator<Uint8Array> {
  const cipher = createCtrCipher(key, position)
  for await (const chunk of bytes) yield cipher(chunk)
}
