/**
 * On Windows, renaming fails while a program has the source or the target open. libuv reports
 * ERROR_ACCESS_DENIED as EPERM and ERROR_SHARING_VIOLATION as EBUSY (src/win/error.c).
 */
import assert from 'node:assert/strict'
import fs from 'node:fs'
import { mock } from 'node:test'
import timers from 'node:timers/promises'
import { move } from '../../../src/adapters/files/download/change-file.ts'
import { finalizeFile } from '../../../src/adapters/files/download/finalize-file.ts'
import { diskIncomingFolders } from '../../../src/adapters/files/download/incoming-folders.ts'
import { diskPartFiles } from '../../../src/adapters/files/download/part-files.ts'
import { JsonShareStore, MountedDisks, SeqFile } from '../../../src/adapters/files/index.ts'
import { HandleCache } from '../../../src/adapters/files/share/handle-cache.ts'
import { writeApiFile } from '../../../src/adapters/http/api-file.ts'
import { SessionsFile } from '../../../src/adapters/http/page/sessions-file.ts'
import { loadIdentity } from '../../../src/adapters/libp2p/host/identity.ts'
import { SqliteFileIndex } from '../../../src/adapters/sqlite/index.ts'
import { openDataFolder } from '../../../src/adapters/system/data-folder.ts'
import { pretendSystem, replaceBuiltin, stopPretending } from '../../support/pretend.ts'
import { type TemporaryFolder, temporaryFolder } from '../files/temporary.ts'

/** Makes the next `times` renames fail, and skips the retry delays. */
function refuseRenames(
  times: number,
  code: string,
  onPause?: () => void
): { pausedMs: number; left: number } {
  const state = { pausedMs: 0, left: times }
  const { renameSync } = fs
  const rename = (from: string, to: string): void => {
    if (state.left-- > 0) throw Object.assign(new Error(code), { code })
    renameSync(from, to)
  }
  const pause = (ms: number): void => {
    state.pausedMs += ms
    onPause?.()
  }
  replaceBuiltin(fs, 'renameSync', rename)
  replaceBuiltin(fs.promises, 'rename', async (from: string, to: string) => rename(from, to))
  replaceBuiltin(timers, 'setTimeout', async (ms: number) => pause(ms))
  mock.method(Atomics, 'wait', (...args: unknown[]) => pause(args[3] as number))
  return state
}

const RENAMES: Record<string, (folder: TemporaryFolder) => Promise<unknown>> = {
  'saving a state file': folder => new SeqFile(folder.join('seq.json')).save(1),
  'saving the API file': folder => writeApiFile(folder.path, { url: 'http://[::1]', token: 't', pid: 1 }),
  'saving sessions': folder => new SessionsFile(folder.path).save([]),
  'saving the key': folder => loadIdentity(folder.join('key')),
  'setting a state file aside': async folder => new JsonShareStore(await folder.write('shares.json')).load(),
  'setting a database aside': async folder => {
    const path = await folder.write('files.db', 'x'.repeat(4_096))
    await new SqliteFileIndex(path, { now: Date.now, onError: assert.ifError, onCorrupt: () => {} }).close()
  },
  'setting the peer store aside': async folder => {
    await folder.write('peers/CURRENT', '')
    await (await openDataFolder(folder.path)).close()
  },
  'replacing a download': async folder =>
    finalizeFile(await folder.write('part'), await folder.write('a'), 'overwrite'),
  'moving a file': async folder => move(await folder.write('a'), folder.join('b'), {}),
  'moving an upload': async folder => {
    const disks = new MountedDisks(folder.join('disks.json'), { onError: assert.ifError })
    await diskIncomingFolders(disks).move(await folder.write('staging/a'), folder.path, new Set())
  }
}

