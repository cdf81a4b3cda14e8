/**
 * The shapes of the upload history.
 */
import * as z from 'zod'

const receiver = {
  /** A PeerId, or the IP address of a browser. */
  peer: z.string(),
  nickname: z.string().nullable()
}

export const folderUploadSchema = z
  .object({
    ...receiver,
    /** `send` and `browser` are sends, which are not stored. */
    kind: z.enum(['public', 'restricted', 'send', 'browser']),
    /** Null if the files are in no folder, or if it is unknown which of their folders the peer meant. */
    folder: z.string().nullable(),
    /** The paths of the most recent files, relative to `folder`. */
    names: z.array(z.string()),
    files: z.number(),
    bytes: z.number(),
    rate: z.number(),
    /**
     * `partial`: only a part of some file was sent. `arrived`: the peer now provides the row's only file
     * itself.
     */
    state: z.enum(['sending', 'partial', 'sent', 'arrived']),
    /** When bytes were last sent, in ms since the epoch. */
    sentAt: z.number()
  })
  .meta({ id: 'FolderUpload' })
export type FolderUpload = z.infer<typeof folderUploadSchema>

export const uploadHistorySchema = z
  .object({
    /** One row per peer and folder, least recently active first. */
    history: z.array(folderUploadSchema),
    /** The bytes sent to each peer, largest first. They include the dropped rows, except those of sends. */
    totals: z.array(z.object({ ...receiver, bytes: z.number() })),
    /** The number of rows that no longer fit in the history. */
    droppedRows: z.number()
  })
  .meta({ id: 'UploadHistory' })
export type UploadHistory = z.infer<typeof uploadHistorySchema>
