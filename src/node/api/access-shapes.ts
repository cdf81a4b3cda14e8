/**
 * JSON schemas of the blocklist, of trusted networks and of the network's boundary.
 */
import * as z from 'zod'
import { STRANGER_REASONS } from '../../wire/search-message.ts'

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

const stranger = z.object({
  peerId: z.string(),
  /** The peer's address or PeerId, as `connect` accepts it. */
  address: z.string(),
  reason: z.enum(STRANGER_REASONS)
})

export const boundarySchema = z
  .object({
    /** Where the audience `all` ends. With `trusted`, this machine is on no network that it has joined. */
    everyone: z.enum(['trusted', 'lan', 'internet']),
    /** The peers whose networks this node has joined, whether or not they are connected. */
    named: z.array(
      z.object({
        peerId: z.string().optional(),
        nickname: z.string().optional(),
        address: z.string(),
        by: z.enum(['bootstrap', 'connect'])
      })
    ),
    /** The connected peers with which this node shares nothing public. */
    strangers: z.array(
      stranger.extend({
        direction: z.enum(['inbound', 'outbound']),
        /** The untrusted LAN through which the peer arrives. */
        subnet: z.string().optional()
      })
    ),
    /** The connected peers that treat this node as a stranger. */
    refusals: z.array(stranger.extend({ isNamed: z.boolean() }))
  })
  .meta({ id: 'Boundary' })
export type Boundary = z.infer<typeof boundarySchema>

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
