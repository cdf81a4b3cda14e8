/**
 * A sender with `keep`, and receivers that verify what they saved. Every node uploads at 2 MB/s.
 */
import assert from 'node:assert/strict'
import { randomBytes } from 'node:crypto'
import { chmod, readFile, stat, utimes } from 'node:fs/promises'
import { dirname, join } from 'node:path'
import type { NodeOptions, RunningNode } from '../../src/daemon.ts'
import { PROTOCOL_IDS } from '../../src/wire/index.ts'
import type { LocalNodes } from './local-nodes.ts'
import { getSent, send } from './send-nodes.ts'

const RATE = 2_000_000
const DATE = new Date('2020-02-02')
export const uploadedBy = ({ node }: RunningNode) => node.stats().traffic?.[`sent ${PROTOCOL_IDS.file}`] ?? 0

export async function startRoom(nodes: LocalNodes, sizes: number[], options: Array<Partial<NodeOptions>>) {
  const common = { dial: true, uploadRate: RATE }
  const sender = await nodes.start('teacher', [], common)
  const receivers = await Promise.all(
    options.map((more, i) => nodes.start(`s${i}`, [sender], { ...common, ...more }))
  )

  const contents = sizes.map(size => randomBytes(size))
  const paths = await Promise.all(contents.map((bytes, i) => nodes.write(`Photos/${i}.jpg`, bytes)))
  for (const path of paths) await Promise.all([utimes(path, DATE, DATE), chmod(path, 0o600)])
  const { mode } = await stat(paths[0]!)
  const sent = await send(sender, sizes.length === 1 ? paths : [dirname(paths[0]!)], true)

  const receive = async (receiver: RunningNode) => {
    const { path } = await getSent(receiver, sent.code)
    for (const [i, bytes] of contents.entries()) {
      const file = sizes.length === 1 ? path : join(path, `${i}.jpg`)
      assert.ok(bytes.equals(await readFile(file)))
      assert.partialDeepStrictEqual({ ...(await stat(file)) }, { mode, mtimeMs: DATE.getTime() })
    }
    assert.deepEqual(receiver.node.entries(), [])
  }
  return { sender, receivers, sent, receive }
}
