/**
 * Files that members of the group offer to this device.
 */
import * as z from 'zod'
import type { Download } from './shapes.ts'

export const offerSenderSchema = z.object({ peerId: z.string(), nickname: z.string().nullable() })
export type OfferSender = z.infer<typeof offerSenderSchema>

export const offerSchema = z
  .object({
    id: z.string(),
    from: offerSenderSchema,
    /** The name of the file or folder that would be saved. */
    name: z.string(),
    size: z.number(),
    files: z.number(),
    /** The names of the first ten files, as stated by the sender. */
    names: z.array(z.string()),
    /**
     * Set if the sender's offers are accepted automatically, but this offer exceeds the daily limit for
     * automatic acceptance.
     */
    isOverLimit: z.literal(true).optional()
  })
  .meta({ id: 'Offer' })
export type Offer = z.infer<typeof offerSchema>

export const offerListSchema = z.object({
  offers: z.array(offerSchema),
  alwaysAccepted: z.array(offerSenderSchema)
})
export type OfferList = z.infer<typeof offerListSchema>

export const acceptBodySchema = z.strictObject({
  always: z
    .boolean()
    .optional()
    .meta({ description: 'also accept later offers from this device', examples: [false] })
})

export interface OffersApi {
  /**
   * Lists the offers that await the user's answer, and the devices whose offers are accepted automatically.
   */
  list(): OfferList
  /** Resolves when the download has begun. */
  accept(id: string, options?: z.infer<typeof acceptBodySchema>): Promise<Download>
  decline(id: string): Promise<Offer>
  /** Ends "always accept" for a device, given by name or PeerId. */
  askAgain(device: string): Promise<OfferSender>
}
