/**
 * Requests and responses of group folders.
 */

import * as z from 'zod'
import { followSchema } from './follow-shapes.ts'
import { groupLabelSchema } from './group-shapes.ts'
import { MAX_PARAM_LENGTH } from './limits.ts'
import { reasonSchema } from './reason-shapes.ts'
import { absolutePath } from './requests.ts'
import { shareSchema } from './shapes.ts'

const placeSchema = z.strictObject({
  output: absolutePath.optional().meta({
    description:
      "the group folder's directory, or an existing parent directory; the downloads folder by default",
    examples: ['/home/ana/Pictures']
  }),
  yes: z
    .boolean()
    .optional()
    .meta({ description: "share the files that are already in this device's subfolder" })
})
export type GroupFolderLocation = z.infer<typeof placeSchema>

export const groupFolderCreateSchema = placeSchema.extend({
  name: groupLabelSchema.shape.label,
  inbox: z
    .boolean()
    .optional()
    .meta({ description: 'only this device receives the files that other members add' })
})
export const groupFolderJoinSchema = placeSchema.nullish()
export const groupFolderParamsSchema = z.object({
  id: z
    .string()
    .min(1)
    .max(MAX_PARAM_LENGTH)
    .meta({ description: 'the id or name of the group folder', examples: ['Holiday'] })
})
export const groupFolderMoveSchema = z
  .strictObject({
    paths: z
      .array(absolutePath)
      .optional()
      .meta({ description: 'the unshared files to move; all by default' })
  })
  .nullish()

const deviceSchema = z.object({ peerId: z.string(), nickname: z.string().nullable() })
const problemSchema = z.object({ message: z.string(), reason: reasonSchema.optional() })

const handInSchema = problemSchema.partial().extend({
  /** Inside this device's subfolder. */
  path: z.string(),
  /** `received`: the creator has verified and stored this content. `withheld`: it is not offered, and `message` says why. */
  state: z.enum(['received', 'waiting', 'withheld']),
  /** As in the `errors` of a share. */
  rule: z.string().optional()
})
export type HandIn = z.infer<typeof handInSchema>

export const groupFolderSchema = z
  .object({
    id: z.string(),
    name: z.string(),
    /** Only its creator receives files. */
    isInbox: z.boolean(),
    creator: deviceSchema.extend({ isSelf: z.boolean() }),
    isJoined: z.boolean(),
    /** Its directory on this machine. Null unless it is joined. */
    path: z.string().nullable(),
    /** The subfolder that this device shares. Null unless it is joined, and for the creator of an inbox. */
    own: z
      .object({ path: z.string(), share: z.string().nullable(), kept: shareSchema.shape.kept })
      .nullable(),
    /** In another device's inbox: the files of `own`. */
    handIns: z.array(handInSchema).optional(),
    /** The other devices that add to it, or whose files this device has kept. In an inbox, only the creator sees them. */
    members: z.array(
      deviceSchema.extend({
        /** `left` and `removed`: its files stay, and are no longer updated. */
        state: z.enum(['joined', 'left', 'removed']),
        /** Its subfolder on this machine. Null unless the folder is joined. */
        path: z.string().nullable(),
        /** Without an `asOf`, the obstacle `unavailable` means that it has not added a file yet. */
        follow: followSchema.nullable(),
        /** Why it is not followed. This is retried. */
        problem: problemSchema.optional()
      })
    ),
    /** Files and folders that are not shared, because they are outside `own`. At most 1,000. */
    strays: z.array(z.string()),
    /** Why this device adds nothing. Joining again solves it. */
    problem: problemSchema.optional()
  })
  .meta({ id: 'GroupFolder' })
export type GroupFolder = z.infer<typeof groupFolderSchema>

export const movedStraysSchema = z.object({ moved: z.array(z.object({ from: z.string(), to: z.string() })) })
export type MovedStrays = z.infer<typeof movedStraysSchema>

/** A folder is named by its id, or by its name if only one folder has it. */
export interface GroupFoldersApi {
  /** Those that this device has joined or could join. Empty outside a group. */
  list(): Promise<GroupFolder[]>
  /** Announces a folder, and joins it. @throws as `join` */
  create(name: string, options?: GroupFolderLocation & { inbox?: boolean | undefined }): Promise<GroupFolder>
  /** @throws NodeError `conflict` with the reason `existing-files` unless `yes` is set */
  join(folder: string, options?: GroupFolderLocation): Promise<GroupFolder>
  /** Stops sharing and receiving. All files stay. Resolves with the folder as it was. */
  leave(folder: string): Promise<GroupFolder>
  /** Moves strays into this device's subfolder, which shares them. Nothing is overwritten. */
  move(folder: string, paths?: readonly string[]): Promise<MovedStrays>
}
