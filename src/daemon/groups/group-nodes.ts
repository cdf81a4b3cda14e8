/**
 * Runs one more node for each group, in the main node's process. Each has its own identity, data folder and
 * network, and is served below `/groups/NAME/` by the main node's server.
 */

import { readBackup } from '../../adapters/files/common/backup-file.ts'
import {
  type ApiAccess,
  type ApiOptions,
  type MountedApis,
  removeApiFile,
  writeApiFile
} from '../../adapters/http/index.ts'
import { createGroupNodeFolder } from '../../adapters/system/data-format.ts'
import { folderOfNode, groupNodeNames } from '../../adapters/system/group-node-folders.ts'
import { MAIN_NODE, MAX_GROUP_NODES } from '../../base/node-names.ts'
import { type Problem, problemOf, unwrapSuppressedError } from '../../base/reasons.ts'
import type { NodeApi } from '../../node/api/api.ts'
import { badInputError, conflictError, stoppingError } from '../../node/api/errors.ts'
import type { GroupNode, GroupNodesApi } from '../../node/api/group-node-shapes.ts'
import { KeyedTaskQueue } from '../../node/timing/keyed-task-queue.ts'
import { GroupStorage } from '../core/group-storage.ts'
import { groupStatements } from '../core/identity.ts'
import type { Log, ParsedOptions } from '../core/options.ts'
import { saveDownloadsFolder } from '../core/saved-settings.ts'
import { refuseNewIdentity, refuseSecondNode } from '../core/second-node.ts'
import type { StartedNode } from '../core/started-node.ts'
import { inheritedOptions } from './inherited-options.ts'

/** How long the main node's start waits for the group nodes. */
const START_WAIT_MS = 10_000
/** How long a new node waits in the open network for its group. */
const JOIN_WAIT_MS = 10 * 60_000

export interface GroupNodesPorts {
  main: StartedNode
  startNode(options: ParsedOptions): Promise<StartedNode>
  logOf(name: string): Log
}

/** The main node's server. */
interface Server {
  mounted: MountedApis
  options: Omit<ApiOptions, 'node'>
  access: ApiAccess
}

interface Hosted {
  started: StartedNode
  stop(): Promise<void>
  /** Stops the node if it is still in no group by then. */
  joinTimer: NodeJS.Timeout
}

export class GroupNodes implements GroupNodesApi {
  readonly #ports: GroupNodesPorts
  readonly #running = new Map<string, Hosted>()
  /** Why each node that should be running is not. */
  readonly #problems = new Map<string, Problem>()
  /** A node is started or stopped by one task at a time. */
  readonly #queue = new KeyedTaskQueue<string>(1)
  /** The last view of each running node, which is listed while it restarts. */
  readonly #views = new Map<string, GroupNode>()
  #server: Server | undefined

  constructor(ports: GroupNodesPorts) {
    this.#ports = ports
  }

