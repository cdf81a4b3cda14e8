/**
 * How the gate treats each method of the node. A method without a row does not compile, and callers cannot reach it.
 */
import type { GuestApi, NodeApi } from '../node/api/api.ts'

/**
 * - `read`: reads only memory, so it also works while the node restarts and after it has stopped
 * - `now`: needs a running node, and cannot wait for one because it returns at once
 * - `wait`, `stream`: waits for a restart to end
 */
export type Kind = 'read' | 'now' | 'wait' | 'stream'

/**
 * `reveals`: the call tells peers a name, a cid or content, or adds to what they can see. It is refused during a change of
 * network, because timing alone would decide which network learns it.
 */
export type Rule<Of extends Kind = Kind> = Of | `${Exclude<Of, 'read'>}, reveals`

type Rules<Api> = {
  [Key in keyof Api]-?: Api[Key] extends (...args: never[]) => infer Result
    ? Result extends Promise<unknown>
      ? Rule<'wait'>
      : Result extends AsyncIterable<unknown>
        ? Rule<'stream' | 'read'>
        : Rule<'now' | 'read'>
    : Rules<Api[Key]>
}

/** The methods that accounts without administrator rights have too. */
export const GUEST_CALLS: Rules<GuestApi> = {
  status: 'read',
  doctor: 'wait',
  events: 'read',
  shares: 'read',
  link: 'wait',
  entriesOf: 'now',
  addFile: 'wait, reveals',
  search: 'stream, reveals',
  browse: 'stream, reveals',
  list: 'wait, reveals',
  selectFiles: 'wait, reveals',
  get: 'stream, reveals',
  openContent: 'wait, reveals',
  downloads: 'read',
  pause: 'wait',
  resume: 'wait, reveals',
  cancel: 'wait',
  uploads: 'read',
  wants: 'read',
  addWant: 'wait, reveals',
  removeWant: 'wait'
}

/** The gate implements `asGuest` and `leave` itself. */
export const CALLS: Rules<Omit<NodeApi, 'asGuest' | 'leave'>> = {
  ...GUEST_CALLS,
  restart: 'wait',
  stats: 'read',
  share: 'wait, reveals',
  unshare: 'wait',
  setAudience: 'wait, reveals',
  forgetDisk: 'wait',
  confirmShares: 'wait, reveals',
  served: 'wait',
  scan: 'wait, reveals',
  previewShare: 'stream',
  pauseHashing: 'now',
  resumeHashing: 'now, reveals',
  entries: 'now',
  send: 'stream, reveals',
  receive: 'stream',
  arrivals: 'read',
  values: 'read',
  addValues: 'wait, reveals',
  removeValues: 'wait',
  aggregate: 'wait, reveals',
  peers: 'read',
  connect: 'wait, reveals',
  disconnect: 'wait',
  access: {
    blocks: 'read',
    block: 'wait',
    unblock: 'wait, reveals',
    lan: 'wait',
    trustLan: 'wait, reveals',
    forgetLan: 'wait'
  },
  dht: { table: 'read', ring: 'read', closest: 'wait, reveals', providers: 'wait, reveals' },
  drops: { open: 'stream', add: 'wait', share: 'wait, reveals', sharedBy: 'wait' },
  follows: {
    add: 'wait, reveals',
    list: 'read',
    remove: 'wait',
    confirm: 'wait, reveals',
    resolve: 'wait, reveals'
  },
  group: {
    current: 'read',
    create: 'wait',
    setInternet: 'wait',
    invite: 'wait',
    preview: 'wait',
    join: 'wait',
    members: 'wait',
    remove: 'wait',
    backup: 'wait',
    restore: 'wait',
    leave: 'wait'
  },
  groupFolders: {
    list: 'wait',
    create: 'wait, reveals',
    join: 'wait, reveals',
    leave: 'wait',
    move: 'wait, reveals'
  },
  replicas: {
    put: 'stream, reveals',
    list: 'wait',
    drop: 'wait, reveals',
    handOver: 'stream, reveals',
    restore: 'stream, reveals'
  },
  settings: { list: 'read', set: 'wait' }
}
