/**
 * The JSON of recent arrivals.
 */
import * as z from 'zod'

export const arrivalSchema = z
  .object({
    /** `upload`: from a browser, through an upload page. */
    kind: z.enum(['download', 'follow', 'upload']),
    /** Of the latest file, ms since the epoch. */
    at: z.number(),
    /** Of the download, of the followed folder, or of the latest uploaded file. */
    name: z.string(),
    /** The downloaded file or folder, the followed folder, or the folder that the uploads went to. */
    path: z.string(),
    /** New and replaced files. Null for a folder that arrived as a whole. */
    files: z.number().nullable(),
    /** Of the download or the follow. */
    id: z.string().optional(),
    /** Of a follow. */
    author: z.object({ peerId: z.string(), nickname: z.string().nullable() }).optional()
  })
  .meta({ id: 'Arrival' })
export type Arrival = z.infer<typeof arrivalSchema>
