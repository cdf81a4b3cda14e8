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

const locationSchema = z.strictObject({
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
export type GroupFolderLocation = z.infer<typeof locationSchema>

export const groupFolderCreateSchema = locationSchema.extend({
  name: groupLabelSchema.shape.label,
  inbox: z
    .boolean()
    .optional()
    .meta({ description: 'only this device receives the files that other members add' })
})
export const groupFolderJoinSchema = locationSchema.nullish()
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

/** Limits the size of a response. `total` counts the rest. */
export const MAX_LISTED_LEFT_OUT = 100

const leftOutSchema = z.object({
  /** The first 100 items, by their path inside this device's subfolder. A folder is one item. */
  items: shareSchema.shape.errors,
  /** The number of items, including those that are not listed. */
  total: z.number()
})
export type LeftOutItems = z.infer<typeof leftOutSchema>

const handInSchema = problemSchema.partial().extend({
  /** The file's path inside this device's subfolder. */
  path: z.string(),
  /**
   * `received`: the inbox's creator has verified and stored this content. `withheld`: the file is not shared,
   * and `message` gives the reason.
   */
  state: z.enum(['received', 'waiting', 'withheld']),
  /** The rule that excludes the file, as in the `errors` of a share. */
  rule: z.string().optional()
})
export type InboxSubmission = z.infer<typeof handInSchema>

/** Limits the size of a response. `total` counts the rest. */
export const MAX_LISTED_RECEIVED_FILES = 1_000

export const MAX_LISTED_VERSIONS = 100

const trashUsageSchema = z.object({
  path: z.string(),
  files: z.number(),
  bytes: z.number(),
  /** The 100 newest files. `path` (the former one) and `savedAs` are inside the member's subfolder. */
  latest: z.array(
    z.object({ path: z.string(), savedAs: z.string(), size: z.number(), replacedAt: z.number() })
  )
})
export type InboxTrashUsage = z.infer<typeof trashUsageSchema>

const receivedSchema = z.object({
  /** The member's files that are on this disk, withdrawn ones first. At most 1,000. */
  files: z.array(
    z.object({
      /** The file's path inside the member's subfolder. */
      path: z.string(),
      /** The size at which the file was received, in bytes. */
      size: z.number(),
      /** `withdrawn`: the member has deleted the file, or moved it out of the subfolder. */
      state: z.enum(['received', 'withdrawn']),
      /** Set if the creator has edited the received file. */
      isEdited: z.boolean().optional()
    })
  ),
  /**
   * The paths of the subfolder's files that are not known to be the member's, such as the creator's own. At
   * most 1,000, and absent if there are none.
   */
  others: z.array(z.string()).optional(),
  /** The number of files, including those that are withdrawn or not listed. */
  total: z.number(),
  /** The number of withdrawn files. */
  withdrawn: z.number(),
  /**
   * When the latest new or corrected file first arrived, in ms since the epoch on this node's clock. Null if that
   * is not recorded.
   */
  lastAt: z.number().nullable(),
  /** The folder with the earlier versions of the member's files. Absent if there are none. */
  trash: trashUsageSchema.optional()
})

export const groupFolderSchema = z
  .object({
    id: z.string(),
    name: z.string(),
    /** Whether only the folder's creator receives files. */
    isInbox: z.boolean(),
    creator: deviceSchema.extend({ isSelf: z.boolean() }),
    isJoined: z.boolean(),
    /** The folder's directory on this machine. Null unless this device has joined the folder. */
    path: z.string().nullable(),
    /**
     * The subfolder that this device shares. Null if this device has not joined, or is the creator of an
     * inbox.
     */
    own: z
      .object({ path: z.string(), share: z.string().nullable(), kept: shareSchema.shape.kept })
      .nullable(),
    /** The delivery state of each file in `own`, if the folder is another device's inbox. */
    handIns: z.array(handInSchema).optional(),
    /** What the ignore rules keep out of `handIns`, apart from system litter. Absent if there is nothing. */
    leftOut: leftOutSchema.optional(),
    /**
     * The other devices that add files to the folder, or whose files this device has kept. In an inbox, only
     * the creator sees them.
     */
    members: z.array(
      deviceSchema.extend({
        /** In the states `left` and `removed`, the device's files are kept but no longer updated. */
        state: z.enum(['joined', 'left', 'removed']),
        /** The device's subfolder on this machine. Null unless the folder is joined. */
        path: z.string().nullable(),
        /**
         * This node's subscription to the device's subfolder. Without `asOf`, the obstacle `unavailable`
         * means that the device has not added a file yet.
         */
        follow: followSchema.nullable(),
        /** The files that the device has handed in. Set only for the creator of an inbox. */
        received: receivedSchema.optional(),
        /** The error that prevents following the device. The node retries automatically. */
        problem: problemSchema.optional()
      })
    ),
    /** Files and folders that are not shared, because they are outside `own`. At most 1,000. */
    strays: z.array(z.string()),
    /** The error that prevents this device from adding files. Joining again resolves it. */
    problem: problemSchema.optional(),
    /** Set if the `problem` is that the directory or `own` is missing. */
    isMissing: z.boolean().optional(),
    /** Set for the creator of an inbox whose trash is large. */
    warning: problemSchema.optional()
  })
  .meta({ id: 'GroupFolder' })
export type GroupFolder = z.infer<typeof groupFolderSchema>

export const movedStrayFilesSchema = z.object({
  moved: z.array(z.object({ from: z.string(), to: z.string() }))
})
export type MovedStrayFiles = z.infer<typeof movedStrayFilesSchema>

/** A folder is identified by its id, or by its name if the name is unique. */
export interface GroupFoldersApi {
  /** Lists the folders that this device has joined or could join. Empty outside a group. */
  list(): Promise<GroupFolder[]>
  /** Announces a folder, and joins it. @throws the same errors as `join` */
  create(name: string, options?: GroupFolderLocation & { inbox?: boolean | undefined }): Promise<GroupFolder>
  /** @throws NodeError `conflict` with the reason `existing-files` unless `yes` is set */
  join(folder: string, options?: GroupFolderLocation): Promise<GroupFolder>
  /** Stops sharing and receiving, and keeps all files. Resolves with the folder's state before leaving. */
  leave(folder: string): Promise<GroupFolder>
  /**
   * Moves unshared files (`strays`) into this device's subfolder, where they are shared. Nothing is
   * overwritten.
   */
  move(folder: string, paths?: readonly string[]): Promise<MovedStrayFiles>
}
