/**
 * Measures the trash of this node's inboxes, which only the user empties.
 */
import { join } from 'node:path'
import { formatBytes } from '../../../base/format-bytes.ts'
import type { Problem } from '../../../base/reasons.ts'
import type { InboxTrashUsage } from '../../api/group-folder-shapes.ts'
import { MAX_TRASH_BYTES, TRASH_FOLDER } from '../../files/saving/trash-rules.ts'
import type { GroupFolderPorts, SavedGroupFolder } from './folder-ports.ts'

type Ports = Pick<GroupFolderPorts, 'files' | 'clock' | 'onError'>

export class InboxTrash {
  readonly #ports: Ports
  /** The latest measurement of each trash that has files, by the member's subfolder. */
  readonly #measured = new Map<string, InboxTrashUsage>()

  constructor(ports: Ports) {
    this.#ports = ports
  }

  async measure(inbox: SavedGroupFolder): Promise<void> {
    const { files, clock, onError } = this.#ports

    for (const root of rootsOf(inbox)) {
      const usage = await files.trash.measure(root, clock.now()).catch(onError)
      if (usage?.files) this.#measured.set(root, { path: join(root, TRASH_FOLDER), ...usage })
      else this.#measured.delete(root)
    }
  }

  /** @param root - a member's subfolder */
  of(root: string): InboxTrashUsage | undefined {
    return this.#measured.get(root)
  }

  warningOf(inbox: SavedGroupFolder): Problem | undefined {
    const all = rootsOf(inbox).flatMap(root => this.of(root) ?? [])
    const total = all.reduce((sum, { bytes }) => sum + bytes, 0)
    const [largest] = all.sort((a, b) => b.bytes - a.bytes)
    if (largest === undefined || total <= MAX_TRASH_BYTES) return undefined

    return {
      reason: 'inbox-trash-large',
      message: `earlier versions of the files in ${inbox.name} take up ${formatBytes(total)} and are never deleted automatically; to free ${formatBytes(largest.bytes)}, empty ${largest.path}`
    }
  }
}

function rootsOf({ path, subfolders }: SavedGroupFolder): string[] {
  return subfolders.map(({ name }) => join(path, name))
}
