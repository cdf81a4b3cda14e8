/**
 * Requests and responses of the nodes that one process runs, one for each group.
 */
import * as z from 'zod'
import { NODE_NAME } from '../../base/node-names.ts'
import { reasonSchema } from './reason-shapes.ts'

export const groupNodeNameSchema = z.object({
  name: z
    .string()
    .regex(NODE_NAME, 'use up to 32 lower-case letters, digits and hyphens')
    .meta({ description: 'the name by which `--group` selects the node', examples: ['class'] })
})

export const groupNodeSchema = z
  .object({
    /** `main`, or the name that follows `/groups/` in the URLs of the node's page and API. */
    name: z.string(),
    /** Null in the open network, before a new node has joined, and while the node is not running. */
    group: z.object({ id: z.string(), name: z.string(), isRemoved: z.literal(true).optional() }).nullable(),
    /** The number of connected peers. */
    peers: z.number(),
    /** Why the node is not running. */
    problem: z.object({ message: z.string(), reason: reasonSchema.optional() }).optional()
  })
  .meta({ id: 'GroupNode' })
export type GroupNode = z.infer<typeof groupNodeSchema>

export interface GroupNodesApi {
  /** Lists the main node first. */
  list(): GroupNode[]
  /**
   * Starts a node, unless it is running. A node that is in no group waits for a few minutes to join, create or
   * restore one.
   *
   * @throws NodeError
   */
  add(name: string): Promise<GroupNode>
  /** Stops a node that is in no group. Does nothing for any other node. */
  abandon(name: string): Promise<void>
}
