/**
 * Requests and responses of groups.
 */

import { isAbsolute } from 'node:path'
import * as z from 'zod'
import { isRendezvousNode, MAX_RENDEZVOUS_NODES } from '../../base/rendezvous-nodes.ts'
import { MAX_PARAM_LENGTH } from './limits.ts'

export const MAX_NAME_LENGTH = 64
const MAX_LINK_LENGTH = 8192

const name = z
  .string()
  .trim()
  .min(1, 'must not be empty')
  .max(MAX_NAME_LENGTH)
  .refine(text => text.isWellFormed() && !/\p{Cc}/u.test(text), 'must be one line of text')
  .refine(text => !/^\.\.?$/.test(text), 'must not be . or ..')
const link = z.string().max(MAX_LINK_LENGTH)
const force = z
  .boolean()
  .optional()
  .meta({ description: 'proceed even if the last copy of a file would become unreachable' })

export const rendezvousNodesField = z
  .array(z.string().refine(isRendezvousNode, 'must be HOST:PORT, with a host name or an IPv4 address'))
  .min(1)
  .max(MAX_RENDEZVOUS_NODES)
  .optional()
  .meta({
    description: 'bootstrap nodes of a private DHT; overrides the `rendezvous` setting',
    examples: [['dht.example.org:49737']]
  })
export interface PrivateDhtOptions {
  /** The bootstrap nodes of a private DHT, overriding the `rendezvous` setting. Founder only. */
  rendezvous?: string[] | undefined
}

export const groupCreateSchema = z.strictObject({
  name,
  force,
  rendezvous: rendezvousNodesField,
  internet: z.boolean().optional().meta({ description: 'let members find each other through a DHT' })
})
export const groupInternetBodySchema = z.strictObject({
  rendezvous: rendezvousNodesField,
  on: z.boolean().meta({
    description:
      'whether the Internet option is on; applies to the whole group if set by the founder, otherwise only to this node'
  })
})
export const groupLabelSchema = z.strictObject({ label: name })
export const groupMemberParamsSchema = z.strictObject({
  label: z
    .string()
    .trim()
    .min(1, 'must not be empty')
    .max(MAX_PARAM_LENGTH)
    .meta({ description: "an invitation's label or id, or the name of a device that uses the invitation" })
})
export const groupRemoveQuerySchema = z.object({
  force: z
    .stringbool()
    .optional()
    .meta({ description: 'proceed even if the last copy of a file would become unreachable' })
})
export const groupHideSchema = z.strictObject({
  device: groupMemberParamsSchema.shape.label.meta({
    description: 'the name or PeerId of the device',
    examples: ['ana~7f3k']
  })
})
export const groupPreviewBodySchema = z.strictObject({ link })
export const groupJoinSchema = z.strictObject({ link, force })
export const groupLeaveSchema = z.strictObject({ force }).nullish()

const file = z
  .string()
  .min(1, 'must not be empty')
  .max(MAX_PARAM_LENGTH)
  .refine(isAbsolute, 'must be an absolute path')
  .meta({ examples: ['/media/stick/family.key'] })
export const groupBackupBodySchema = z.strictObject({
  path: file,
  force: z.boolean().optional().meta({ description: 'replace the file if it exists' })
})
export const groupRestoreBodySchema = z.strictObject({
  path: file,
  force,
  shares: z.boolean().optional().meta({ description: 'set to false to skip restoring the shares' }),
  moved: z
    .array(z.strictObject({ from: z.string().min(1).max(MAX_PARAM_LENGTH), to: file }))
    .optional()
    .meta({ description: 'new paths for shares or their parent folders' })
})
export type RestoreOptions = Omit<z.infer<typeof groupRestoreBodySchema>, 'path'>

/** Bootstrap nodes of a DHT, as HOST:PORT; empty for the public DHT. */
const rendezvous = z.array(z.string())

export const groupSchema = z
  .object({
    id: z.string(),
    name: z.string(),
    isFounder: z.boolean(),
    isRemoved: z.boolean(),
    /**
     * Set only after leaving the group, if no member has received the withdrawal of this node's file list.
     */
    isStillListed: z.literal(true).optional(),
    /** Present while the group's Internet option is on. This node uses the DHT only in the state `on`. */
    internet: z.object({ state: z.enum(['on', 'asking', 'declined']), rendezvous }).optional()
  })
  .meta({ id: 'Group' })
