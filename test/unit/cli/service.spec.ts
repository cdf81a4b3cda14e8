import assert from 'node:assert/strict'
import { mkdir, mkdtemp, readFile, rm, writeFile } from 'node:fs/promises'
import { tmpdir } from 'node:os'
import { dirname, join } from 'node:path'
import { PROGRAM_PATH } from '../../../src/cli/invocation.ts'
import { run } from '../../../src/cli/main.ts'
import { parseUnitFile, unitPath, unitText } from '../../../src/cli/service/systemd.ts'
import { EXIT_CODES } from '../../../src/client/exit-codes.ts'
import { aProcessContext, aTerminal } from '../../support/cli-context.ts'
import { requires } from '../../support/platform.ts'

describe('the service command', function () {
  requires(this, 'Linux')
  let folder: string

  before(async () => {
    folder = await mkdtemp(join(tmpdir(), 'p2pnode-unit-'))
    await writeFile(join(folder, 'p2pnode'), '')
  })

  after(() => rm(folder, { recursive: true }))

  /** Returns the unit's lines that set PATH and the command. */
  const command = (PATH: string, args: string[] = []) =>
    unitText(aProcessContext({ env: { PATH } }), args, '/opt/node 24/bin/node').match(
      /^(Environment="|ExecStart=).*$/gm
    )

  it('keeps the node running when the kernel kills its decoder', () => {
    assert.match(unitText(aProcessContext({}), []), /^OOMPolicy=continue$/m)
  })

  it('resolves p2pnode and Node through PATH at every start, so that an upgrade may move them', () => {
    assert.deepEqual(command(`/usr/bin:${folder}`), [
      `Environment="PATH=/opt/node 24/bin:/usr/bin:${folder}"`,
      'ExecStart=/usr/bin/env "p2pnode" "start" "--as-service"'
    ])
  })

  it('uses the full program path when run from a source checkout, and quotes arguments for systemd', () => {
    assert.deepEqual(command('/a$b%c', ['--name=$HOME "%h"\\\n']), [
      'Environment="PATH=/opt/node 24/bin:/a$b%%c"',
      `ExecStart=/usr/bin/env "${PROGRAM_PATH}" "start" "--as-service" "--name=$$HOME \\"%%h\\"\\\\\\x0a"`
    ])
  })

  it('reads back the program and flags from the systemd unit that it wrote', () => {
    const args = ['--data=/home/zoë/my data', '--name=$HOME "%h"\\x41\n', '']
    const entryWith = (PATH: string) => parseUnitFile(unitText(aProcessContext({ env: { PATH } }), args))
    assert.deepEqual(entryWith('/nowhere'), { program: PROGRAM_PATH, node: undefined, args })
    assert.deepEqual(entryWith(folder), { program: undefined, node: undefined, args })
  })

  it('exits with a code that is retried if its listen address is missing, unlike a typed command', async () => {
    // An address reserved for documentation, so no machine has it.
    const args = [`--data=${join(folder, 'data')}`, '--listen=/ip4/192.0.2.1/tcp/4801', '--no-lan']
    const exitCode = (flags: string[], env = {}) =>
      run(['start', ...flags, ...args], aProcessContext({ env, home: folder }))

    assert.equal(await exitCode([]), 2)
    assert.equal(await exitCode(['--as-service']), 4)
    assert.equal(await exitCode([], { XPC_SERVICE_NAME: 'p2pnode' }), 4)
    const released = unitText(aProcessContext(), args).replace(' "--as-service"', '')
    assert.equal(parseUnitFile(released).isOutdated, true)
  })

  it('is also retried if its API address is missing', async () => {
    const args = [
      `--data=${join(folder, 'data')}`,
      '--listen=127.0.0.1:0',
      '--api=192.0.2.1:4800',
      '--no-lan'
    ]
    const exitCode = (...flags: string[]) =>
      run(['start', ...flags, ...args], aProcessContext({ home: folder }))

    assert.deepEqual([await exitCode(), await exitCode('--as-service')], [2, 4])
  })

  it("writes a systemd unit that limits V8's young generation with --max-semi-space-size", () => {
    assert.match(
      unitText(aProcessContext(), [], '/node'),
      /^Environment=NODE_OPTIONS=--max-semi-space-size=8$/m
    )
  })

  it('puts the unit in the systemd user unit folder', () => {
    const home = '/home/ana'
    assert.equal(unitPath({ env: {}, home }), '/home/ana/.config/systemd/user/p2pnode.service')
    const env = { XDG_CONFIG_HOME: '/config' }
    assert.equal(unitPath({ env, home }), '/config/systemd/user/p2pnode.service')
  })

  it("names another data folder's service before it replaces it, and asks only in a terminal", async () => {
    const given = { env: { PATH: '/nowhere' }, home: folder }
    const unit = unitText(aProcessContext(given), ['--data=/srv/class'])
    await mkdir(dirname(unitPath(given)), { recursive: true })
    await writeFile(unitPath(given), unit)

    const script = aProcessContext(given)
    await run(['service', 'install'], script)
    assert.match(script.printed.err, /replaces the service of the data folder \/srv\/class.*systemd/s)

    assert.equal(
      await run(['service', 'install'], aProcessContext({ ...given, ...aTerminal('n') })),
      EXIT_CODES.usage
    )
    assert.equal(await readFile(unitPath(given), 'utf8'), unit)
  })

  for (const command of [['service'], ['service', 'install']]) {
    it(`reports on "${command.join(' ')}" that systemd is unavailable, and suggests a background start`, async () => {
      const context = aProcessContext({ env: { PATH: '/nowhere' }, cwd: join(PROGRAM_PATH, '../..') })
      assert.equal(await run(command, context), 1)
      assert.equal(
        context.printed.err,
        'p2pnode: systemd user services are not available: systemctl is not installed\n' +
          'to run a node without a terminal: bin/p2pnode start --background\n'
      )
    })
  }
})
