/**
 * JSON schemas of uploads and of the folder picker.
 */

import { isAbsolute } from 'node:path'
import * as z from 'zod'
import { MAX_REPLICAS } from '../../wire/limits.ts'
import { MAX_PARAM_LENGTH } from './limits.ts'
import { validationIssue } from './reason-shapes.ts'
import { replicaSchema } from './replica-shapes.ts'

export const addedFileSchema = z
  .object({
    path: z.string(),
    size: z.number(),
    /** Present if replicas were requested; they are still being transferred. */
    replica: replicaSchema.optional()
  })
  .meta({ id: 'AddedFile' })
export const droppedFileSchema = z.object({ path: z.string(), size: z.number(), item: z.string() })
export const addFileQuerySchema = z.object({
  path: z
    .string()
    .min(1)
    .max(MAX_PARAM_LENGTH)
    .meta({ description: 'the file name or a relative path', examples: ['Iceland/lake.jpg'] }),
  groupFolder: z
    .string()
    .min(1)
    .max(MAX_PARAM_LENGTH)
    .optional()
    .meta({
      description: 'add the file to the group folder with this id; administrators only',
      examples: ['5f2c9a']
    }),
  modified: z.coerce
    .number()
    .int()
    .min(0)
    .optional()
    .meta({
      description: 'with `groupFolder`: the modification time, in ms since the epoch',
      examples: [1_720_000_000_000]
    }),
  replace: z.stringbool().optional().meta({
    description: 'with `groupFolder`: replace your file of that name, and move the old one to the trash'
  }),
  replicas: z.coerce
    .number()
    .int()
    .min(1)
    .max(MAX_REPLICAS)
    .optional()
    .meta({ description: 'the number of copies to store on other nodes; none by default', examples: [3] })
})
export type GroupFolderUpload = Pick<
  z.infer<typeof addFileQuerySchema>,
  'groupFolder' | 'modified' | 'replace'
>
export const folderQuerySchema = z.object({
  path: z
    .string()
    .max(MAX_PARAM_LENGTH)
    .refine(isAbsolute, validationIssue('relative-path', 'must be an absolute path'))
    .optional()
    .meta({ description: 'the folder to list; the home folder by default', examples: ['/home/ana'] }),
  offset: z.coerce
    .number()
    .int()
    .min(0)
    .optional()
    .meta({ description: 'the number of entries to skip', examples: [0] })
})
export const folderSchema = z
  .object({
    path: z.string(),
    name: z.string(),
    parent: z.string().nullable(),
    /** `path` with its symbolic links resolved, as the path of a share is. */
    realPath: z.string(),
    /** Whether the folder is or contains the home folder, so that sharing it needs confirmation. */
    holdsHome: z.boolean(),
    entries: z.array(
      z.object({ name: z.string(), path: z.string(), isFolder: z.boolean(), size: z.number() })
    ),
    /** The number of items that follow `entries`. */
    more: z.number()
  })
  .meta({ id: 'Folder' })
export type Folder = z.infer<typeof folderSchema>

export const revealBodySchema = z.strictObject({
  id: z
    .string()
    .min(1)
    .max(MAX_PARAM_LENGTH)
    .meta({ description: 'the id of a download, share or follow', examples: ['5f2c9a01'] }),
  path: z
    .string()
    .max(MAX_PARAM_LENGTH)
    .optional()
    .meta({ description: 'a relative path inside it', examples: ['Week 1/slides.pdf'] })
})
/** `isShown` is false if the node's computer has no file manager. */
export const revealedSchema = z.object({ path: z.string(), isShown: z.boolean() })