export type Group = z.infer<typeof groupSchema>

/** `isReached`: whether a member has admitted this node. If not, the node keeps trying. */
export const joinedGroupSchema = groupSchema.extend({
  isReached: z.boolean(),
  /** Present if the node was already in the group, with another invitation. */
  replacedInvitation: z.boolean().optional()
})
export type JoinedGroup = z.infer<typeof joinedGroupSchema>

export const invitationSchema = z.object({
  label: z.string(),
  link: z.string(),
  /** Present if the invitation link works only on this node's network. */
  isLocalOnly: z.literal(true).optional(),
  /** Present if joining with this invitation uses a DHT. */
  rendezvous: rendezvous.optional()
})
export type Invitation = z.infer<typeof invitationSchema>

const roomProgressSchema = z.object({
  /** The devices that have proved the code. `hasJoined`: the device has connected as a member. */
  devices: z.array(z.object({ peerId: z.string(), label: z.string(), hasJoined: z.boolean() })),
  wrongCodes: z.number()
})
export type RoomProgress = z.infer<typeof roomProgressSchema>

const roomEndingSchema = z.enum(['expired', 'full', 'removal'])
export type RoomEnding = z.infer<typeof roomEndingSchema>

export const roomEventSchema = z.discriminatedUnion('type', [
  /** `endsAt`: when the code expires, in ms since the epoch. */
  z.object({ type: z.literal('code'), code: z.string(), endsAt: z.number() }),
  roomProgressSchema.extend({ type: z.literal('progress') }),
  roomProgressSchema.extend({ type: z.literal('done'), reason: roomEndingSchema })
])
export type RoomEvent = z.infer<typeof roomEventSchema>

const strandedSchema = z.object({
  cid: z.string(),
  name: z.string(),
  /**
   * True for this node's own content that now exists only as replicas on other nodes; false if this node may
   * store the last replica of a peer's content.
   */
  isOwn: z.boolean()
})
export type Stranded = z.infer<typeof strandedSchema>

const exposedShareSchema = z.object({
  name: z.string(),
  path: z.string(),
  to: z.union([z.enum(['all', 'lan']), z.array(z.string())])
})

export const groupBackupSchema = groupSchema.extend({ path: z.string(), peerId: z.string() })
export type GroupBackup = z.infer<typeof groupBackupSchema>

export const restoredGroupSchema = groupSchema.extend({
  /** The node's identity after the restore. */
  peerId: z.string(),
  /** The creation time of the backup, in ms since the epoch. */
  createdAt: z.number(),
  /** The shares that members will see. */
  shares: z.array(exposedShareSchema.extend({ isMissing: z.boolean() })),
  /** Paths in the backup that overlap another share or the data folder. */
  skippedShares: z.array(z.string()),
  /** The folder in which the replaced key and group file are archived. */
  replaced: z.string().optional()
})
export type RestoredGroup = z.infer<typeof restoredGroupSchema>

export const groupPreviewSchema = z.object({
  id: z.string(),
  name: z.string(),
  /** Present if this node is already a member. Joining would restart it, and replace its invitation. */
  isMember: z.literal(true).optional(),
  /** The shares that members will see, including reshared downloads. */
  shares: z.array(exposedShareSchema),
  /** Names of the values that members can aggregate. */
  values: z.array(z.string()),
  stranded: z.array(strandedSchema),
  /** Present if joining makes this node use a DHT. */
  rendezvous: rendezvous.optional()
})
export type GroupPreview = z.infer<typeof groupPreviewSchema>

export const groupDeviceSchema = z.object({
  peerId: z.string(),
  nickname: z.string().nullable(),
  isConnected: z.boolean(),
  /** Whether the device is connected to this node, or to a member that this node can reach. */
  isOnline: z.boolean(),
  /** When an offline device was last seen, in ms since the epoch. Absent if unknown. */
  lastSeenAt: z.number().optional(),
  /**
   * The number of files that the device shares with all members, once the device has reported that number.
   */
  files: z.number().optional(),
  /** Set if the device has announced that it left the group. Its invitation stays valid. */
  hasLeft: z.literal(true).optional(),
  /** Set if the CLI and the web UI do not list the device. */
  isHidden: z.literal(true).optional()
})
export type GroupDevice = z.infer<typeof groupDeviceSchema>

