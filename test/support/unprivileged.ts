/**
 * Tests of file permissions, which root normally overrides.
 */

import assert from 'node:assert/strict'
import { spawnSync } from 'node:child_process'
import { resolve } from 'node:path'
import { requires } from './platform.ts'

const ROOT = resolve(import.meta.dirname, '../..')
const CAPABILITIES = '-dac_override,-dac_read_search'
const DROP = [`--bounding-set=${CAPABILITIES}`, `--inh-caps=${CAPABILITIES}`]

/**
 * Defines a test, like `it`. Under root, the test runs in a child process that cannot override file
 * permissions.
 */
export function itUnprivileged(title: string, body: () => Promise<void>): void {
  it(title, async function () {
    requires(this, 'POSIX file modes')
    if (process.getuid?.() !== 0 || process.env.UNPRIVILEGED_TEST === '1') return await body()
    const test = this.test as Mocha.Test
    if (spawnSync('setpriv', [...DROP, 'true']).status !== 0) {
      test.title += ' [skipped: root needs setpriv to drop its privileges]'
      this.skip()
    }
    const mocha = [
      process.execPath,
      'node_modules/mocha/bin/mocha.js',
      test.file!,
      '--fgrep',
      test.fullTitle()
    ]
    const env = { ...process.env, UNPRIVILEGED_TEST: '1' }
    const { stdout, stderr } = spawnSync('setpriv', [...DROP, ...mocha], {
      cwd: ROOT,
      env,
      encoding: 'utf8',
      timeout: this.timeout()
    })
    assert.match(stdout + stderr, /^1 passed, 0 failed/m)
  })
}
