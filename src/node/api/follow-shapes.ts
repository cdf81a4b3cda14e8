/**
 * The JSON of followed folders.
 */

import * as z from 'zod'
import { MAX_PARAM_LENGTH } from './limits.ts'
import { reasonSchema } from './reason-shapes.ts'

export const followSchema = z
  .object({
    id: z.string(),
    name: z.string(),
    /** The folder on this machine. */
    path: z.string(),
    author: z.object({ peerId: z.string(), nickname: z.string().nullable() }),
    only: z.array(z.string()).optional(),
    /** The id of the group folder that it belongs to. */
    groupFolder: z.string().optional(),
    /** Files that the author deletes are kept. */
    keepDeleted: z.boolean().optional(),
    state: z.enum(['waiting', 'updating', 'up-to-date', 'needs-confirmation', 'paused', 'failed']),
    /** When the version on this disk was last known to be the author's newest, ms since the epoch. */
    asOf: z.number().nullable(),
    /** Why no newer version can be had now. */
    obstacle: z
      .enum([
        'author-unreachable',
        'unsupported',
        'not-shared',
        'unavailable',
        'unreadable',
        'other-network',
        'blocked',
        'removed'
      ])
      .nullable(),
    /** Of an update that is paused, has failed or needs confirmation. */
    error: z.string().nullable(),
    /** Of `error`. */
    reason: reasonSchema.optional(),
    /** The download that applies a newer version. `bytes` is null until the version is listed. */
    pending: z
      .object({
        download: z.string(),
        bytes: z.number().nullable(),
        /** No source has delivered anything for ten seconds. */
        stalled: z.literal(true).optional()
      })
      .nullable(),
    /** Local edits that were kept. `savedAs`: the author's version; null when the author's version has no such file. */
    conflicts: z.array(z.object({ path: z.string(), savedAs: z.string().nullable() })),
    /** Paths that updates never write, such as those through a symlink. */
    skipped: z.array(z.string()),
    /** Files and folders whose names some systems would reject or confuse. `name` is the author's path; `path` is where it was saved. */
    renamed: z.array(z.object({ name: z.string(), path: z.string() })),
    /** Changed only here. The following lists are absent when they are empty; each list has at most 1,000 paths. */
    edited: z.array(z.string()).optional(),
    /** Files that the last update could not fetch, write or remove. They are retried. */
    waiting: z
      .array(z.object({ path: z.string(), message: z.string(), reason: reasonSchema.optional() }))
      .optional(),
    /** Kept as they were, because the author cannot offer them now. */
    unavailable: z.array(z.string()).optional(),
    /** Files that the author has lost by restoring a backup. */
    kept: z.array(z.string()).optional(),
    /** Files beyond those in `kept`. */
    moreKept: z.number().optional(),
    /** Files that are not in the author's folder. */
    extra: z.array(z.string()).optional()
  })
  .meta({ id: 'Follow' })
export type Follow = z.infer<typeof followSchema>

export const followParamsSchema = z.object({
  id: z
    .string()
    .min(1)
    .max(MAX_PARAM_LENGTH)
    .meta({ description: 'the id, name or path of the followed folder', examples: ['Photos'] })
})

export const resolveBodySchema = z.strictObject({
  path: z
    .string()
    .min(1)
    .max(MAX_PARAM_LENGTH)
    .meta({
      description: 'the path of either conflicting file: absolute, or relative to the followed folder',
      examples: ['notes.txt']
    }),
  keep: z.enum(['mine', 'theirs'])
})
export type ResolveRequest = z.infer<typeof resolveBodySchema>

export interface FollowRequest {
  /** A link, a row, or `PEERID/PATH`. */
  target: string
  /** As for `get`. */
  output?: string | undefined
  only?: string[] | undefined
  /** Never remove a file. Repeating a follow with another value changes it. */
  keepDeleted?: boolean | undefined
}

export interface FollowsApi {
  /** Resolves when the follow is stored; the node does the rest. @throws NodeError `bad-input`, `conflict` or `disk` */
  add(
    request: FollowRequest,
    options?: { terminal?: string | undefined; signal?: AbortSignal }
  ): Promise<Follow>
  list(): Follow[]
  /** The files stay. @param follow - its id, name or path */
  remove(follow: string): Promise<Follow>
  /** Allows the waiting update to remove most of the folder, or to overflow the trash. */
  confirm(follow: string): Promise<Follow>
  /** Applies the waiting update without its deletions. */
  decline(follow: string): Promise<Follow>
  /** Ends a conflict, or discards an edit. The other version goes to the trash. @throws NodeError `not-found` */
  resolve(request: ResolveRequest): Promise<Follow>
}