export const groupMemberSchema = z
  .object({
    /** The id of the invitation. */
    id: z.string(),
    /** The invitation's label, which only the founder knows. */
    label: z.string().nullable(),
    isRemoved: z.boolean(),
    /** Whether the invitation was already revoked. Present only in the response to a removal. */
    wasRemoved: z.boolean().optional(),
    /**
     * For a revoked invitation, how many of the remaining `members` have confirmed the removal since this
     * node started.
     */
    confirmations: z.object({ confirmed: z.number(), members: z.number() }).optional(),
    /**
     * Content that this node replicated with `put`, and of which no remaining member has a replica. It is
     * inaccessible unless `hasOriginal` is true. Present only in the response to a member's removal.
     */
    lastCopies: z.array(z.object({ cid: z.string(), name: z.string(), hasOriginal: z.boolean() })).optional(),
    /**
     * The devices that use the invitation, including this node and devices that have connected only to other
     * members.
     */
    devices: z.array(groupDeviceSchema)
  })
  .meta({ id: 'GroupMember' })
export type GroupMember = z.infer<typeof groupMemberSchema>

export interface SwitchOptions {
  /** Proceed even if the last copy of a file would become unreachable in the old network. */
  force?: boolean | undefined
}

/**
 * `create`, `join`, `restore` and `leave` restart the node inside its process, and pause unfinished
 * downloads.
 */
export interface GroupApi {
  /** Returns the node's group, or null in the open network. */
  current(): Group | null
  create(
    name: string,
    options?: SwitchOptions & PrivateDhtOptions & { internet?: boolean | undefined }
  ): Promise<Group>
  /**
   * On the founder, switches the Internet option for the group. On any other member, sets whether this node
   * takes part.
   */
  setInternet(isOn: boolean, options?: PrivateDhtOptions): Promise<Group>
  /** Founder only. Creates an invitation. Its link is a secret, and works for any number of devices. */
  invite(label: string): Promise<Invitation>
  /** Reports what joining would expose or make unreachable. Changes nothing and dials no peer. */
  preview(link: string): Promise<GroupPreview>
  join(link: string, options?: SwitchOptions): Promise<JoinedGroup>
  members(): Promise<GroupMember[]>
  /**
   * Founder only. Revokes an invitation, given by its label, its id or one of its devices, and waits briefly
   * for members to confirm.
   */
  remove(label: string, options?: SwitchOptions): Promise<GroupMember>
  /** Marks an offline device as hidden on this node, until it is online again. It stays a member. */
  hide(device: string): Promise<GroupDevice>
  /**
   * Writes the identity, the group and the list of shares to a private file. `force` replaces an existing
   * file.
   */
  backup(path: string, options?: { force?: boolean | undefined }): Promise<GroupBackup>
  /** Restores the identity and the group from a backup file. The node's PeerId changes. */
  restore(path: string, options?: RestoreOptions): Promise<RestoredGroup>
  /** Returns to the open network with nothing shared. Resolves with the group that was left. */
  leave(options?: SwitchOptions): Promise<Group>
}

export const trashPathsSchema = z.strictObject({
  paths: z
    .array(z.string().min(1).max(MAX_PARAM_LENGTH))
    .meta({ description: 'file paths, relative to the group folder', examples: [['ana/lake.jpg']] })
})
export type TrashPaths = z.infer<typeof trashPathsSchema>

/** Paths are relative to a group folder, as in its listing. Both methods resolve with the new paths. */
export interface GroupTrashApi {
  /** Moves files from this device's subfolder to its trash, either all or none. */
  add(folder: string, paths: readonly string[]): Promise<TrashPaths>
  /**
   * Restores files, given the paths that `add` returned. If a file's name is now taken, it gets a numbered
   * name.
   */
  restore(folder: string, paths: readonly string[]): Promise<TrashPaths>
}
