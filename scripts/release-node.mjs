/**
 * Checks and unpacks the Node.js binary for a release archive. The Node packages on npm can lag behind
 * security releases, so an official archive can replace them.
 */
import { execFileSync } from 'node:child_process'
import { hash } from 'node:crypto'
import * as fs from 'node:fs'
import { join } from 'node:path'
import { isOlderVersion } from '../src/adapters/system/version.ts'

export class Refusal extends Error {}

/**
 * Throws unless `version` is `current` or a later release of the same major version. A higher major version
 * may predate the current security fixes.
 */
export function checkCurrent(target, version, current) {
  const [major] = current.split('.')
  if (version.startsWith(`${major}.`) && !isOlderVersion(version, current)) return
  const file = `node-v${current}-${target}.${target.startsWith('win') ? 'zip' : 'tar.gz'}`
  throw new Refusal(
    `${target}: cannot package Node ${version}; a release needs ${current} or a later ${major}.x\n` +
      `download ${file} and SHASUMS256.txt from https://nodejs.org/dist/v${current}/, then run:\n` +
      `  npm run release -- ${target} --node ${file} --sha256 CHECKSUM`
  )
}

/** Verifies an archive from nodejs.org, and unpacks it into a new folder. */
export function officialNode(target, archive, checksum, into) {
  if (!fs.existsSync(archive)) throw new Refusal(`${archive} does not exist`)
  if (hash('sha256', fs.readFileSync(archive)) !== checksum.toLowerCase())
    throw new Refusal(`${archive} does not match the checksum; download it again`)
  fs.mkdirSync(into)
  const [program, flag] = archive.endsWith('.zip') ? ['unzip', '-q'] : ['tar', '-xf']
  execFileSync(program, [flag, archive], { cwd: into })
  const [top = ''] = fs.readdirSync(into)
  const [, version, system] = /^node-v(\d+\.\d+\.\d+)-(.+)$/.exec(top) ?? []
  if (system !== target)
    throw new Refusal(`${archive} is not a Node archive for ${target}: it contains ${top}`)
  const binary = join(into, top, target.startsWith('win') ? 'node.exe' : 'bin/node')
  return { version, binary, licence: join(into, top, 'LICENSE') }
}
