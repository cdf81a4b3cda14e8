/**
 * Loads what a node is made of, for the commands that run one. All others need none of it.
 */
import type { runDaemon } from '../daemon.ts'

export async function loadDaemon(): Promise<typeof runDaemon> {
  const daemon = await import('../daemon.ts')
  // Received bytes lie outside V8's heap and would pile up between two collections (decision 19). Set before the node runs, and after
  // loading: with any flag changed, Node compiles its own modules anew.
  process.getBuiltinModule('node:v8').setFlagsFromString('--minor-gc-task-trigger=10')
  return daemon.runDaemon
}
