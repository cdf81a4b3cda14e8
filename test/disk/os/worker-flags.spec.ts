import assert from 'node:assert/strict'
import { execFile } from 'node:child_process'
import { promisify } from 'node:util'
import { temporaryFolder } from '../files/temporary.ts'

const PART_FILES = import.meta.resolve('../../../src/adapters/files/download/part-files.ts')

describe('A worker thread', () => {
  for (const where of ['the command line', 'NODE_OPTIONS'])
    it(`does not inherit the Node.js flags that the main program received through ${where}`, async () => {
      await using folder = await temporaryFolder()
      await folder.write(
        'hook.cjs',
        `if (!require('worker_threads').isMainThread) throw new Error('inherited')`
      )
      const flags = ['--input-type=module', '--require=./hook.cjs', '--import=./hook.cjs']
      const program = `
        const files = (await import('${PART_FILES}')).diskPartFiles()
        const file = { id: 'id', target: process.cwd() + '/a', onExists: 'fail', bytes: Buffer.from('a') }
        const [answer] = await files.finalizeSmallFiles([file])
        console.log(answer.message ?? 'placed')`
      const inVariable = where === 'NODE_OPTIONS'
      const { stdout, stderr } = await promisify(execFile)(
        process.execPath,
        [...(inVariable ? [] : flags), '-e', program],
        { cwd: folder.path, env: { ...process.env, NODE_OPTIONS: inVariable ? flags.join(' ') : '' } }
      )
      assert.deepEqual([stdout, stderr], ['placed\n', ''])
    })
})
