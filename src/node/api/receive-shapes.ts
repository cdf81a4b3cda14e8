/**
 * Receiving files from a browser: the request and its events.
 */

import * as z from 'zod'
import { reasonSchema } from './reason-shapes.ts'
import { absolutePath } from './requests.ts'
import { phoneUrlsSchema } from './shapes.ts'

const WEEK_MS = 7 * 24 * 60 * 60 * 1_000

export const receiveBodySchema = z.strictObject({
  folder: absolutePath.optional().meta({
    description: 'where the files are saved; the downloads folder by default',
    examples: ['/home/ana/Pictures']
  }),
  expiresInMs: z
    .int()
    .min(1)
    .max(WEEK_MS)
    .optional()
    .meta({
      description:
        'stop accepting new uploads after this many milliseconds; by default the upload page does not expire',
      examples: [900_000]
    })
})
export type ReceiveRequest = z.infer<typeof receiveBodySchema>

/**
 * All events of one upload have the same `name`. `path` ends in a numbered name if `name` was already taken.
 */
export const receiveEventSchema = z.discriminatedUnion('type', [
  z.object({
    type: z.literal('ready'),
    ...phoneUrlsSchema.shape,
    folder: z.string(),
    expiresAt: z.number().optional()
  }),
  z.object({
    type: z.literal('progress'),
    name: z.string(),
    bytes: z.number(),
    size: z.number().nullable(),
    /** The connection to the browser is lost; the upload resumes when the browser reconnects. */
    paused: z.literal(true).optional()
  }),
  z.object({
    type: z.literal('received'),
    name: z.string(),
    path: z.string(),
    size: z.number(),
    /** `path` already had this content, so nothing was added. */
    duplicate: z.literal(true).optional()
  }),
  z.object({
    type: z.literal('refused'),
    name: z.string(),
    message: z.string(),
    reason: reasonSchema.optional()
  }),
  /** The last event: the upload page's URL has expired, and its uploads have ended. */
  z.object({ type: z.literal('expired') })
])
export type ReceiveEvent = z.infer<typeof receiveEventSchema>
