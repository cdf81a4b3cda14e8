/**
 * Runs Syncthing on every host of a LAN, with static addresses. Discovery, relays, NAT traversal, upgrades
 * and reporting are off.
 */
import { mkdir, writeFile } from 'node:fs/promises'
import { join } from 'node:path'
import { eventually, type Lan } from '../src/testnet/index.ts'
import { runOn, spawnOn } from './lines/lab.ts'

/** The shortest delay that Syncthing allows; the default is 10 s. */
const WATCHER_DELAY_S = 1
const OPTIONS = {
  listenAddress: 'tcp://0.0.0.0:22000',
  globalAnnounceEnabled: false,
  localAnnounceEnabled: false,
  relaysEnabled: false,
  natEnabled: false,
  stunKeepaliveStartS: 0,
  autoUpgradeIntervalH: 0,
  urAccepted: -1,
  crashReportingEnabled: false,
  startBrowser: false,
  reconnectionIntervalS: 5,
  setLowPriority: false
}

export interface Syncthing {
  /** The process id of Syncthing on the first host. */
  pid: number
  /** Starts the other hosts. @returns their folders */
  startOthers(): Promise<string[]>
}

/** Resolves when the first host has scanned `original`. */
export async function startSyncthing(
  lan: Lan,
  folder: string,
  original: string,
  stack: AsyncDisposableStack
): Promise<Syncthing> {
  const members = await Promise.all(
    lan.hosts.map(async (host, i) => {
      const home = join(folder, `syncthing${i}`)
      await runOn(host, 'syncthing', 'generate', `--home=${home}`, '--no-default-folder')
      const id = (await runOn(host, 'syncthing', 'serve', `--home=${home}`, '--device-id')).trim()
      return { host, home, id, path: i === 0 ? original : join(home, 'copy') }
    })
  )
  const start = async ({
    host,
    home,
    path
  }: (typeof members)[number]): Promise<{ pid: number; log(): string }> => {
    await mkdir(join(path, '.stfolder'), { recursive: true })
    const type = path === original ? 'sendonly' : 'receiveonly'
    await writeFile(
      join(home, 'config.xml'),
      `<configuration version="36">
        <folder id="bench" path="${path}" type="${type}" fsWatcherEnabled="true" fsWatcherDelayS="${WATCHER_DELAY_S}" rescanIntervalS="3600">
          ${members.map(({ id }) => `<device id="${id}"/>`).join('')}
        </folder>
        ${members.map(each => `<device id="${each.id}"><address>tcp://${each.host.address}:22000</address></device>`).join('')}
        <gui enabled="false"/>
        <options>${Object.entries(OPTIONS)
          .map(([name, value]) => `<${name}>${value}</${name}>`)
          .join('')}</options>
      </configuration>`
    )
    // STMONITORED skips the monitor process, whose child would keep running after the monitor is killed.
    const child = stack.use(
      spawnOn(host, 'env', 'STMONITORED=1', 'syncthing', 'serve', `--home=${home}`, '--no-browser')
    )
    let log = ''
    child.stdout.on('data', text => {
      log += text
    })
    return { pid: child.pid as number, log: () => log }
  }
  const [author, ...followers] = members
  const { pid, log } = await start(author as (typeof members)[number])
  await eventually(async () => log().includes('Completed initial scan'), {
    within: 300_000,
    what: "Syncthing's scan"
  })
  const startOthers = async (): Promise<string[]> => {
    await Promise.all(followers.map(start))
    return followers.map(({ path }) => path)
  }
  return { pid, startOthers }
}
