/**
 * Checks the open-file limit before a large network starts, which would otherwise fail after minutes, with an
 * obscure error.
 */

/** A node keeps five files open, and more while it scans or downloads. */
const FILES_PER_NODE = 6
const FILES_PER_PROCESS = 100
/**
 * The usual lowest limit is 256. Reading the limit takes a moment, so networks that fit in it skip the check.
 */
const ALWAYS_AVAILABLE = 256

/** @throws Error if this process cannot open the files of so many in-memory nodes */
export function checkOpenFileLimit(nodes: number): void {
  const needed = FILES_PER_PROCESS + FILES_PER_NODE * nodes
  const limit = needed > ALWAYS_AVAILABLE ? openFileLimit() : undefined
  if (limit === undefined || limit >= needed) return

  // Node.js has already raised the soft limit to the hard one, which only root can raise.
  const raised = 2 ** Math.ceil(Math.log2(needed))
  const asRoot =
    process.platform === 'linux' ? `, or if that is refused: sudo prlimit --pid $$ --nofile=${raised}` : ''
  throw new Error(
    `${nodes} nodes need about ${needed} open files, but the limit is ${limit}; raise it in your shell with: ulimit -n ${raised}${asRoot}`
  )
}

/** Undefined if there is no limit, as on Windows. */
function openFileLimit(): number | undefined {
  const report = process.report as typeof process.report & { excludeNetwork: boolean }
  const { excludeNetwork } = report
  report.excludeNetwork = true
  const { userLimits } = report.getReport() as { userLimits?: { open_files?: { soft: number | string } } }
  report.excludeNetwork = excludeNetwork

  const limit = userLimits?.open_files?.soft
  return typeof limit === 'number' ? limit : undefined
}
