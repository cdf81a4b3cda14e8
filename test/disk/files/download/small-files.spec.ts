import assert from 'node:assert/strict'
import { on } from 'node:events'
import { readdir, readFile, writeFile } from 'node:fs/promises'
import { Worker } from 'node:worker_threads'
import type {
  FileToFinalize,
  FinalizeResponse
} from '../../../../src/adapters/files/download/write-worker.ts'
import { diskPartFiles, partPath } from '../../../../src/adapters/files/index.ts'
import type { OnExists } from '../../../../src/node/api/api.ts'
import { NodeError } from '../../../../src/node/api/errors.ts'
import type { SmallFile } from '../../../../src/node/files/saving/ports.ts'
import { type TemporaryFolder, temporaryFolder } from '../temporary.ts'

const ID = '0123456789abcdef'

describe('Saving a batch of small downloaded files', () => {
  const files = diskPartFiles()
  after(() => files.stop())

  const small = (
    folder: TemporaryFolder,
    path: string,
    content: string,
    onExists: OnExists = 'rename'
  ): SmallFile => ({ id: ID, target: folder.join(path), onExists, bytes: Buffer.from(content) })
  const place = async (...file: Parameters<typeof small>) =>
    (await files.finalizeSmallFiles([small(...file)]))[0]

  it('writes every file of a large batch to its target path, and leaves no extra files', async () => {
    await using folder = await temporaryFolder()
    const names = Array.from({ length: 200 }, (_, i) => `${String(i).padStart(3, '0')}.txt`)
    const placed = await files.finalizeSmallFiles(names.map(name => small(folder, `sub/${name}`, name)))
    assert.deepEqual(
      placed,
      names.map(name => ({ path: folder.join('sub', name), placed: true }))
    )
    for (const name of names) assert.equal(await readFile(folder.join('sub', name), 'utf8'), name)
    assert.deepEqual((await readdir(folder.join('sub'))).sort(), names)
  })

  const policies: Array<{ onExists: OnExists; path: string; placed: boolean; old: string; files: string[] }> =
    [
      { onExists: 'rename', path: 'a (2).txt', placed: true, old: 'old', files: ['a (2).txt', 'a.txt'] },
      { onExists: 'skip', path: 'a.txt', placed: false, old: 'old', files: ['a.txt'] },
      { onExists: 'overwrite', path: 'a.txt', placed: true, old: 'new', files: ['a.txt'] }
    ]
  for (const { onExists, path, placed, old, files: left } of policies) {
    it(`applies the onExists policy "${onExists}" when a target file already exists`, async () => {
      await using folder = await temporaryFolder()
      await folder.write('a.txt', 'old')
      assert.deepEqual(await place(folder, 'a.txt', 'new', onExists), { path: folder.join(path), placed })
      assert.equal(await readFile(folder.join('a.txt'), 'utf8'), old)
      assert.deepEqual((await readdir(folder.path)).sort(), left)
    })
  }

  it('continues after a file fails, and leaves no .part file for the failed file', async () => {
    await using folder = await temporaryFolder()
    await folder.write('a.txt', 'old')
    await folder.write('file')
    const [taken, inFile, fine] = await files.finalizeSmallFiles([
      small(folder, 'a.txt', 'new', 'fail'),
      small(folder, 'file/b', 'new'),
      small(folder, 'c.txt', 'new')
    ])
    assert.ok(isFault('conflict')(taken))
    assert.ok(isFault('disk')(inFile))
    assert.deepEqual(fine, { path: folder.join('c.txt'), placed: true })
    assert.deepEqual((await readdir(folder.path)).sort(), ['a.txt', 'c.txt', 'file'])
  })

  it('writes the correct content even if a longer .part file is left from an earlier attempt', async () => {
    await using folder = await temporaryFolder()
    await writeFile(partPath(folder.join('a.txt'), ID), 'a rest of an earlier run')
    await place(folder, 'a.txt', 'new')
    assert.equal(await readFile(folder.join('a.txt'), 'utf8'), 'new')
    assert.deepEqual(await readdir(folder.path), ['a.txt'])
  })

  it('fails with a disk error if the node stops before the files are written', async () => {
    await using folder = await temporaryFolder()
    const stopped = diskPartFiles()
    const placing = stopped.finalizeSmallFiles([small(folder, 'a', 'x', 'fail')])
    await stopped.stop()
    assert.ok(isFault('disk')((await placing)[0]))
  })
})

/** Finalizes files in a worker, and returns its file system calls, in order, and its responses. */
async function placeInWorker(
  files: FileToFinalize[]
): Promise<{ calls: string[]; results: FinalizeResponse[] }> {
  const script = new URL('../../../../src/adapters/files/download/write-worker.ts', import.meta.url)
  const recorder = new URL('small-write-calls.ts', import.meta.url)
  const worker = new Worker(script, { execArgv: ['--import', recorder.href] })
  const calls: string[] = []
  try {
    worker.postMessage([1, files])
    for await (const [message] of on(worker, 'message')) {
      if (Array.isArray(message)) return { calls, results: message[1].results }
      calls.push(`${message.call} ${message.path}`)
    }
    throw new Error('it ended')
  } finally {
    await worker.terminate()
  }
}

describe('The worker that moves downloaded files to their final names', () => {
  const names = ['a', 'failing', 'b']

  it('flushes all files to disk before the first move, and does not move a file whose flush fails', async () => {
    await using folder = await temporaryFolder()
    const { calls, results } = await placeInWorker(
      names.map(name => ({
        part: folder.join(`${name}.part`),
        target: folder.join(name),
        bytes: Buffer.from(name),
        size: name.length,
        onExists: 'fail'
      }))
    )
    const parts = names.map(name => `${name}.part`)
    assert.deepEqual(
      calls.slice(0, 3),
      parts.map(part => `write ${part}`)
    )
    assert.deepEqual(calls.slice(3, 6).sort(), parts.map(part => `synced ${part}`).sort())
    assert.deepEqual(calls.slice(6), ['place a.part', 'place b.part'])
    assert.deepEqual(
      results.map(response => 'fault' in response),
      [false, true, false]
    )
    assert.deepEqual((await readdir(folder.path)).sort(), ['a', 'b'])
  })

  it('keeps the .part file of a block-by-block download if flushing it to disk fails', async () => {
    await using folder = await temporaryFolder()
    for (const name of names) await folder.write(`${name}.part`, `${name} and more`)
    const { calls } = await placeInWorker(
      names.map(name => ({
        part: folder.join(`${name}.part`),
        target: folder.join(name),
        size: name.length,
        onExists: 'fail'
      }))
    )
    assert.deepEqual(calls.slice(3), ['place a.part', 'place b.part'])
    assert.deepEqual((await readdir(folder.path)).sort(), ['a', 'b', 'failing.part'])
    assert.equal(await readFile(folder.join('a'), 'utf8'), 'a')
  })
})

function isFault(code: string): (error: unknown) => boolean {
  return error => error instanceof NodeError && error.fault.code === code
}
