/**
 * From the options of a node back to its command line, for a node that another program starts. Paths are absolute, and
 * defaults are left out.
 */
import { type DaemonOptions, settingsOf } from './options.ts'
import { SETTING_ROWS } from './settings.ts'

/** The settings that `startArguments` leaves out, because other users can read a command line. */
export function startVariables({ join }: Partial<DaemonOptions>): Record<string, string> {
  return join === undefined ? {} : { P2PNODE_JOIN: join }
}

export function startArguments(options: Partial<DaemonOptions>): string[] {
  const settings = settingsOf(options)
  const flags = SETTING_ROWS.flatMap(({ key, name, argument, format = String, default: usual, isSecret }) => {
    const value = settings[key]
    if (value == null || value === usual || isSecret) return []
    // As --downloads, the default folder would override a saved one.
    if (key === 'downloads' && options.fixedBy && !options.fixedBy[key]) return `--default-downloads=${value}`
    // One word each, so that no value is taken for a flag.
    return argument === undefined ? `--no-${name}` : [value].flat().map(each => `--${name}=${format(each)}`)
  })
  return [
    ...(options.data === undefined ? [] : [`--data=${options.data}`]),
    ...flags,
    ...(options.sharesFromFile ? ['--shares-from-file'] : []),
    ...(options.protectedHome === '' ? ['--yes'] : [])
  ]
}
