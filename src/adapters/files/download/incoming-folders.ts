/**
 * The folders that hold uploaded files.
 */

import { basename, dirname, join } from 'node:path'
import { numberedName } from '../../../content/safe-name.ts'
import type { IncomingFolders } from '../../../node/features/receive/incoming-files.ts'
import { KeyedTaskQueue } from '../../../node/timing/keyed-task-queue.ts'
import { retryWhileFileInUse } from '../../os/rename.ts'
import {
  exists,
  lstat,
  mkdir,
  open,
  readdir,
  realpath,
  removeTree,
  rename,
  writeFile
} from '../../os/user-fs.ts'
import { diskError } from '../common/disk-error.ts'
import { createNewFolder, ensureFolder } from '../common/sync-folder.ts'
import type { MountedDisks } from './mounted-disks.ts'

const EXCLUDE_ALL =
  '# Added by p2pnode: these files are shared one by one, never with a folder above them.\n*\n'

export function diskIncomingFolders(disks: MountedDisks): IncomingFolders {
  // Moves into a folder are serialised, so that two uploads cannot take the same name.
  const moves = new KeyedTaskQueue(1)
  const writingIn = async <T>(folder: string, work: () => Promise<T>): Promise<T> => {
    try {
      await disks.checkMounted(folder)
      await ensureFolder(folder)
      return await work()
    } catch (error) {
      throw diskError(error, 'write', folder)
    }
  }
  return {
    createEmpty: path =>
      writingIn(dirname(path), async () => {
        if (await createNewFolder(path)) return true
        return (await lstat(path)).isDirectory() && (await readdir(path)).length === 0
      }),
    createPrivate: path =>
      writingIn(dirname(path), async () => {
        await mkdir(path, { recursive: true, mode: 0o700 })
        // The folder needs its own ignore file although it is hidden, because an enclosing share may include
        // hidden folders.
        await writeFile(join(path, '.p2pignore'), '*\n')
        return await realpath(path)
      }),
    excludeFromShares: path =>
      writingIn(path, async () => {
        // Appends, because the ignore file may already contain the owner's rules. The last rule wins.
        await using file = await open(join(path, '.p2pignore'), 'a+')
        const rules = await file.readFile('utf8')
        if (rules.endsWith(EXCLUDE_ALL)) return
        await file.appendFile(rules === '' ? EXCLUDE_ALL : `\n${EXCLUDE_ALL}`)
        await file.sync()
      }),
    move: (from, to, reserved) =>
      writingIn(dirname(to), async () => {
        const real = await realpath(dirname(to))
        return await moves.run(real, () =>
          retryWhileFileInUse(() => move(from, real, basename(to), reserved))
        )
      }),
    remove: removeTree
  }
}

async function move(
  from: string,
  folder: string,
  name: string,
  reserved: ReadonlySet<string>
): Promise<string> {
  for (let number = 1; ; number++) {
    const path = join(folder, number === 1 ? name : numberedName(name, number))
    if (reserved.has(path) || (await exists(path))) continue
    await rename(from, path)
    return path
  }
}
