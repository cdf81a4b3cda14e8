/**
 * Runs the shell commands of docs/teaching/course.md verbatim. They use fixed ports, so they run in a network
 * namespace.
 */
import assert from 'node:assert/strict'
import { execFile } from 'node:child_process'
import { mkdtemp, readFile, rm } from 'node:fs/promises'
import { tmpdir } from 'node:os'
import { dirname, join } from 'node:path'
import { promisify } from 'node:util'
import { BIN, Lan, runCli, whyNoNamespaces } from '../../src/testnet/index.ts'

const skipReason = await whyNoNamespaces()

describe(`the shell examples in docs/teaching/course.md${skipReason === undefined ? '' : ` (skipped: ${skipReason})`}`, () => {
  it('run unmodified and print the expected results', async function () {
    if (skipReason !== undefined) this.skip()
    const page = await readFile(join(import.meta.dirname, '../../docs/teaching/course.md'), 'utf8')
    const script = [...page.matchAll(/^```sh\n([\s\S]*?)^```$/gm)].map(match => match[1]).join('')
    await using lan = await Lan.create({ hosts: 1, number: 32 })
    const prefix = ['ip', 'netns', 'exec', lan.hosts[0]!.namespace]
    const cwd = await mkdtemp(join(tmpdir(), 'p2pnode-course-'))
    try {
      const env = { ...process.env, PATH: `${dirname(BIN)}:${process.env.PATH}`, LANG: 'C' }
      const { stdout } = await promisify(execFile)('ip', [...prefix.slice(1), 'sh', '-ec', script], {
        cwd,
        env
      })
      assert.equal(stdout.match(/^50\.5$/gm)?.length, 2, stdout)
      assert.match(stdout, /"hits":\[\{[^\n]*"name":"notes2\.txt"[^\n]*\n\{"ended":true\}/)
      assert.match(stdout, /"neighbors":[^\n]*"name":"notes1\.txt"/)
      assert.match(stdout, /"successor":\{"peerId"/)
      assert.match(stdout, /"content":"roses are red\\n"/)
      assert.match(stdout, /^a large file$/m)
      assert.equal(await readFile(join(cwd, 'peer3/downloads/notes2.txt'), 'utf8'), 'notes of peer 2\n')
    } finally {
      await Promise.all([1, 2, 3].map(n => runCli(prefix, ['stop', '--data', join(cwd, `peer${n}/data`)])))
      await rm(cwd, { recursive: true, force: true, maxRetries: 5 })
    }
  })
})
