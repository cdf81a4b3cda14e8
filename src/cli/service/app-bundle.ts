/**
 * A macOS application that runs a shell script, with no window and no icon in the Dock.
 */
import { mkdir, writeFile } from 'node:fs/promises'
import { join } from 'node:path'
import { packageVersion } from '../../adapters/system/version.ts'
import { macIcon } from './icons.ts'
import { plistText } from './plist.ts'

export const BUNDLE_IDS = { archive: 'org.p2pnode.app', menu: 'org.p2pnode.open' } as const

export async function writeAppBundle(path: string, identifier: string, script: string): Promise<void> {
  const contents = join(path, 'Contents')
  for (const folder of ['MacOS', 'Resources']) await mkdir(join(contents, folder), { recursive: true })
  await writeFile(join(contents, 'MacOS', 'launch'), script, { mode: 0o755 })
  await writeFile(join(contents, 'Resources', 'icon.icns'), macIcon())
  const info = {
    CFBundleName: 'p2pnode',
    CFBundleIdentifier: identifier,
    CFBundlePackageType: 'APPL',
    CFBundleShortVersionString: packageVersion(),
    CFBundleExecutable: 'launch',
    CFBundleIconFile: 'icon.icns',
    LSUIElement: true,
    // Without this key, macOS prompts to install Rosetta to run a script.
    LSArchitecturePriority: ['arm64', 'x86_64'],
    NSLocalNetworkUsageDescription: 'p2pnode finds other nodes on your network and exchanges files with them.'
  }
  await writeFile(join(contents, 'Info.plist'), plistText(info))
}
