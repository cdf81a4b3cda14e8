/**
 * Builds the program after an install. For a package installed from git, npm runs this twice, the first time
 * as if in a plain checkout.
 */
import { execFileSync } from 'node:child_process'
import { existsSync, lstatSync, mkdirSync, unlinkSync } from 'node:fs'
import { basename, join } from 'node:path'

const { env } = process
const isFromGit = Boolean(env.npm_package_resolved) && !existsSync('dist/program')
const isGlobalClone = env.npm_config_global === 'true' && basename(process.cwd()).startsWith('git-clone')

if (isGlobalClone && !existsSync('node_modules/esbuild')) {
  if (env._PACOTE_NO_PREPARE_ === undefined) buildForGlobalInstall()
} else {
  try {
    if (isFromGit || !env.npm_package_resolved) await import('./build.mjs')
  } catch (error) {
    // Without the dev dependencies, the node runs from source and reports that its web page is not built.
    if (isFromGit || error.code !== 'ERR_MODULE_NOT_FOUND') throw error
  }
}

/**
 * With `npm install -g git+URL`, npm's install inside its clone inherits `--global`. It fetches no build
 * tools, and links the target folder to the temporary clone. This undoes the link and builds the package.
 * `bundleDependencies` in package.json makes npm unpack the package before its dependencies, which would
 * otherwise be written through that link.
 */
function buildForGlobalInstall() {
  const npm = (...args) =>
    execFileSync(process.execPath, [env.npm_execpath, ...args, '--global=false', '--prefix=.'], {
      stdio: 'inherit'
    })
  try {
    const modules = process.platform === 'win32' ? 'node_modules' : 'lib/node_modules'
    const target = join(env.npm_config_global_prefix, modules, 'p2pnode')
    if (lstatSync(target, { throwIfNoEntry: false })?.isSymbolicLink()) {
      unlinkSync(target)
      mkdirSync(target)
    }
    npm('ci', '--ignore-scripts', '--include=dev')
    npm('run', 'build')
  } catch (error) {
    console.error(`${error.message}\nThis npm cannot build a global package from git. Run instead:`)
    console.error('  npm pack --allow-git=all git+URL\n  npm install -g ./p2pnode-*.tgz')
    process.exit(1)
  }
}
