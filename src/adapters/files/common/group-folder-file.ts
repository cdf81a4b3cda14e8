/**
 * `group-folders.json`: the group folders that this node has joined, now or earlier.
 */
import * as z from 'zod'
import type { SavedGroupFolder } from '../../../node/features/group-folders/folder-ports.ts'
import { JsonList, type StateFileOptions } from './state-files.ts'

const ROW_SCHEMA = z.object({
  source: z.string(),
  path: z.string(),
  isRenamed: z.boolean(),
  savedAs: z.string().nullable(),
  cid: z.string(),
  size: z.number(),
  origin: z.union([z.enum(['public', 'local', 'changed']), z.templateLiteral(['from ', z.string()])]),
  isUsers: z.boolean(),
  state: z
    .enum(['pending', 'waiting', 'edited', 'conflict', 'orphan', 'skipped', 'unavailable', 'kept'])
    .nullable(),
  note: z.string().nullable()
})

export const GROUP_FOLDER_SCHEMA = z.object({
  id: z.string(),
  name: z.string(),
  isInbox: z.boolean(),
  creator: z.string(),
  envelope: z.base64(),
  group: z.string(),
  path: z.string(),
  isJoined: z.boolean(),
  share: z.string().optional(),
  forgottenShare: z.string().optional(),
  subfolders: z.array(
    z.object({
      peer: z.string(),
      name: z.string(),
      arrivedAt: z.number().optional(),
      contents: z.array(z.string()).optional(),
      checkedAt: z.number().optional(),
      files: z.array(ROW_SCHEMA).optional()
    })
  ),
  receipt: z.string().optional()
})

export class GroupFolderFile {
  readonly #list: JsonList<z.infer<typeof GROUP_FOLDER_SCHEMA>>

  constructor(path: string, options: StateFileOptions) {
    this.#list = new JsonList(path, { schema: GROUP_FOLDER_SCHEMA }, options)
  }

  /** @throws NodeError `disk` */
  async load(): Promise<SavedGroupFolder[]> {
    return (await this.#list.load()).map(each => ({
      ...each,
      envelope: Buffer.from(each.envelope, 'base64')
    }))
  }

  /** @throws NodeError `disk` */
  save(folders: readonly SavedGroupFolder[]): Promise<void> {
    return this.#list.save(
      folders.map(each => ({ ...each, envelope: Buffer.from(each.envelope).toString('base64') }))
    )
  }
}
