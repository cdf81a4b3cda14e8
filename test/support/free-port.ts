/**
 * Ports for nodes whose address must be known before they run.
 */
import { once } from 'node:events'
import { createServer } from 'node:net'

/** The range is below the ephemeral ports, which an outgoing connection could take at any moment. */
const FIRST = 20_000
const LAST = 32_000

/** Returns an unused loopback TCP port. The same port is never returned twice in one process. */
export async function freePort(): Promise<number> {
  for (;;) {
    const port = FIRST + Math.floor(Math.random() * (LAST - FIRST))
    if (allocated.has(port) || !(await isFree(port))) continue
    allocated.add(port)
    return port
  }
}

const allocated = new Set<number>()

async function isFree(port: number): Promise<boolean> {
  const server = createServer().listen(port, '127.0.0.1')
  try {
    await once(server, 'listening')
    return true
  } catch {
    // The port is in use, or binding it is not permitted.
    return false
  } finally {
    server.close()
  }
}
