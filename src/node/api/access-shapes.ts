/**
 * JSON schemas of the blocklist and of trusted networks.
 */
import * as z from 'zod'

export const blockSchema = z
  .object({
    kind: z.enum(['peer', 'subnet', 'cid']),
    target: z.string(),
    /** The nickname of a peer when it was blocked. */
    name: z.string().optional(),
    /** For a subnet block, the peers that were connected from the subnet. They are blocked at any address. */
    peers: z.array(z.string()).optional(),
    since: z.number()
  })
  .meta({ id: 'Block' })
export type Block = z.infer<typeof blockSchema>

export const lanSchema = z
  .object({
    networks: z.array(
      z.object({
        subnet: z.string(),
        /** The hardware address of the network's router. */
        gateway: z.string().nullable(),
        isPresent: z.boolean(),
        isTrusted: z.boolean(),
        /** The time at which the network was trusted; absent if it is trusted through `--trust-lan`. */
        since: z.number().optional()
      })
    ),
    /** Warnings about LAN trust, e.g. that a network is untrusted and how to trust it. */
    warnings: z.array(z.string())
  })
  .meta({ id: 'Lan' })
export type Lan = z.infer<typeof lanSchema>

/** A change is durable once its promise resolves. All methods may throw NodeError. */
export interface AccessApi {
  blocks(): Block[]
  /** @param target - a PeerId, the name of a known peer, an IP address, a subnet, a cid or a share link */
  block(target: string): Promise<Block>
  unblock(target: string): Promise<Block>
  lan(): Promise<Lan>
  /** @param subnet - default: the private networks that this machine is on */
  trustLan(subnet?: string): Promise<Lan>
  /** @param subnet - default: the networks that this machine is on */
  forgetLan(subnet?: string): Promise<Lan>
}