describe('A file that another program has open', () => {
  // Loaded before the platform is faked, because its native binary is selected by platform.
  before(() => import('datastore-level'))
  afterEach(stopPretending)

  for (const [i, [what, run]] of Object.entries(RENAMES).entries()) {
    const code = ['EPERM', 'EACCES', 'EBUSY'][i % 3] as string
    it(`does not make ${what} fail on Windows, because the rename is retried after ${code}`, async () => {
      await using folder = await temporaryFolder()
      pretendSystem('win32')
      const renames = refuseRenames(3, code)
      await run(folder)
      assert.ok(renames.left < 0)
    })
  }

  it('is reported as in use after a few seconds of retries, and keeps its content', async () => {
    await using folder = await temporaryFolder()
    const path = await folder.write('seq.json', 'old')
    pretendSystem('win32')
    const renames = refuseRenames(Infinity, 'EPERM')
    await assert.rejects(new SeqFile(path).save(1), {
      reason: 'file-in-use',
      message: /cannot write .*seq\.json: another program has the file open/
    })
    assert.ok(renames.pausedMs >= 3_000 && renames.pausedMs <= 10_000)
    assert.deepEqual(fs.readdirSync(folder.path), ['seq.json'])
    assert.equal(fs.readFileSync(path, 'utf8'), 'old')
  })

  it('is not overwritten if that program saves changes while this node waits to retry the rename', async () => {
    await using folder = await temporaryFolder()
    const [part, target] = [await folder.write('part'), await folder.write('a')]
    pretendSystem('win32')
    refuseRenames(1, 'EPERM', () => fs.writeFileSync(target, 'edited'))
    await assert.rejects(async () => finalizeFile(part, target, 'overwrite'), /another program/)
    assert.equal(fs.readFileSync(target, 'utf8'), 'edited')
  })

  it('is ruled out as the cause of EPERM on Linux, or if the rename target is a folder, so the rename fails without retries', async () => {
    await using folder = await temporaryFolder()
    const part = await folder.write('part')
    const renames = refuseRenames(Infinity, 'EPERM')
    pretendSystem('linux')
    await assert.rejects(async () => finalizeFile(part, folder.join('a'), 'overwrite'), { code: 'EPERM' })
    pretendSystem('win32')
    await assert.rejects(async () => finalizeFile(part, folder.path, 'overwrite'), { code: 'EPERM' })
    assert.equal(renames.pausedMs, 0)
  })
})

describe('A file that this node is serving', () => {
  const changes: Record<string, (files: ReturnType<typeof diskPartFiles>, root: string) => Promise<unknown>> =
    {
      replaced: (files, root) =>
        files.finalizeSmallFiles([
          { id: 'id', target: `${root}/a`, onExists: 'overwrite', bytes: Buffer.from('new') }
        ]),
      'moved to the trash': async (files, root) =>
        files.trash.add(root, `${root}/a`, { ...(await files.lstat(`${root}/a`))!, trashed: `${root}/b` })
    }
  for (const [what, change] of Object.entries(changes))
    it(`has its cached file handle closed before the file is ${what}, even if that operation uses a symlinked path`, async () => {
      await using folder = await temporaryFolder()
      const path = await folder.write('real/a', 'old')
      fs.symlinkSync(folder.join('real'), folder.join('link'), 'junction')
      const cache = new HandleCache()
      const handle = await cache.use(path, async open => open)
      const files = diskPartFiles(undefined, undefined, cache)
      await change(files, folder.join('link')).finally(() => files.stop())
      assert.equal(handle.fd, -1)
    })

  it('is replaced only after the read in progress ends, and the next read returns the new content', async () => {
    await using folder = await temporaryFolder()
    const path = await folder.write('a', 'old')
    const cache = new HandleCache()
    const reading = Promise.withResolvers<void>()
    const first = cache.use(path, async handle => reading.promise.then(() => handle))
    let next: Promise<string> | undefined
    const replacing = cache.whileClosed([path], async () => {
      assert.equal((await first).fd, -1)
      next = cache.use(path, handle => handle.readFile('utf8'))
      await fs.promises.rename(await folder.write('b', 'new'), path)
    })
    reading.resolve()
    await replacing
    assert.equal(await next, 'new')
    await cache.close()
  })
})
