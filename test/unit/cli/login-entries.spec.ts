import assert from 'node:assert/strict'
import { spawnSync } from 'node:child_process'
import { existsSync } from 'node:fs'
import { mkdir, mkdtemp, readFile, rm, stat, writeFile } from 'node:fs/promises'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { PROGRAM_PATH } from '../../../src/cli/invocation.ts'
import { ICON_PATH, macIcon, windowsIcon } from '../../../src/cli/service/icons.ts'
import { startSessionAgent } from '../../../src/cli/service/launchd.ts'
import { LoginService } from '../../../src/cli/service/login-service.ts'
import { desktopEntry, menuEntryPath } from '../../../src/cli/service/menu-entry.ts'
import { isDisabled, runKeyCommand } from '../../../src/cli/service/run-key.ts'
import { checkStableProgramPath, stableNodePath } from '../../../src/cli/service/stable-paths.ts'
import { openClient } from '../../../src/client/client.ts'
import { aProcessContext } from '../../support/cli-context.ts'
import { requires } from '../../support/platform.ts'
import { parsedPlist } from '../../support/plist.ts'

describe('the login service (a LaunchAgent on macOS)', function () {
  requires(this, 'POSIX paths')
  let home: string
  let args: string[]

  beforeEach(async () => {
    home = await mkdtemp(join(tmpdir(), 'p2pnode-agent-'))
    args = [`--data=${home}/Zoë's <data> & more`, '--name=</array>"ana"']
    await launchctl('print) exit 113')
  })

  afterEach(() => rm(home, { recursive: true }))

  /**
   * Writes a fake launchctl.
   *
   * @param cases - branches of a shell `case` over its subcommand
   */
  const launchctl = (...cases: string[]) =>
    writeFile(join(home, 'launchctl'), `#!/bin/sh\ncd "$HOME"\ncase $1 in ${cases.join(';;')};; esac`, {
      mode: 0o755
    })
  const contextOf = (
    dataFolder = args[0]!.slice('--data='.length),
    env = {},
    platform: NodeJS.Platform = 'darwin'
  ) => {
    const proc = aProcessContext({
      platform,
      home,
      env: { ...env, HOME: home, PATH: `${home}:/usr/bin:/bin` }
    })
    const { signal } = proc
    return {
      proc,
      dataFolder,
      signal,
      out: { warn: assert.fail },
      client: () => openClient(dataFolder, signal)
    } as never
  }
  const serviceOf = (dataFolder?: string) => new LoginService(contextOf(dataFolder))
  const EXITS_IMMEDIATELY = [
    'bootstrap) cp "$3" loaded',
    'print) [ -e loaded ] || exit 113; echo last exit code = 0'
  ]

  /** Installs the login entry as if the installation in `folder` had written it. */
  async function installFrom(folder: string, version?: string): Promise<LoginService> {
    const service = serviceOf()
    await service.install(args)
    const text = await readFile(service.manager.location, 'utf8')
    await writeFile(service.manager.location, text.replace(PROGRAM_PATH, join(home, folder, 'bin/p2pnode')))
    if (version !== undefined) {
      await mkdir(join(home, folder, 'bin'), { recursive: true })
      await writeFile(join(home, folder, 'bin/p2pnode'), '')
      await writeFile(join(home, folder, 'package.json'), JSON.stringify({ version }))
    }
    return service
  }

  it('is a property list that starts the node at login with the given flags', async function () {
    const service = serviceOf()
    await service.install(args)
    assert.equal(service.manager.location, join(home, 'Library/LaunchAgents/p2pnode.plist'))
    const { ProgramArguments, RunAtLoad, KeepAlive } = parsedPlist(this, service.manager.location)
    assert.deepEqual([RunAtLoad, KeepAlive], [true, { SuccessfulExit: false }])
    assert.deepEqual(
      [ProgramArguments[0], ...ProgramArguments.slice(2, 4)],
      [stableNodePath(), PROGRAM_PATH, 'start']
    )
    assert.deepEqual(ProgramArguments.slice(-2), args)
    assert.deepEqual(await service.entryForDataFolder(), {
      node: stableNodePath(),
      program: PROGRAM_PATH,
      args
    })
  })

  it('is installed and removed together with an application bundle', async function () {
    const service = serviceOf()
    await service.install(args)
    const app = menuEntryPath({ platform: 'darwin', env: {}, home })
    const info = parsedPlist(this, join(app, 'Contents/Info.plist'))
    assert.ok(existsSync(join(app, 'Contents/Resources', info.CFBundleIconFile)))
    const script = await readFile(join(app, 'Contents/MacOS', info.CFBundleExecutable), 'utf8')
    const { stdout } = spawnSync('sh', ['-c', script.replace('exec ', "printf '%s\\n' ")], {
      encoding: 'utf8'
    })
    const data = args[0]!.slice('--data='.length)
    assert.deepEqual(stdout.split('\n'), [
      stableNodePath(),
      PROGRAM_PATH,
      'open',
      '--desktop',
      '--data',
      data,
      ''
    ])
    await service.uninstall()
    assert.deepEqual([app, service.manager.location].filter(existsSync), [])
  })

  for (const [what, version] of [
    ['has moved', undefined],
    ['is older', '0.2.0']
  ])
    it(`is repaired if its program ${what}`, async () => {
      const service = await installFrom('old', version)
      await service.repair()
      assert.deepEqual(await service.entryForDataFolder(), {
        node: stableNodePath(),
        program: PROGRAM_PATH,
        args
      })
    })

  it('stays disabled after a repair if the user disabled it, and can be enabled again explicitly', async () => {
    const service = await installFrom('moved')
    await launchctl('enable) touch on', `print-disabled) [ -e on ] || echo '"p2pnode" => disabled'`)
    await service.repair()
    const login = service.api(() => args)
    assert.deepEqual([(await login.state()).on, (await login.set(true)).on], [false, true])
  })

  for (const code of [112, 125])
    it(`suggests "start --background", and can still be uninstalled, when there is no desktop session (launchctl exit code ${code})`, async () => {
      await launchctl(`*) exit ${code}`)
      const service = serviceOf()
      await service.install(args)
      await assert.rejects(service.start(), /start --background/)
      await service.manager.stop()
      await service.uninstall()
      assert.equal((await service.manager.state()).installed, false)
    })

  it('reports a failed start if the node exits with 0 before becoming ready', async () => {
    await launchctl(...EXITS_IMMEDIATELY)
    await serviceOf().install(args)
    await assert.rejects(serviceOf().start(), /did not start; see its log/)
  })

  it('runs a node that the desktop launcher requests with KeepAlive off, and does not register that node to start at login', async function () {
    await launchctl(...EXITS_IMMEDIATELY)
    await startSessionAgent(contextOf(), args, async () => false)
    const agent = parsedPlist(this, join(home, 'loaded'))
    assert.deepEqual([agent.ProgramArguments.slice(-2), agent.KeepAlive], [args, false])
    assert.ok(agent.AssociatedBundleIdentifiers.includes('org.p2pnode.app'))
    assert.equal(await serviceOf().entryForDataFolder(), undefined)
  })

  const PROXY = { https_proxy: 'http://ana:s%40"$\\<&@proxy:3128', NO_PROXY: 'a, b' }

  it('stores proxy variables in the profile on Windows, until the service is removed', async () => {
    await writeFile(join(home, 'reg'), '#!/bin/sh\n', { mode: 0o755 })
    const service = new LoginService(contextOf(undefined, { NO_PROXY: 'c' }, 'win32'))
    await service.manager.write(args, PROXY)
    assert.deepEqual(await service.nodeEnvVariables(), { ...PROXY, NO_PROXY: 'c' })
    assert.deepEqual(await new LoginService(contextOf('/other', {}, 'win32')).nodeEnvVariables(), {})
    await service.manager.remove()
    assert.deepEqual(await service.manager.envVariables(), {})
  })

  for (const [platform, file] of [
    ['darwin', 'Library/LaunchAgents/p2pnode.plist'],
    ['linux', '.config/systemd/user/p2pnode.env']
  ] as const)
    it(`stores proxy variables in a private file that survives upgrades, until the service is removed (${platform})`, async () => {
      await writeFile(join(home, 'systemctl'), '#!/bin/sh\n', { mode: 0o755 })
      const from = (env = {}) => new LoginService(contextOf(undefined, env, platform))
      const { manager } = from()
      const path = join(home, file)
      await from().installAndEnable(args)
      await from({ ...PROXY, NODE_EXTRA_CA_CERTS: 'ca.pem', TOKEN: 'other' }).installAndEnable(args)
      await from().install(args)
      assert.equal((await stat(path)).mode & 0o777, 0o600)
      assert.deepEqual(await manager.envVariables(), {
        ...PROXY,
        NODE_EXTRA_CA_CERTS: join(aProcessContext().cwd, 'ca.pem')
      })
      if (platform === 'linux') {
        const unit = await readFile(manager.location, 'utf8')
        assert.ok(unit.includes(`EnvironmentFile=-${path}\n`) && !unit.includes('proxy:3128'))
        const { stdout } = spawnSync('sh', ['-c', '. "$0"; printf %s "$https_proxy"', path])
        assert.equal(String(stdout), PROXY.https_proxy)
      }
      await from().installAndEnable(args, { BASE: '/srv', UNSET: '' })
      assert.deepEqual(await manager.envVariables(), { BASE: '/srv', UNSET: '' })
      await from().installAndEnable(args)
      assert.deepEqual(await manager.envVariables(), {})
      await from(PROXY).installAndEnable(args)
      await from().uninstall()
      assert.equal(existsSync(path), false)
    })

  it('passes its stored proxy variables to a node that the desktop launcher starts', async function () {
    await launchctl(...EXITS_IMMEDIATELY)
    await new LoginService(contextOf(undefined, PROXY)).installAndEnable(args)
    await startSessionAgent(contextOf(), args, async () => false)
    assert.deepEqual(parsedPlist(this, join(home, 'loaded')).EnvironmentVariables, PROXY)
  })

  it("prefers Homebrew's version-independent Node.js path, and refuses a program path in Gatekeeper's temporary folder", async () => {
    const [versioned, linked] = [
      join(home, 'Cellar/node@24/24.15.0_1/bin/node'),
      join(home, 'opt/node@24/bin/node')
    ]
    assert.equal(stableNodePath(versioned), versioned)
    await mkdir(linked, { recursive: true })
    assert.equal(stableNodePath(versioned), linked)
    assert.throws(
      () => checkStableProgramPath('/private/var/T/AppTranslocation/1/d/p2pnode.app'),
      /to Applications/
    )
  })

  it('is not changed by an older program, or by the node of another data folder', async () => {
    const newer = await installFrom('new', '10.0.0')
    await newer.repair()
    assert.equal((await newer.entryForDataFolder())?.program, join(home, 'new/bin/p2pnode'))
    const moved = await installFrom('moved')
    await serviceOf(join(home, 'other')).repair()
    assert.equal((await moved.entryForDataFolder())?.program, join(home, 'moved/bin/p2pnode'))
  })
})

