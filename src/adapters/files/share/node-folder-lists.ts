/**
 * Reads which folders a node uses from its data folder, whether or not the node runs. Never writes there.
 */
import { existsSync, readdirSync, readFileSync, statSync } from 'node:fs'
import { basename, join } from 'node:path'
import * as z from 'zod'
import type { NodeFolder } from '../../../node/files/share/privacy/ports.ts'
import { rootOf } from '../../../node/files/share/privacy/restricted-roots.ts'
import { dataPath } from '../../../node/stored-state.ts'
import { isMissing } from '../common/disk-error.ts'

const TEXT = z.string().optional()
const PLACED = z.object({ path: z.string().min(1), network: TEXT })
const SHARE = PLACED.extend({
  id: z.string(),
  kind: z.enum(['share', 'download']),
  to: z.union([z.string(), z.array(z.string())]),
  inode: TEXT,
  born: TEXT
})
const JOURNAL_LINE = z.array(z.tuple([z.string(), SHARE.nullable()]))
const FOLLOWS = z.array(PLACED.extend({ groupFolder: TEXT }))
const GROUP_FOLDERS = z.array(PLACED.extend({ group: z.string(), isJoined: z.boolean() }))

/** The lists, and the names under which a node sets them aside when they are damaged. */
const LIST = /^(shares|follows|group-folders|settings)\.json(\.journal)?(\.corrupt-.*)?$/

type Listed = Omit<NodeFolder, 'node' | 'group'>

export interface NodeFolderList {
  groupName?: string | undefined
  /** The saved downloads folder. */
  downloads?: string | undefined
  /** The paths are as saved, and may contain symlinks. */
  folders: Listed[]
  /** One value for each damaged or unreadable file. */
  damage: string[]
}

export class NodeFolderLists {
  readonly #onError: (error: unknown) => void
  readonly #cache = new Map<string, { stamp: string; list: NodeFolderList }>()

  constructor(onError: (error: unknown) => void) {
    this.#onError = onError
  }

  /** Never throws. */
  read(data: string): NodeFolderList {
    try {
      const names = readdirSync(data)
      const files = names.filter(name => LIST.test(name) || name === 'group.json' || name === 'left-groups')
      const stamp = files.map(name => stampOf(join(data, name))).join()
      const cached = this.#cache.get(data)
      const list = cached?.stamp === stamp ? cached.list : this.#parse(data)
      if (list.damage.length === 0) this.#cache.set(data, { stamp, list })

      const setAside = names.filter(name => LIST.exec(name)?.[3] || name.startsWith('private.db.corrupt-'))
      return { ...list, damage: [...list.damage, ...setAside] }
    } catch (error) {
      this.#onError(error)
      return { folders: [], damage: isMissing(error) ? [] : [basename(data)] }
    }
  }

  #parse(data: string): NodeFolderList {
    const damage: string[] = []
    const read = <Value>(path: string, parse: (text: string) => Value, isList = true): Value | undefined => {
      try {
        return parse(readFileSync(path, 'utf8'))
      } catch (error) {
        if (isMissing(error)) return undefined
        this.#onError(error)
        if (isList) damage.push(stampOf(path))
        return undefined
      }
    }
    const json = <Value>(path: string, schema: z.ZodType<Value>, isList?: boolean): Value | undefined =>
      read(path, text => schema.parse(JSON.parse(text)), isList)

    const sharesIn = (folder: string): Listed[] => {
      const path = dataPath(folder, 'shares.json')
      // The journal is read first, because it is deleted after it is merged into the list.
      const changes = read(`${path}.journal`, parseJournal) ?? []
      const saved = (json(path, z.array(SHARE)) ?? []).map(share => [share.id, share] as const)

      return [...new Map([...saved, ...changes]).values()].flatMap(share => {
        if (share?.kind !== 'share') return []
        const use = share.to === 'all' ? 'public' : 'restricted'
        return { path: share.path, network: share.network, use, identity: rootOf(share) }
      })
    }

    const archive = dataPath(data, 'left-groups')
    const left = (existsSync(archive) ? readdirSync(archive) : [])
      .flatMap(name => sharesIn(join(archive, name)))
      .filter(({ use }) => use === 'restricted')
    const follows = (json(dataPath(data, 'follows.json'), FOLLOWS) ?? []).filter(each => !each.groupFolder)
    const groupFolders = json(dataPath(data, 'group-folders.json'), GROUP_FOLDERS) ?? []

    return {
      groupName: json(dataPath(data, 'group.json'), z.object({ name: TEXT }), false)?.name,
      downloads: json(dataPath(data, 'settings.json'), z.object({ downloads: TEXT }))?.downloads,
      folders: [
        ...sharesIn(data),
        ...left.map((share): Listed => ({ ...share, isFormer: true })),
        ...follows.map(({ path, network }): Listed => ({ path, network, use: 'received' })),
        ...groupFolders.map(
          ({ path, group, isJoined }): Listed => ({
            path,
            network: group,
            use: 'received',
            isFormer: !isJoined
          })
        )
      ],
      damage
    }
  }
}

/** The last line is an unfinished write, or empty. */
function parseJournal(text: string): z.infer<typeof JOURNAL_LINE> {
  const lines = text.split('\n').slice(0, -1)
  return lines.flatMap(line => JOURNAL_LINE.parse(JSON.parse(line)))
}

function stampOf(path: string): string {
  const stats = statSync(path, { bigint: true, throwIfNoEntry: false })
  return `${basename(path)} ${stats?.ino} ${stats?.size} ${stats?.ctimeNs}`
}
