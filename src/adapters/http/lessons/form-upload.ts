/**
 * The files of one multipart form. They are staged in a drop (a private upload folder), so that a rejected or
 * interrupted form publishes nothing.
 */
import { basename } from 'node:path'
import type { DropsApi, FileToAdd, NodeApi } from '../../../node/api/api.ts'
import { formatPathList, NodeError } from '../../../node/api/errors.ts'
import { isInside } from '../../../node/paths.ts'

export class FormUpload {
  readonly #drops: DropsApi
  readonly #signal: AbortSignal
  #id: string | undefined

  /** @param signal - aborting it deletes the files that have not been shared */
  constructor(drops: DropsApi, signal: AbortSignal) {
    this.#drops = drops
    this.#signal = signal
  }

  get hasFiles(): boolean {
    return this.#id !== undefined
  }

  async add(file: FileToAdd): Promise<void> {
    this.#id ??= await this.#open()
    await this.#drops.add(this.#id, file, { signal: this.#signal })
  }

  /**
   * Shares the files, and resolves when peers can find them.
   *
   * @throws NodeError `incomplete` if any file was not shared
   */
  async share(node: NodeApi, account: string | undefined): Promise<object[]> {
    const signal = this.#signal
    const { paths, leftOut } = await this.#drops.share(this.#id as string, { to: 'all', account, signal })
    if (leftOut.length > 0) {
      const reasons = leftOut.map(({ path, message }) => `${basename(path)} (${message})`)
      const shared = paths.filter(path => !leftOut.some(left => basename(left.path) === basename(path)))
      const rest =
        shared.length > 0
          ? `; now shared with everyone: ${formatPathList(shared.map(path => basename(path)))}`
          : ''
      throw new NodeError({ code: 'incomplete', message: `not shared: ${formatPathList(reasons)}${rest}` })
    }
    for (const { id, path } of node.shares())
      if (paths.some(each => isInside(path, each))) await node.scan(id, { signal })
    const links = await Promise.all(paths.map(path => node.link(path)))
    return links.map(({ name, size, cid }) => ({ name, size, cid }))
  }

  async #open(): Promise<string> {
    for await (const { id } of this.#drops.open({ signal: this.#signal })) return id
    throw new Error('the upload could not be started')
  }
}
