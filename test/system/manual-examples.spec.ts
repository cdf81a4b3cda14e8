/**
 * Runs the code blocks of docs/teaching/testnet.md and docs/reference/{library,scripting}.md as printed, in a
 * project that has this package installed.
 */
import assert from 'node:assert/strict'
import { execFile, spawnSync } from 'node:child_process'
import { mkdir, mkdtempDisposable, readFile, symlink, writeFile } from 'node:fs/promises'
import { tmpdir } from 'node:os'
import { delimiter, dirname, join, resolve } from 'node:path'
import { pathToFileURL } from 'node:url'
import { promisify } from 'node:util'
import { eventually, type ProcessNode, Testnet } from '../../src/testnet/index.ts'
import { replaceProperty } from '../../src/testnet/time/replace-property.ts'
import { IS_WINE, requires } from '../support/platform.ts'

const ROOT = resolve(import.meta.dirname, '../..')
const IS_BUILT = Boolean(process.env.P2PNODE_BUILT)
const run = promisify(execFile)

async function blocks(page: string, language: string): Promise<string[]> {
  const text = await readFile(join(ROOT, 'docs', page), 'utf8')
  const found = [...text.matchAll(/^```(\w+)\n([\s\S]*?)^```$/gm)].filter(match => match[1] === language)
  assert.notEqual(found.length, 0, `${page} has no ${language} block`)
  return found.map(match => match[2] as string)
}

/** A temporary project with one file for each source. */
async function project(sources: string[]): Promise<AsyncDisposable & { path: string; files: string[] }> {
  const folder = await mkdtempDisposable(join(tmpdir(), 'p2pnode-manual-'))
  const modules = join(folder.path, 'node_modules')
  await mkdir(modules)
  await symlink(ROOT, join(modules, 'p2pnode'), 'junction')
  await symlink(join(ROOT, 'node_modules/@types'), join(modules, '@types'), 'junction')
  await writeFile(join(folder.path, 'package.json'), '{"type":"module"}')
  const files = sources.map((_, i) => join(folder.path, `example-${i}.ts`))
  await Promise.all(files.map((file, i) => writeFile(file, sources[i] as string)))
  return { path: folder.path, files, [Symbol.asyncDispose]: () => folder.remove() }
}

const tests = await blocks('teaching/testnet.md', 'ts')
const programs = await blocks('reference/library.md', 'ts')

// The examples are mocha tests: importing them adds them to this run. Wine cannot link the package into their
// project.
if (!IS_WINE) {
  await using examples = await project(tests)
  for (const [i, file] of examples.files.entries()) {
    // The examples with the most nodes belong to the long suite.
    const isLong = /random walk|heals a split/.test(tests[i]!)
    const { it } = globalThis
    using _tagging = replaceProperty(globalThis, 'it', (title: string, test: Mocha.AsyncFunc) =>
      it(isLong ? `${title} @long` : title, test)
    )
    await import(pathToFileURL(file).href)
  }
}

describe('the examples in the library and test network manuals', function () {
  if (IS_WINE) requires(this, 'symbolic links')
  it('print the documented output', async () => {
    await using examples = await project(programs)
    const outputs = await blocks('reference/library.md', 'text')
    const flags = IS_BUILT ? [] : ['--conditions=p2pnode-source']
    for (const [i, file] of examples.files.entries()) {
      const { stdout } = await run(process.execPath, [...flags, file], {
        cwd: examples.path,
        timeout: 50_000
      })
      assert.equal(stdout, outputs[i])
    }
  })

  it(`pass a type check with the documented tsconfig${IS_BUILT ? '' : ' (skipped: needs the build)'}`, async function () {
    if (!IS_BUILT) this.skip()
    await using examples = await project([...tests, ...programs])
    const config = JSON.parse((await blocks('reference/library.md', 'json'))[0] as string)
    config.compilerOptions.types.push('mocha')
    await writeFile(join(examples.path, 'tsconfig.json'), JSON.stringify(config))
    const tsc = [join(ROOT, 'node_modules/typescript/bin/tsc'), '-p', examples.path]
    await run(process.execPath, tsc, { timeout: 50_000 }).catch(error => assert.fail(error.stdout || error))
  })

  const hasTools = spawnSync('sh', ['-c', 'command -v curl && command -v jq']).status === 0
  it(`include a shell script that computes a sum over a network${hasTools ? '' : ' (skipped: needs sh, curl and jq)'}`, async function () {
    if (!hasTools) this.skip()
    await using folder = await project([])
    const [script] = (await blocks('teaching/testnet.md', 'sh')) as [string]
    const PATH = [join(ROOT, 'bin'), dirname(process.execPath), process.env.PATH].join(delimiter)
    const options = { cwd: folder.path, env: { ...process.env, PATH }, timeout: 50_000 }
    assert.match((await run('sh', ['-ec', script], options)).stdout, /^42\n$/m)
  })
})

describe('the scripting reference', function () {
  requires(this, 'a POSIX shell')
  const hasJq = spawnSync('jq', ['--version']).status === 0

  it(`contains a working script that runs a command once after each download${hasJq ? '' : ' (skipped: needs jq)'}`, async function () {
    if (!hasJq) this.skip()
    await using folder = await project([])
    await using net = await Testnet.start({ nodes: 2, isolation: 'process' })
    const node = net.node(1) as ProcessNode
    const log = join(folder.path, 'log')
    await writeFile(log, '')
    await writeFile(join(folder.path, 'on-download'), '#!/bin/sh\nprintf "%s\\0" "$1" >> log\n', {
      mode: 0o755
    })
    const logged = async () => (await readFile(log, 'utf8')).split('\0').slice(0, -1)
    const download = async (name: string): Promise<string> => {
      const { cid } = await net.shareFile(0, name, name)
      await net.known(cid)
      return (await node.get({ target: cid })).path
    }

    await download('earlier.txt')
    const [script] = (await blocks('reference/scripting.md', 'sh')) as [string]
    const PATH = [join(ROOT, 'bin'), dirname(process.execPath), process.env.PATH].join(delimiter)
    const env = { ...process.env, PATH, P2PNODE_DATA: node.data }
    const recipe = run('sh', ['-ec', script], { cwd: folder.path, env })
    // `events` does not signal that it has subscribed, so download files until the command runs.
    for (let i = 0; (await logged()).length === 0; i++) {
      assert.ok(i < 200, 'the command never ran')
      await download(`warm-up-${i}.txt`)
    }

    const awkward = await download("-it's $(echo a) `echo b`; ñ.txt")
    // Clearing reports every finished download again.
    await run('p2pnode', ['downloads', 'clear'], { env })
    const last = await download('last.txt')
    await eventually(async () => (await logged()).includes(last))
    await node.stop()
    await recipe
    assert.deepEqual(
      (await logged()).filter(path => !path.includes('warm-up-')),
      [awkward, last]
    )
  })
})
