import assert from 'node:assert/strict'
import childProcess, { execFileSync } from 'node:child_process'
import { chmodSync, symlinkSync } from 'node:fs'
import { readArpTable } from '../../../src/adapters/libp2p/host/arp-table.ts'
import { defaultGateways } from '../../../src/adapters/libp2p/host/default-route.ts'
import { programPath, run } from '../../../src/adapters/os/programs.ts'
import { requires } from '../../support/platform.ts'
import { pretendSystem, replaceBuiltin, stopPretending } from '../../support/pretend.ts'
import { temporaryFolder } from '../files/temporary.ts'

const PROGRAMS = import.meta.resolve('../../../src/adapters/os/programs.ts')

describe('A system program', () => {
  const { SystemRoot } = process.env
  afterEach(() => {
    stopPretending()
    if (SystemRoot === undefined) delete process.env.SystemRoot
    else process.env.SystemRoot = SystemRoot
  })

  it('is started from System32 on Windows', async () => {
    const started: string[] = []
    pretendSystem('win32')
    process.env.SystemRoot = 'D:\\Win'
    const fake = (
      path: string,
      _args: unknown,
      _options: unknown,
      done: (error: null, result: object) => void
    ) => {
      started.push(path)
      done(null, { stdout: '' })
    }
    replaceBuiltin(childProcess, 'execFile', fake)
    await Promise.allSettled([defaultGateways(), readArpTable()])
    assert.deepEqual(started, ['D:\\Win\\System32\\netstat.exe', 'D:\\Win\\System32\\arp.exe'])
    for (const relative of ['', '.', '\\Windows', 'C:Windows']) {
      process.env.SystemRoot = relative
      assert.equal(programPath('rundll32'), 'C:\\Windows\\System32\\rundll32.exe')
    }
  })

  it('is never run from the working directory, even if PATH lists that directory or a child process starts the program', async function () {
    requires(this, 'a POSIX shell')
    await using folder = await temporaryFolder()
    const scripts = {
      'got/tool': 'echo wrong',
      'got/sub/tool': 'echo wrong',
      'bin/tool': 'echo right',
      'bin/outer': 'tool'
    }
    for (const [path, text] of Object.entries(scripts))
      chmodSync(await folder.write(path, `#!/bin/sh\n${text}\n`), 0o755)
    symlinkSync(folder.join('got'), folder.join('link'))
    const code = `import('${PROGRAMS}').then(m => console.log(m.runSync('tool', []) + m.runSync('outer', [])))`
    const PATH = ['', '.', 'sub', folder.join('link'), folder.join('bin')].join(':')
    const output = execFileSync(process.execPath, ['-e', code], { cwd: folder.join('got'), env: { PATH } })
    assert.equal(String(output).trim(), 'right\nright')
  })

  it('fails with ENOENT if it is not installed, and cannot be run by a relative path or through a shell', async () => {
    await assert.rejects(run('p2pnode-no-such-tool', []), { code: 'ENOENT' })
    for (const relative of ['./tool', 'sub\\tool', 'C:tool', ''])
      assert.throws(() => run(relative, []), TypeError)
    assert.throws(() => run('tool', [], { shell: true }), TypeError)
  })
})
