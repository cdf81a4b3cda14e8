/**
 * Ana's inbox, which Ben has joined.
 */
import assert from 'node:assert/strict'
import { mkdir, rename, rm } from 'node:fs/promises'
import { dirname } from 'node:path'
import type { RunningNode } from '../../src/daemon.ts'
import { eventually } from '../../src/testnet/index.ts'
import { LocalNodes, WITHIN } from './local-nodes.ts'

export const HERS = 'ana/downloads/Homework/ben'
export const HIS = 'ben/downloads/Homework/ben'

/**
 * Files by path. Each value is the state in Ana's list, or `own` if the file is not listed, and then the
 * text.
 */
export type Inbox = Record<string, string>

export class Classroom implements AsyncDisposable {
  readonly net: LocalNodes
  ana: RunningNode
  ben: RunningNode

  private constructor(net: LocalNodes, ana: RunningNode, ben: RunningNode) {
    this.net = net
    this.ana = ana
    this.ben = ben
  }

  static async start(): Promise<Classroom> {
    const net = await LocalNodes.inVirtualTime()
    const ana = await net.start('ana', [], { dial: true })
    await ana.node.group.create('class')
    const ben = await net.start('ben', [], { dial: true, join: (await ana.node.group.invite('ben')).link })

    await ana.node.groupFolders.create('Homework', { inbox: true })
    await eventually(() => ben.node.groupFolders.join('Homework'), WITHIN)
    return new Classroom(net, ana, ben)
  }

  async handIn(files: Record<string, string>): Promise<void> {
    for (const [path, text] of Object.entries(files)) await this.net.write(`${HIS}/${path}`, text)
  }

  remove(path: string): Promise<void> {
    return rm(this.net.path(`${HIS}/${path}`), { recursive: true })
  }

  async move(from: string, to: string): Promise<void> {
    await mkdir(dirname(this.net.path(to)), { recursive: true })
    await rename(this.net.path(from), this.net.path(to))
  }

  async whileAnaIsOffline(work: () => Promise<unknown>): Promise<void> {
    await this.ana.stop()
    await work()
    this.ana = await this.net.start('ana', [this.ben], { dial: true })
  }

  async restartBen(): Promise<void> {
    await this.ben.stop()
    this.ben = await this.net.start('ben', [this.ana], { dial: true })
  }

  async member() {
    return (await this.ana.node.groupFolders.list())[0]?.members[0] ?? assert.fail('no member')
  }

  /** Waits until Ana's disk and list both match, and no update is running. */
  expect(expected: Inbox, folder: string = HERS): Promise<void> {
    return eventually(async () => {
      const { received, follow } = await this.member()
      const states = new Map(received?.files.map(({ path, state }) => [path, state]))
      const found = Object.entries(await this.net.read(folder))
        .filter(([path]) => !path.includes('.p2pnode-trash'))
        .map(([path, text]) => [path, `${states.get(path) ?? 'own'} ${text}`])

      assert.deepEqual(Object.fromEntries(found), expected)
      assert.equal(received?.total, found.filter(([, file]) => !file?.startsWith('own')).length)
      assert.equal(follow?.pending ?? null, null)
    }, WITHIN)
  }

  async [Symbol.asyncDispose](): Promise<void> {
    await this.net[Symbol.asyncDispose]()
  }
}
