/**
 * Starts the given number of nodes concurrently on the default listen addresses, and prints the addresses of
 * each. This is a separate program so that it can run in a network namespace.
 */
import { mkdtemp, rm } from 'node:fs/promises'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { createNode } from '../../src/index.ts'

const folder = await mkdtemp(join(tmpdir(), 'p2pnode-at-once-'))
try {
  const starts = Array.from({ length: Number(process.argv[2]) }, (_, i) =>
    createNode({ data: join(folder, `data${i}`), downloads: join(folder, 'downloads'), lan: false })
  )
  const nodes = await Promise.all(starts)
  console.log(JSON.stringify(nodes.map(({ node }) => node.status().addresses)))
  await Promise.all(nodes.map(node => node.stop()))
} finally {
  await rm(folder, { recursive: true, force: true })
}
