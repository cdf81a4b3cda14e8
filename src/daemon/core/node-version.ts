/**
 * Rejects an unsupported Node.js version with a clear message. The library's entry points import this module
 * first.
 */

const [major = 0, minor = 0] = process.versions.node.split('.').map(Number)
/** Node 25 got the SQLite features and fixes of 24.15 only in 25.9. */
const NEEDED = major === 25 ? ([25, 9] as const) : ([24, 15] as const)

if (major < NEEDED[0] || (major === NEEDED[0] && minor < NEEDED[1]))
  throw new Error(
    `the p2pnode library needs Node ${NEEDED.join('.')} or newer, but the current version is ${process.versions.node}. Install it from https://nodejs.org, or use the copy that p2pnode installed: npx node FILE`
  )

export {}
