/**
 * The law of an inbox: every content that was received stays in the inbox or its trash, and a file that was seen
 * as withdrawn stays in its folder.
 */
import assert from 'node:assert/strict'
import { mkdir, readdir, readFile, rename, rm, writeFile } from 'node:fs/promises'
import { dirname, join, posix, relative } from 'node:path'
import * as fc from 'fast-check'
import type { GroupFolder } from '../../../src/node/api/group-folder-shapes.ts'
import { eventually } from '../../../src/testnet/index.ts'

/** Names repeat, differ only in case, look numbered, and are both files and folders. */
const NAMES = ['essay.txt', 'Essay.txt', 'essay (2).txt', 'lab', 'lab/essay.txt', 'lab/lib.py', 'old/lib.py']
const TEXTS = ['one', 'two', 'six', 'three', 'four', 'eleven', 'thirteen', 'seventeen']
const KINDS = ['write', 'write', 'write', 'delete', 'delete', 'rename', 'delete folder'] as const

const change = fc.record({
  kind: fc.constantFrom(...KINDS),
  path: fc.constantFrom(...NAMES),
  to: fc.constantFrom(...NAMES),
  text: fc.constantFrom(...TEXTS)
})
const step = fc.record({
  changes: fc.array(change, { minLength: 1, maxLength: 3 }),
  fault: fc.option(
    fc.constantFrom('creator is offline', 'creator stops meanwhile', 'member restarts', 'member rejoins'),
    { freq: 2, nil: undefined }
  )
})
export const inboxHistory = (steps: number) => fc.array(step, { minLength: steps, maxLength: steps })
export type InboxStep = typeof step extends fc.Arbitrary<infer Step> ? Step : never

export interface InboxWorld {
  /** The member's subfolder on the member's disk, and on the creator's. */
  own: string
  received: string
  /** The member, as the creator lists it. */
  member(): Promise<GroupFolder['members'][number]>
  /** Makes the changes during a fault, and ends the fault. */
  during(fault: InboxStep['fault'], changes: () => Promise<void>): Promise<void>
}

export class InboxLaw {
  readonly #world: InboxWorld
  readonly #received = new Set<string>()
  /** The number of files that were seen as withdrawn, by folder and content, unless the member has restored them. */
  #withdrawn = new Map<string, number>()

  constructor(world: InboxWorld) {
    this.#world = world
  }

  /** @param isChecked - false for a creator that does not keep the law, whose files are only noted */
  async run(steps: readonly InboxStep[], isChecked = true): Promise<void> {
    for (const { changes, fault } of steps) {
      await this.#world.during(fault, async () => {
        for (const each of changes) await this.#apply(each)
      })
      await this.#settle()
      if (!isChecked) for (const seen of [this.#received, this.#withdrawn]) seen.clear()
      await this.#check()
    }
  }

  /** A change that the disk refuses does nothing. The member's subfolder is never emptied. */
  async #apply({ kind, path, to, text }: InboxStep['changes'][number]): Promise<void> {
    const at = (inside: string): string => join(this.#world.own, inside)
    await writeFile(at('name.txt'), 'ben', { flag: 'wx' }).catch(ignoreRefusal)

    const work = async (): Promise<void> => {
      if (kind === 'delete') return await rm(at(path))
      if (kind === 'delete folder') return await rm(at(path.split('/')[0] as string), { recursive: true })

      await mkdir(dirname(at(kind === 'write' ? path : to)), { recursive: true })
      await (kind === 'write' ? writeFile(at(path), text) : rename(at(path), at(to)))
    }
    await work().catch(ignoreRefusal)
  }

  /** Waits until the creator lists exactly the member's contents as received. */
  async #settle(): Promise<void> {
    const expected = Object.values(await filesIn(this.#world.own)).sort()

    await eventually(
      async () => {
        const { received, follow } = await this.#world.member()
        const onDisk = await filesIn(this.#world.received)
        const listed = received?.files.flatMap(({ path, state }) =>
          state === 'received' ? [onDisk[path]] : []
        )
        assert.deepEqual([listed?.sort(), follow?.pending], [expected, null])
      },
      { within: 120_000 }
    )
  }

  async #check(): Promise<void> {
    const files = (await this.#world.member()).received?.files ?? []
    const onDisk = await filesIn(this.#world.received)
    const keyOf = (path: string): string => `${posix.dirname(path)}: ${onDisk[path]}`

    assert.deepEqual([...this.#received.difference(new Set(Object.values(onDisk)))], [], 'contents were lost')
    const present = Map.groupBy(Object.keys(onDisk), keyOf)
    for (const [key, count] of this.#withdrawn)
      assert.ok((present.get(key)?.length ?? 0) >= count, `a withdrawn file has gone (${key})`)

    for (const text of Object.values(onDisk)) this.#received.add(text)
    const withdrawn = Map.groupBy(
      files.filter(({ state }) => state === 'withdrawn'),
      ({ path }) => keyOf(path)
    )
    this.#withdrawn = new Map(Array.from(withdrawn, ([key, { length }]) => [key, length]))
  }
}

async function filesIn(root: string): Promise<Record<string, string>> {
  const entries = await readdir(root, { recursive: true, withFileTypes: true })
  const paths = entries.flatMap(entry =>
    entry.isFile() && !entry.name.startsWith('.') ? join(entry.parentPath, entry.name) : []
  )
  return Object.fromEntries(
    await Array.fromAsync(paths, async path => [relative(root, path), await readFile(path, 'utf8')])
  )
}

function ignoreRefusal(error: NodeJS.ErrnoException): void {
  if (!/^(?:ERR_FS_)?(?:EEXIST|ENOENT|EISDIR|ENOTDIR|EINVAL|ENOTEMPTY)$/.test(error.code ?? '')) throw error
}
