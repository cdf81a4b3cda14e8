import assert from 'node:assert/strict'
import { mkdtemp, readFile, rm, stat } from 'node:fs/promises'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { boundedLog } from '../../../src/cli/bounded-log.ts'
import { IS_WINDOWS } from '../../support/platform.ts'

describe('boundedLog', () => {
  let folder: string
  let path: string

  beforeEach(async () => {
    folder = await mkdtemp(join(tmpdir(), 'p2pnode-log-'))
    path = join(folder, 'node.log')
  })

  afterEach(() => rm(folder, { recursive: true }))

  const now = () => new Date(2026, 0, 31, 18, 5)

  it('prefixes each line with the date and time, in a file that only its owner can read', async () => {
    const log = boundedLog(path, 1_000, now)
    log.write('node  ana\n\nid    12D3\n')
    log.write('18:04:59 warning: no space\n')
    const at = '2026-01-31 18:05:00'
    const lines = [`${at} node  ana`, '', `${at} id    12D3`, `${at} warning: no space`, '']
    assert.equal(await readFile(path, 'utf8'), lines.join('\n'))
    if (!IS_WINDOWS) assert.equal((await stat(path)).mode & 0o777, 0o600)
  })

  it('keeps the latest lines in two files of at most the given size, also after a restart', async () => {
    const line = (i: number) => `${String(i).padStart(9, '0')}\n`
    const size = `2026-01-31 18:05:00 ${line(0)}`.length
    // Nine lines fit into a file.
    for (let i = 0; i < 25; i++) boundedLog(path, 9.5 * size, now).write(line(i))
    const kept = [await readFile(`${path}.1`, 'utf8'), await readFile(path, 'utf8')].map(text =>
      [...text.matchAll(/(\d{9})$/gm)].map(([digits]) => Number(digits))
    )
    assert.deepEqual(kept, [
      [9, 10, 11, 12, 13, 14, 15, 16, 17],
      [18, 19, 20, 21, 22, 23, 24]
    ])
  })

  it('passes a write error to the callback', async () => {
    const failure = await new Promise(resolve => boundedLog(join(folder, 'none/x')).write('a\n', resolve))
    assert.equal((failure as NodeJS.ErrnoException).code, 'ENOENT')
  })
})
