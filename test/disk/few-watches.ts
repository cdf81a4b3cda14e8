/**
 * Shares more folders than the inotify watch limit allows, then raises the limit. Prints the share's warning
 * before and after, and the polled folders, as JSON. Must run in its own user namespace, so that the limit
 * affects no other process.
 */

import { writeFile } from 'node:fs/promises'
import { Scanner } from '../../src/adapters/files/share/scanner.ts'
import { ShareFixture } from './share-fixture.ts'

const LIMIT = '/proc/sys/user/max_inotify_watches'

await writeFile(LIMIT, '3')
const scanned = new Set<string | undefined>()
class RecordingScanner extends Scanner {
  override scan(...[root, options]: Parameters<Scanner['scan']>): ReturnType<Scanner['scan']> {
    scanned.add(options.inside)
    return super.scan(root, options)
  }
}
await using node = await ShareFixture.start({ checkMs: 20, ports: { scanner: new RecordingScanner() } })
for (const name of ['a', 'b', 'c', 'd', 'e', 'f']) await node.folder.write(`s/${name}/x.txt`, name)
await node.shares.share(node.folder.join('s'))
await node.scan()
const before = node.shares.list()[0]?.warning
scanned.clear()
await node.folder.write('s/f/polled.txt', 'polled')
node.aheadMs += 61_000
await node.until(() => node.paths.includes('s/f/polled.txt'))
const polled = [...scanned]
await writeFile(LIMIT, '100')
await node.scan()
const after = node.shares.list()[0]?.warning
await node.folder.write('s/f/new.txt', 'new')
await node.until(() => node.paths.includes('s/f/new.txt'))
console.log(JSON.stringify({ before, polled, after }))
