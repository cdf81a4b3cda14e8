/**
 * After an install: a package from git is built whole; a checkout, which runs its source, gets the page. npm runs this twice for a
 * package from git, at first as for a checkout.
 */
import { existsSync } from 'node:fs'

const isFromGit = Boolean(process.env.npm_package_resolved) && !existsSync('dist/program')
try {
  await import(isFromGit ? './build.mjs' : './page.mjs')
} catch (error) {
  if (isFromGit && error.code === 'ERR_MODULE_NOT_FOUND' && process.env.npm_config_global === 'true') {
    console.error('npm install -g does not fetch the tools that build a package from git. Run instead:')
    console.error('  npm pack git+URL && npm install -g ./p2pnode-*.tgz')
    process.exit(1)
  }
  // Without the development packages the node runs, and says that its page is not built.
  if (isFromGit || error.code !== 'ERR_MODULE_NOT_FOUND') throw error
}
