/**
 * Runs the commands and examples in the README as written.
 */
import assert from 'node:assert/strict'
import { type ChildProcess, spawn } from 'node:child_process'
import { once } from 'node:events'
import { mkdir, mkdtemp, readFile, rm, writeFile } from 'node:fs/promises'
import { tmpdir } from 'node:os'
import { join, resolve } from 'node:path'
import { stripVTControlCharacters } from 'node:util'
import { eventually, Lan, whyNoNamespaces } from '../../src/testnet/index.ts'
import { freePort } from '../support/free-port.ts'
import { requires } from '../support/platform.ts'

const ROOT = resolve(import.meta.dirname, '../..')

/** Returns a page's fenced code blocks of one language, in order. */
async function blocks(language: string, page = 'README.md'): Promise<string[]> {
  const text = await readFile(join(ROOT, page), 'utf8')
  return [...text.matchAll(/^```(\w+)\n([\s\S]*?)^```$/gm)]
    .filter(match => match[1] === language)
    .map(match => (match[2] as string).trim())
}

interface Shell {
  child: ChildProcess
  output(): string
}

const noNamespaces = await whyNoNamespaces()

describe('the README', function () {
  requires(this, 'a POSIX shell')
  let folder: string
  let shells: Shell[]

  beforeEach(async () => {
    folder = await mkdtemp(join(tmpdir(), 'p2pnode-readme-'))
    shells = []
  })

  afterEach(async () => {
    for (const { child } of shells) {
      // Kills the process group: the shell, npm and the node.
      if (child.exitCode === null && child.signalCode === null)
        process.kill(-(child.pid as number), 'SIGTERM')
    }
    await Promise.all(shells.map(({ child }) => child.exitCode ?? child.signalCode ?? once(child, 'exit')))
    await rm(folder, { recursive: true, force: true, maxRetries: 5 })
  })

  /** Runs a code block as if it were pasted into a shell, but with temporary folders and ports. */
  function paste(script: string, env: Record<string, string> = {}): Shell {
    const own = { P2PNODE_API: '127.0.0.1:0', P2PNODE_LISTEN: '/ip4/127.0.0.1/tcp/0', P2PNODE_LAN: '0' }
    const child = spawn('sh', ['-ec', script.replaceAll('/tmp/p2p', folder)], {
      cwd: ROOT,
      detached: true,
      stdio: ['ignore', 'pipe', 'pipe'],
      env: { ...process.env, P2PNODE_DOWNLOADS: join(folder, 'downloads'), ...own, ...env }
    })
    let text = ''
    for (const stream of [child.stdout, child.stderr]) stream?.on('data', chunk => (text += chunk))
    const shell = { child, output: () => text }
    shells.push(shell)
    return shell
  }

  /** Waits until the output of `shell` matches `pattern`, and returns the first capture group. */
  async function waitForOutput(shell: Shell, pattern: RegExp): Promise<string> {
    const isPrinted = (): boolean => pattern.test(shell.output())
    await eventually(isPrinted, { within: 30_000, what: `${pattern}` })
    return pattern.exec(shell.output())?.[1] ?? ''
  }

  async function exitCodeOf(shell: Shell): Promise<number> {
    if (shell.child.exitCode === null) await once(shell.child, 'exit')
    return shell.child.exitCode as number
  }

  /**
   * Runs a printed command, with its placeholder filled in. It opens no browser, and a further node gets its
   * own data folder.
   */
  async function runHint(hint: string): Promise<void> {
    const command = hint
      .replace('ROW', '1')
      .replace(/FOLDER|PATH/, join(folder, 'Photos'))
      .replace(/ open\b/, '$& --print')
    const shell = paste(command.replaceAll(folder, '/tmp/p2p'), {
      P2PNODE_DATA: join(folder, `other-${shells.length}`)
    })
    if (hint.includes('--bootstrap')) await waitForOutput(shell, /join it/)
    else assert.equal(await exitCodeOf(shell), 0, `${command}: ${shell.output()}`)
  }

  it('contains only the code blocks that are tested here', async () => {
    const [run, test, ...more] = await blocks('sh')
    // Windows PowerShell 5.1 has no `&&`.
    assert.deepEqual([run, test], ['npm ci\nnpm start', 'npm ci\nnpm test'])
    assert.deepEqual([more.length, (await blocks('console')).length, (await blocks('ts')).length], [4, 1, 2])
  })

  it('has a test command that the CI script runs', async () => {
    const gate = await readFile(join(ROOT, '.ci/run'), 'utf8')
    assert.ok(gate.includes((await blocks('sh'))[1]!.replace('\n', ' && ')))
  })

  it('shows how to send a file without a running node', async () => {
    const send = (await blocks('sh'))[5]!
    const port = await freePort()
    const sending = paste(send, {
      P2PNODE_DATA: join(folder, 'ana'),
      P2PNODE_LISTEN: `/ip4/127.0.0.1/tcp/${port}`
    })
    const command = await waitForOutput(sending, /^(p2pnode get .*)$/m)
    const getting = paste(`bin/${command}`, {
      P2PNODE_DATA: join(folder, 'bob'),
      P2PNODE_DOWNLOADS: join(folder, 'got'),
      P2PNODE_BOOTSTRAP: `127.0.0.1:${port}`
    })
    assert.deepEqual(
      [await exitCodeOf(getting), await exitCodeOf(sending)],
      [0, 0],
      getting.output() + sending.output()
    )
    assert.deepEqual(await readFile(join(folder, 'got/README.md')), await readFile(join(ROOT, 'README.md')))
  }).timeout(120_000)

  it('starts a node with its first command', async () => {
    // `npm ci` would remove this test's dependencies. CI runs it on a clean checkout.
    const start = (await blocks('sh'))[0]!.replace('npm ci\n', '')
    await waitForOutput(paste(start, { P2PNODE_DATA: join(folder, 'ana') }), /join it\s+\S+ --bootstrap/)
  }).timeout(120_000)

  it(`shows how two computers on a LAN share a file${noNamespaces ? ` [skipped: ${noNamespaces}]` : ''}`, async function () {
    if (noNamespaces) return this.skip()
    await using lan = await Lan.create({ hosts: 2 })
    const on = (host: number, command: string): Shell =>
      paste(`ip netns exec ${lan.hosts[host]!.namespace} env -u P2PNODE_LAN -u P2PNODE_LISTEN ${command}`, {
        P2PNODE_DATA: join(folder, `host${host}`)
      })
    const succeeds = (host: number, command: string, output = /./) =>
      eventually(async () => {
        const shell = on(host, command)
        assert.deepEqual(
          [(await once(shell.child, 'close'))[0], output.test(shell.output())],
          [0, true],
          shell.output()
        )
      })
    const [peers, share, search, get] = (await blocks('sh'))[2]!.split('\n')

    await Promise.all([0, 1].map(host => waitForOutput(on(host, 'bin/p2pnode start'), /join it/)))
    await succeeds(0, peers!, /neighbour/)
    await succeeds(0, share!)
    await succeeds(1, search!, /LICENSE/)
    await succeeds(1, get!)

    assert.deepEqual(await readFile(join(folder, 'downloads/LICENSE')), await readFile(join(ROOT, 'LICENSE')))
  }).timeout(120_000)

  it('shows the real output of a three-node session, in which the suggested next commands also work', async function () {
    requires(this, 'script of util-linux')
    const [, , , start, stop] = await blocks('sh')
    const comparable = (text: string) =>
      stripVTControlCharacters(text)
        .replaceAll(folder, '/tmp/p2p')
        .replace(/^.*\r(?!\n)|\r/gm, '')
        // The longer path of this test moves a command to its own line.
        .replace(/:\n +/g, ': ')
        .replace(/\d{4}-\d\d-\d\d/g, date => ' '.repeat(date.length))
        // On a busy machine, the provider may confirm its hit too late.
        .replace('(unconfirmed)', note => ' '.repeat(note.length))
        // The tree depends on the links that the nodes have found by now.
        .replace(/^(?:[│ ]*[├└]─ .*\n)+/m, tree => (/ana: 1 hit/.test(tree) ? 'tree\n' : tree))
        .replace(/~\w{4}|[\d.]+ m?s\b|^LICENSE: .*\n/gm, '')
        .trim()
    try {
      const ports = await Promise.all([freePort(), freePort(), freePort()])
      for (const line of start!.split('\n').slice(0, 3))
        assert.match(line, /--no-lan .*--listen 127\.0\.0\.1:/)
      const started = paste(start!.replace(/481([123])/g, (_, n) => String(ports[n - 1])))
      assert.equal(await exitCodeOf(started), 0, started.output())
      let printed = started.output()
      for (const [, command, output] of (await blocks('console'))[0]!.matchAll(/^\$ (.*)\n([^$]*)/gm)) {
        // Search results have a different layout when they are piped.
        const atTerminal = `script -qec 'stty cols 80; ${command}' /dev/null`
        const shell = paste(command!.includes(' search ') ? atTerminal : `${command} 2>&1`)
        assert.deepEqual(
          [(await once(shell.child, 'close'))[0], comparable(shell.output())],
          [0, comparable(output!)]
        )
        printed += stripVTControlCharacters(shell.output())
      }
      const hints = new Set(
        [...printed.matchAll(/(?:: | {2})(\S*p2pnode [^\r\n]*)/g)].map(([, hint]) => hint!)
      )
      assert.ok(
        hints.values().some(hint => hint.includes('get ROW')),
        printed
      )
      await mkdir(join(folder, 'Photos'))
      for (const hint of hints) if (!/ stop\b/.test(hint)) await runHint(hint)
      assert.deepEqual(await readFile(join(folder, 'LICENSE')), await readFile(join(ROOT, 'LICENSE')))
    } finally {
      assert.equal(await exitCodeOf(paste(stop!)), 0)
    }
  }).timeout(120_000)

  it('shows a test of five nodes that passes, and prints the diagram', async () => {
    const spec = join(ROOT, 'test', `readme-${process.pid}.spec.ts`)
    await writeFile(spec, (await blocks('ts'))[0]!)
    const shell = paste(`npx mocha "${spec}"`)
    assert.equal(await exitCodeOf(shell).finally(() => rm(spec)), 0, shell.output())
    await waitForOutput(shell, /1 passing/)

    const arrowsOf = (text: string) =>
      text
        .replace(/ [\da-f]{4}\b/g, '')
        .match(/node\d->>.*/g)
        ?.sort()
    assert.deepEqual(arrowsOf(shell.output()), arrowsOf((await blocks('mermaid'))[0]!))
  }).timeout(120_000)

  it('leads to a tutorial whose script starts three nodes in a ring, which all compute the same network-wide sum', async () => {
    const [ring] = (await blocks('sh', 'docs/teaching/sums.md')) as [string]
    const shell = paste(ring, { PATH: `${join(ROOT, 'bin')}:${process.env.PATH}` })
    assert.equal(await exitCodeOf(shell), 0, shell.output())
    assert.deepEqual(shell.output().match(/^108\.75$/gm)?.length, 3, shell.output())
    assert.match(shell.output(), /^12D3\w+ +1 +100$/m)
    assert.match(shell.output(), /3 nodes in /)
  }).timeout(120_000)

  it('shows a library example that works as written', async () => {
    const program = (await blocks('ts'))[1]!
    const script = join(ROOT, 'test', `readme-${process.pid}.ts`)
    await writeFile(
      script,
      program.replaceAll('./data', join(folder, 'd')).replaceAll('./downloads', join(folder, 'g'))
    )
    try {
      await mkdir(folder, { recursive: true })
      const shell = paste(`node --conditions=p2pnode-source ${script}`)
      assert.equal(await exitCodeOf(shell), 0, shell.output())
      await waitForOutput(shell, /^0 found$/m)
    } finally {
      await rm(script)
    }
  })
})
