/**
 * Tests `p2pnode console` interactively, through a pseudo-terminal created by `script` (util-linux).
 */
import assert from 'node:assert/strict'
import { type ChildProcess, spawn, spawnSync } from 'node:child_process'
import { once } from 'node:events'
import { mkdir, readFile, writeFile } from 'node:fs/promises'
import { join } from 'node:path'
import { BIN, eventually, runCli, Testnet } from '../../src/testnet/index.ts'

/** The timeout for every wait, long enough for a busy machine. */
const WITHIN_MS = 30_000
/**
 * Matches control characters other than line endings, including the ESC of cursor and colour sequences
 * (ECMA-48).
 */
// biome-ignore lint/suspicious/noControlCharactersInRegex: they are what is looked for
const CONTROL = /[\x00-\x09\x0b\x0c\x0e-\x1f\x7f]/

/** A console running in a pseudo-terminal. Tests type keys into it and wait for its output. */
class Terminal implements AsyncDisposable {
  readonly #child: ChildProcess
  readonly #closed: Promise<unknown>
  #shown = ''
  #matchedUpTo = 0

  constructor(args: readonly string[], env: Record<string, string>) {
    const command = [process.execPath, BIN, 'console', ...args].map(quoted).join(' ')
    this.#child = spawn('script', ['-qfec', `exec ${command}`, '/dev/null'], {
      stdio: ['pipe', 'pipe', 'inherit'],
      env: { ...process.env, LC_ALL: 'C.UTF-8', ...env }
    })
    this.#child.stdout?.setEncoding('utf8').on('data', (text: string) => (this.#shown += text))
    this.#closed = once(this.#child, 'close')
  }

  /** All output so far. */
  get shown(): string {
    return this.#shown
  }

  type(keys: string): void {
    this.#child.stdin?.write(keys)
  }

  /** Waits for `pattern` in the output after the previous match, and returns its first capture group. */
  async shows(pattern: RegExp): Promise<string> {
    const match = await eventually(
      () => {
        const found = pattern.exec(this.#shown.slice(this.#matchedUpTo))
        assert.ok(found !== null, JSON.stringify(this.#shown.slice(this.#matchedUpTo)))
        return found
      },
      { within: WITHIN_MS, what: `${pattern}` }
    )
    this.#matchedUpTo += match.index + match[0].length
    return match[1] ?? ''
  }

  /** Waits for the console to exit, and returns its exit code. */
  async ends(): Promise<number | null> {
    const hasEnded = () => assert.notEqual(this.#child.exitCode, null, JSON.stringify(this.#shown))
    await eventually(hasEnded, { within: WITHIN_MS, what: 'the end' })
    // The remaining output may arrive after the process has exited.
    await this.#closed
    return this.#child.exitCode
  }

  async [Symbol.asyncDispose](): Promise<void> {
    // `script` exits when the console does, and the console exits when its terminal closes.
    this.#child.kill('SIGTERM')
    await this.#closed
  }
}

function quoted(word: string): string {
  return `'${word.replaceAll("'", "'\\''")}'`
}

interface Words {
  env: Record<string, string>
  /** File names, one for each terminal type. */
  rivers: [string, string]
  greeting: RegExp
  add: string
  added: RegExp
  sum: string
  nodes: RegExp
  share: string
  shared: RegExp
  search: string
  hit: RegExp
  found: RegExp
  /** A command prefix to type before Tab; `completed` matches the resulting line. */
  begun: string
  completed: RegExp
  neighbour: RegExp
  quit: string
}

const LANGUAGES: Record<string, Words> = {
  English: {
    env: { LC_ALL: 'C.UTF-8' },
    rivers: ['danube', 'volga'],
    greeting: /Connected to \S+~\w{4}, which has 1 peer\./,
    add: 'add 12 -3.5',
    added: /value +-3\.5/,
    sum: 'sum',
    nodes: /2 nodes in/,
    share: 'share',
    shared: /\d+ B +ready +all/,
    search: 'search',
    hit: / 1 +(\S+)\.txt +this node /,
    found: /1 file in .*get ROW/,
    begun: 'pee',
    completed: /peers/,
    neighbour: /PEER .*ROLE[\s\S]*~\w{4} .*neighbour/,
    quit: 'quit'
  },
  Spanish: {
    env: { LC_ALL: '', LANG: 'es_ES.UTF-8' },
    rivers: ['danubio', 'ebro'],
    greeting: /Conectado a \S+~\w{4}, que tiene 1 par\./,
    add: 'añadir 12 -3.5',
    added: /value +-3\.5/,
    sum: 'suma',
    nodes: /2 nodos en/,
    share: 'compartir',
    shared: /\d+ B +listo +todos/,
    search: 'buscar',
    hit: / 1 +(\S+)\.txt +este nodo /,
    found: /1 archivo en .*bajar FILA/,
    begun: 'par',
    completed: /pares/,
    neighbour: /PAR .*ROL[\s\S]*~\w{4} .*vecino/,
    quit: 'salir'
  }
}

/** Control keys. */
const CTRL_C = '\x03'
const CTRL_D = '\x04'
const PROMPT = /p2pnode> /

/** BSD's `script` takes different arguments. */
const hasScript = /util-linux/.test(spawnSync('script', ['--version'], { encoding: 'utf8' }).stdout ?? '')
const skipNote = hasScript ? '' : ' (skipped: there is no `script` of util-linux to make a terminal)'

describe(`p2pnode console at a terminal${skipNote}`, function () {
  this.timeout(120_000)
  let net: Testnet
  let data: string

  before(async function () {
    if (!hasScript) this.skip()
    net = await Testnet.start({ nodes: 2, isolation: 'process' })
    data = join(net.node(0).folder, 'data')
    await net.node(1).addValues(undefined, ['100.25'])
  })

  after(() => net?.[Symbol.asyncDispose]())

  const open = (env: Record<string, string>, ...args: string[]) =>
    new Terminal(['--data', data, ...args], { TERM: 'xterm', ...env })

  afterEach(() =>
    net
      .node(0)
      .removeValues(undefined, 'all')
      .catch(() => undefined)
  )

  /** Adds and sums values, then shares the file `${river}.txt`, searches for it and downloads it. */
  async function runSession(words: Words, terminal: Terminal, river: string): Promise<void> {
    const file = await createFile(river)
    await terminal.shows(words.greeting)
    await terminal.shows(PROMPT)
    terminal.type(`${words.add}\r`)
    await terminal.shows(words.added)
    await terminal.shows(PROMPT)
    terminal.type(`${words.sum}\r`)
    assert.equal(await terminal.shows(/\n([\d.]+)\r/), '108.75')
    await terminal.shows(words.nodes)
    await terminal.shows(PROMPT)
    terminal.type(`${words.share} ${file}\r`)
    await terminal.shows(words.shared)
    await terminal.shows(PROMPT)
    terminal.type(`${words.search} ${river}\r`)
    assert.equal(await terminal.shows(words.hit), river)
    await terminal.shows(words.found)
    await terminal.shows(PROMPT)
    terminal.type('10 1\r')
    const path = await terminal.shows(/\n(\/.*)\r/)
    assert.equal(await readFile(path, 'utf8'), `the ${river}\n`)
    await terminal.shows(PROMPT)
  }

  /** Creates `${river}.txt` in a folder whose name contains a space, and returns its path. */
  async function createFile(river: string): Promise<string> {
    const folder = join(net.folder, 'my files')
    await mkdir(folder, { recursive: true })
    const path = join(folder, `${river}.txt`)
    await writeFile(path, `the ${river}\n`)
    return path
  }

  for (const [language, words] of Object.entries(LANGUAGES)) {
    it(`sums values, shares, finds and downloads files, and exits with 0, in ${language}`, async () => {
      await using terminal = open(words.env)
      await runSession(words, terminal, words.rivers[0])
      terminal.type(`${words.begun}\t`)
      await terminal.shows(words.completed)
      terminal.type('\r')
      await terminal.shows(words.neighbour)
      await terminal.shows(PROMPT)
      terminal.type(`${words.quit}\r`)
      assert.equal(await terminal.ends(), 0)
    })

    it(`runs a complete session on a dumb terminal without printing control characters, in ${language}`, async () => {
      await using terminal = open({ ...words.env, TERM: 'dumb' })
      await runSession(words, terminal, words.rivers[1])
      terminal.type('0\n')
      assert.equal(await terminal.ends(), 0)
      assert.doesNotMatch(terminal.shown, CONTROL)
    })
  }

  it('completes commands, paths and row numbers with Tab', async () => {
    const file = await createFile('elbe')
    await using terminal = open({})
    await terminal.shows(PROMPT)
    // A Tab in the middle of an input chunk counts as pasted text and does not trigger completion.
    terminal.type('sh\t')
    await terminal.shows(/share /)
    terminal.type(`${file.slice(0, -'be.txt'.length)}\t`)
    await terminal.shows(/elbe\.txt/)
    terminal.type('\r')
    await terminal.shows(/ready +all .*elbe\.txt/)
    terminal.type('search elbe\r')
    await terminal.shows(/1 file in/)
    await terminal.shows(PROMPT)
    terminal.type('get \t')
    await terminal.shows(/get 1/)
    terminal.type('\r')
    await terminal.shows(/\n\/.*elbe/)
    terminal.type(CTRL_C)
    assert.equal(await terminal.ends(), 130)
  })

  for (const term of ['xterm', 'dumb']) {
    it(`deletes the last typed character on Backspace (${term})`, async () => {
      await using terminal = open({ TERM: term })
      await terminal.shows(PROMPT)
      terminal.type('qux\x7fit\r')
      assert.equal(await terminal.ends(), 0)
    })

    it(`exits with 130 on Ctrl-C, and with 0 on Ctrl-D (${term})`, async () => {
      for (const [key, code] of [
        [CTRL_C, 130],
        [CTRL_D, 0]
      ] as const) {
        await using terminal = open({ TERM: term })
        await terminal.shows(PROMPT)
        terminal.type(key)
        assert.equal(await terminal.ends(), code)
      }
    })
  }

  it('prefers --lang to the locale', async () => {
    await using terminal = open(LANGUAGES.English!.env, '--lang', 'es')
    await terminal.shows(LANGUAGES.Spanish!.greeting)
    await terminal.shows(PROMPT)
    terminal.type(CTRL_D)
    assert.equal(await terminal.ends(), 0)
  })

  it('accepts input typed before the prompt appears', async () => {
    await using terminal = open({})
    terminal.type('add 1\nsum\nquit\n')
    assert.equal(await terminal.ends(), 0)
    assert.match(terminal.shown, /\n101\.25\r/)
  })

  it('reads commands from a pipe, and prints only their results to stdout', async () => {
    const child = spawn(process.execPath, [BIN, 'console', '--data', data, '--lang', 'en'], {
      stdio: ['pipe', 'pipe', 'pipe']
    })
    let out = ''
    child.stdout.setEncoding('utf8').on('data', (text: string) => (out += text))
    const closed = new Promise(resolve => child.once('close', resolve))
    child.stdin.end('add 1 2\nsum\nmean\nquit\nsum\n')
    assert.equal(await closed, 0)
    assert.equal(out, 'NAME   VALUE\nvalue      1\nvalue      2\n103.25\n34.4166666666666666666667\n')
  })

  it('starts its own node if none is running, stops that node on exit, and keeps added values for the next session', async () => {
    const flags = ['--data', join(net.folder, 'own'), '--no-lan', '--listen=127.0.0.1:0', '--api=127.0.0.1:0']
    const type = (input: string) =>
      spawnSync(process.execPath, [BIN, 'console', '--lang=en', ...flags], { input, encoding: 'utf8' })
    assert.match(type('value add 5 7\n').stderr, /this console started one/)
    const { status, stdout } = type('sum\n')
    assert.deepEqual([status, stdout], [0, '12\n'])
    assert.equal((await runCli([], ['status', ...flags.slice(0, 2)])).code, 7)
  })
})
