/**
 * JSON schema of the list of recently received files.
 */
import * as z from 'zod'

export const arrivalSchema = z
  .object({
    /** `upload`: from a browser, through an upload page. */
    kind: z.enum(['download', 'follow', 'upload']),
    /** The time at which the latest file arrived, in ms since the epoch. */
    at: z.number(),
    /** The name of the download, the followed folder, or the latest uploaded file. */
    name: z.string(),
    /** The downloaded file or folder, the followed folder, or the folder that the uploads went to. */
    path: z.string(),
    /** The number of new and replaced files. Null for a folder that was downloaded in full. */
    files: z.number().nullable(),
    /** The id of the download or the follow. */
    id: z.string().optional(),
    /** The author of the followed folder; set only for a follow. */
    author: z.object({ peerId: z.string(), nickname: z.string().nullable() }).optional()
  })
  .meta({ id: 'Arrival' })
export type Arrival = z.infer<typeof arrivalSchema>