  /** Starts the nodes that are in a group. Never rejects: `list` reports failures. */
  async start(server: Server): Promise<void> {
    this.#server = server

    const startIfInGroup = async (name: string): Promise<void> => {
      const storage = new GroupStorage(folderOfNode(this.#mainFolder, name))
      if (await storage.isInGroup().catch(() => true)) await this.#start(name)
    }
    const onError = (err: unknown): void =>
      this.#ports.logOf(MAIN_NODE).error({ err }, 'a group node could not start')
    const startAll = async (): Promise<unknown> =>
      await Promise.all(groupNodeNames(this.#mainFolder).map(name => startIfInGroup(name).catch(onError)))

    const { promise: isLate, resolve } = Promise.withResolvers<void>()
    using _timer = setTimeout(resolve, START_WAIT_MS)
    await Promise.race([startAll().catch(onError), isLate])
  }

  /** Safe to call twice. */
  async stop(): Promise<void> {
    this.#server?.mounted.close()
    this.#server = undefined
    await this.#queue.whenIdle()
    await Promise.all([...this.#running.keys()].map(name => this.#stop(name)))
  }

  list(): GroupNode[] {
    const names = [...new Set([...this.#running.keys(), ...this.#problems.keys()])].sort()
    return [MAIN_NODE, ...names].map(name => this.#viewOf(name))
  }

  async add(name: string): Promise<GroupNode> {
    if (name === MAIN_NODE)
      throw badInputError('name', `${MAIN_NODE} is the name of the main node; choose another`)

    const others = this.list().filter(each => each.name !== MAIN_NODE && each.name !== name)
    if (others.length >= MAX_GROUP_NODES)
      throw conflictError(
        `this computer already runs ${MAX_GROUP_NODES} group nodes, which is the limit; leave one of their groups first`
      )

    await this.#start(name)
    this.#running.get(name)?.joinTimer.refresh()
    return this.#viewOf(name)
  }

  async abandon(name: string): Promise<void> {
    await this.#queue.run(name, async () => {
      const isInGroup = await new GroupStorage(folderOfNode(this.#mainFolder, name)).isInGroup()
      const runs = this.#running.get(name)?.started.runs
      const isSwitching = runs?.pendingRestart() !== undefined || runs?.components.isChangingNetwork?.()
      if (isInGroup || isSwitching) return

      this.#problems.delete(name)
      await this.#dispose(name)
    })
  }

  /** Returns the API that the server offers for a node, which applies the rules that involve the other nodes. */
  apiOf(name: string, node: NodeApi): NodeApi {
    const { main, logOf } = this.#ports
    const { group } = node
    const abandonAfter = <Result>(change: Promise<Result>): Promise<Result> =>
      change.finally(() => {
        // The node stops in the background, so that it still sends this response.
        if (name !== MAIN_NODE) this.abandon(name).catch(err => logOf(name).warn({ err }, 'stopping'))
      })
    const checkLink = async (link: string): Promise<void> => {
      const readGroupId = async (): Promise<string> => (await groupStatements.readLink(link)).group
      await this.#checkEntry(name, readGroupId)
      if (name !== MAIN_NODE && group.current() === null)
        await refuseNewIdentity(folderOfNode(this.#mainFolder, name), await readGroupId(), logOf(name))
    }
    const checkBackup = (path: string): Promise<void> =>
      this.#checkEntry(name, async () => (await readBackup(path)).group.id)

    return {
      ...node,
      status: () => this.#withProblems(node.status()),
      leave: options => main.running.node.leave(options),
      restart: async () => {
        const hosted = this.#running.get(name)
        if (hosted !== undefined) hosted.started.settings.given = this.#optionsOf(name)
        await node.restart()
      },
      group: {
        ...group,
        preview: link => checkLink(link).then(() => group.preview(link)),
        join: (link, options) => abandonAfter(checkLink(link).then(() => group.join(link, options))),
        create: (...request) =>
          abandonAfter(this.#checkEntry(name, async () => undefined).then(() => group.create(...request))),
        restore: (path, options) => abandonAfter(checkBackup(path).then(() => group.restore(path, options))),
        leave: (...request) => abandonAfter(group.leave(...request))
      }
    }
  }

  get #mainFolder(): string {
    return this.#ports.main.settings.given.data
  }

  #optionsOf(name: string): ParsedOptions {
    const { main, logOf } = this.#ports
    return {
      ...inheritedOptions(main.settings.options(), name),
      log: logOf(name),
      groupNode: { name, privacy: main.privacy }
    }
  }

  /** @throws NodeError, which `list` then reports */
  #start(name: string): Promise<void> {
    if (!this.#running.has(name)) this.#problems.set(name, { message: 'it is starting' })

    return this.#queue.run(name, async () => {
      try {
        if (!this.#running.has(name)) this.#running.set(name, await this.#host(name))
        this.#problems.delete(name)
      } catch (thrown) {
        const error = unwrapSuppressedError(thrown)
        this.#problems.set(name, problemOf(error))
        throw error
      }
    })
  }

  async #host(name: string): Promise<Hosted> {
    const server = this.#server
    if (server === undefined) throw stoppingError()

    const options = this.#optionsOf(name)
    const log = this.#ports.logOf(name)
    const onError = (err: unknown): void => log.warn({ err }, 'stopping')
    if (await createGroupNodeFolder(options.data)) await saveDownloadsFolder(options.data, options.downloads)

    await using starting = new AsyncDisposableStack()
    const started = await this.#ports.startNode(options)
    const { running, gate } = started
    starting.use(running)

    const api = {
      ...server.options,
      node: this.apiOf(name, running.node),
      onUse: started.use,
      pendingRestart: () => gate.pendingRestart()
    }
    starting.use(await server.mounted.add(name, api))
    await writeApiFile(options.data, {
      ...server.access,
      url: server.access.url + server.mounted.pathOf(name)
    })
    starting.defer(() => removeApiFile(options.data))

    const joinTimer = starting.use(setTimeout(() => this.abandon(name).catch(onError), JOIN_WAIT_MS).unref())
    void running.closed.then(() => {
      const failure = running.failure()
      if (failure !== undefined) this.#stop(name, problemOf(failure)).catch(onError)
    })

    const resources = starting.move()
    return { started, joinTimer, stop: () => resources.disposeAsync() }
  }

  /** Never rejects, so that one node cannot keep the others from stopping. */
  #stop(name: string, problem?: Problem): Promise<void> {
    return this.#queue.run(name, async () => {
      if (problem !== undefined) this.#problems.set(name, problem)
      await this.#dispose(name)
    })
  }

  async #dispose(name: string): Promise<void> {
    const hosted = this.#running.get(name)
    if (hosted === undefined) return

    const onError = (err: unknown): void => this.#ports.logOf(name).warn({ err }, 'stopping')
    this.#running.delete(name)
    this.#views.delete(name)
    if (hosted.started.running.failure() === undefined)
      await hosted.started.running.node.leave({ keep: true }).catch(onError)
    await hosted.stop().catch(onError)
  }

  #viewOf(name: string): GroupNode {
    const started = name === MAIN_NODE ? this.#ports.main : this.#running.get(name)?.started
    const problem = this.#problems.get(name)
    if (
      started !== undefined &&
      started.gate.pendingRestart() === undefined &&
      started.running.failure() === undefined
    ) {
      const { group, peers } = started.runs.components.node.status()
      const removal = group?.isRemoved && ({ isRemoved: true } as const)
      this.#views.set(name, {
        name,
        group: group ? { id: group.id, name: group.name, ...removal } : null,
        peers
      })
    }

    return { name, group: null, peers: 0, ...this.#views.get(name), ...(problem && { problem }) }
  }

  #withProblems(status: ReturnType<NodeApi['status']>): ReturnType<NodeApi['status']> {
    const details = Array.from(this.#problems, ([name, { message }]) => ({
      reason: 'group-node-stopped' as const,
      message: `the group node ${name} is not running: ${message}`
    }))
    if (details.length === 0) return status

    const warnings = [...status.warnings, ...details.map(({ message }) => message)]
    return { ...status, warnings, warningDetails: [...status.warningDetails, ...details] }
  }

  /**
   * Keeps one node for one group.
   *
   * @param readGroupId - returns undefined for a new group
   */
  async #checkEntry(name: string, readGroupId: () => Promise<string | undefined>): Promise<void> {
    if (this.list().length === 1) return
    const [folder, log] = [folderOfNode(this.#mainFolder, name), this.#ports.logOf(name)]
    const id = await readGroupId()
    if (id !== undefined) await refuseSecondNode(folder, id, log)

    // A node keeps its identity and downloads after it leaves, and another group must get neither.
    if (name === MAIN_NODE || this.#viewOf(name).group !== null) return
    const left = await new GroupStorage(folder).archivedStates(log)
    if (left.some(state => state === undefined || state.id !== id))
      throw conflictError(
        `the node ${name} keeps the identity and downloads of a group that you have left; choose another name for --group`,
        'group-node-used'
      )
  }
}