describe('the desktop entry', () => {
  it('quotes each argument of its Exec line, and then escapes backslashes and newlines in the whole line', () => {
    const text = desktopEntry(['/opt/a b/node', '100% "$x" \\\nName=y'], '/opt/icon.png')
    assert.match(text, /^Icon=\/opt\/icon\.png\nTerminal=false$/m)
    assert.equal(/^Exec=(.*)$/m.exec(text)?.[1], String.raw`"/opt/a b/node" "100%% \\"\\$x\\" \\\\\nName=y"`)
  })
})

describe('the Windows Run registry key', () => {
  it('recognises an entry that Task Manager has disabled', () => {
    const disabled = ['00', '02', '03', '06', '07'].filter(byte =>
      isDisabled(`    p2pnode    REG_BINARY    ${byte}0000001B`)
    )
    assert.deepEqual([disabled, isDisabled(undefined)], [['03', '07'], false])
  })

  it('quotes the Node.js path and the program path, and refuses a command that is too long for Windows to run', () => {
    assert.equal(
      runKeyCommand('C:\\a b\\node.exe', 'C:\\a b\\p'),
      '"C:\\a b\\node.exe" "C:\\a b\\p" service run'
    )
    assert.throws(() => runKeyCommand('node.exe', 'x'.repeat(250)), /move the program to a shorter path/)
  })
})

describe('the icon', () => {
  it('is a 256-pixel PNG, at the offset and length that the ICO and ICNS headers specify', async () => {
    const png = await readFile(ICON_PATH)
    assert.deepEqual([png.readUInt32BE(16), png.readUInt32BE(20)], [256, 256])
    const [ico, icns] = [windowsIcon(), macIcon()]
    assert.deepEqual([ico.readUInt32LE(14), ico.subarray(ico.readUInt32LE(18))], [png.length, png])
    assert.deepEqual([icns.toString('latin1', 0, 4), icns.readUInt32BE(4)], ['icns', icns.length])
    assert.deepEqual([icns.toString('latin1', 8, 12), icns.readUInt32BE(12)], ['ic08', png.length + 8])
  })
})
