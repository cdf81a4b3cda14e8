/**
 * The unit file of a node that systemd runs for a user: systemd.service(5), systemd.syntax(7).
 */
import { dirname, join } from 'node:path'
import { HEAP_FLAG } from '../adapters/os/programs.ts'
import { EXIT } from '../client/exit-codes.ts'
import { invocation, PROGRAM, shellFolders } from './invocation.ts'
import type { World } from './world.ts'

export const UNIT = 'p2pnode.service'

/** Where the systemd of a user looks for units: systemd.unit(5). */
export function unitPath({ env, home }: Pick<World, 'env' | 'home'>): string {
  const config = env.XDG_CONFIG_HOME?.startsWith('/') ? env.XDG_CONFIG_HOME : join(home, '.config')
  return join(config, 'systemd', 'user', UNIT)
}

/**
 * The command is found at every start, in the PATH of whoever installed it: an upgrade may move p2pnode, and Node. The
 * Node of today comes first, and when it has gone any other will do, because bin/p2pnode finds a newer one.
 */
export function unitText(world: World, args: readonly string[], node = process.execPath): string {
  const program = invocation(world) === 'p2pnode' ? 'p2pnode' : PROGRAM
  const path = [dirname(node), ...shellFolders(world.env)].join(':')
  // In a command $ begins a variable.
  const command = [program, 'start', ...args].map(word => quoted(word).replaceAll('$', '$$$$'))
  return `[Unit]
Description=p2pnode: share, find and fetch files with nobody in the middle

[Service]
Environment=${quoted(`PATH=${path}`)}
Environment=NODE_OPTIONS=${HEAP_FLAG}
ExecStart=/usr/bin/env ${command.join(' ')}
Restart=on-failure
RestartSec=10
# Do not retry after an invalid flag, or when another node uses the data folder.
RestartPreventExitStatus=${EXIT.usage}

[Install]
WantedBy=default.target
`
}

/** One word; % begins a specifier in quotes, too. */
function quoted(word: string): string {
  const escaped = word
    .replace(/["\\]/g, char => `\\${char}`)
    .replace(/\p{Cc}/gu, char => `\\x${char.charCodeAt(0).toString(16).padStart(2, '0')}`)
    .replaceAll('%', '%%')
  return `"${escaped}"`
}
