/**
 * `send --web` as phones and download managers use it.
 */

import assert from 'node:assert/strict'
import { randomBytes } from 'node:crypto'
import { chmod, mkdir, utimes, writeFile } from 'node:fs/promises'
import { dirname, join } from 'node:path'
import type { RunningNode } from '../../src/daemon.ts'
import { SEND_IDLE_TIMEOUT_MS } from '../../src/node/features/send/send-session.ts'
import { requires } from '../support/platform.ts'
import { zipEntries } from '../support/zip-entries.ts'
import { LocalNodes } from './local-nodes.ts'
import { receiverOf, type Sent, send } from './send-nodes.ts'

describe('a file transfer to a browser', () => {
  let nodes: LocalNodes
  let ann: RunningNode
  let skippedMs = 0
  before(async () => {
    nodes = await LocalNodes.inMemory()
    ann = await nodes.start('ann', [], { clock: { now: () => Date.now() + skippedMs } })
  })
  after(() => nodes[Symbol.asyncDispose]())

  const offer = (path: string): Promise<Sent> => send(ann, [path], false, { web: true })
  async function request(
    { url }: Sent,
    headers: Record<string, string> = {}
  ): Promise<{ status: number; etag: string; body: Buffer }> {
    const response = await fetch(`${url}/file`, { headers })
    return {
      status: response.status,
      etag: response.headers.get('etag') ?? '',
      body: Buffer.from(await response.arrayBuffer())
    }
  }

  for (const content of ['ticket', '']) {
    it(`serves a file of ${content.length} bytes repeatedly, and ends after the idle timeout`, async () => {
      const sent = await offer(await nodes.write(`ticket${content.length}`, content))
      for (let i = 0; i < 3; i++) {
        assert.equal((await request(sent)).body.toString(), content)
        await receiverOf(sent, ({ hasAll, isThere }) => hasAll && !isThere)
        skippedMs += SEND_IDLE_TIMEOUT_MS / 2
      }
      using _ = setInterval(() => {
        skippedMs += SEND_IDLE_TIMEOUT_MS
      }, 50)
      assert.equal((await sent.ended).receivers[0]?.isBrowser, true)
      await assert.rejects(request(sent))
      assert.partialDeepStrictEqual(ann.node.uploadHistory().history, [
        { kind: 'browser', names: ['ticket6'], bytes: 18 }
      ])
    })
  }

  it('keeps modes, dates and empty folders in an archive whose ranges are fetched in any order', async function () {
    requires(this, 'POSIX tools')
    const folder = dirname(await nodes.write('tool/ñ.bin', randomBytes(1_500_000)))
    await chmod(await nodes.write('tool/run.sh', '#!/bin/sh'), 0o755)
    await chmod(await nodes.write('tool/.diary', 'x'), 0o600)
    await utimes(await nodes.write('tool/old', 'x'), 86_400, 86_400)
    await utimes(await nodes.write('tool/future', 'x'), 5e9, 5e9)
    await mkdir(join(folder, 'empty'))
    const sent = await offer(folder)
    const tail = await request(sent, { range: 'bytes=1200000-' })
    assert.equal((await receiverOf(sent, ({ isThere }) => !isThere)).hasAll, false)
    const head = await request(sent, { range: 'bytes=0-1199999', 'if-range': tail.etag })
    await receiverOf(sent, ({ hasAll }) => hasAll)
    const entries = await zipEntries(await nodes.write('tool.zip', Buffer.concat([head.body, tail.body])))
    assert.deepEqual(
      Object.keys(entries),
      ['.diary', 'empty/', 'future', 'old', 'run.sh', 'ñ.bin'].map(name => `tool/${name}`)
    )
    assert.deepEqual([entries['tool/run.sh']?.mode, entries['tool/.diary']?.mode], [0o755, 0o600])
    assert.deepEqual(
      [entries['tool/old']?.year, entries['tool/future']?.year],
      [1980, new Date().getFullYear()]
    )
  })

  it('gives the entries of an archive portable, unique names', async function () {
    requires(this, 'POSIX tools')
    const folder = dirname(await nodes.write('names/a:b.txt', 'x'))
    await nodes.write('names/a_b.txt', 'xx')
    await mkdir(join(folder, 'a?'))
    const { body } = await request(await offer(folder))
    assert.deepEqual(
      Object.keys(await zipEntries(await nodes.write('names.zip', body))),
      ['a_b (2).txt', 'a_/', 'a_b.txt'].map(name => `names/${name}`)
    )
  })

  it('refuses to resume an archive after a file changed', async () => {
    await nodes.write('notes/a', 'a')
    const path = await nodes.write('notes/b', 'b')
    const sent = await offer(dirname(path))
    const { etag } = await request(sent, { range: 'bytes=0-20' })
    await writeFile(path, 'edited')
    const resume = { range: 'bytes=21-', 'if-range': etag }
    const refused = await request(sent, resume)
    assert.equal(refused.status, 503)
    assert.match(refused.body.toString(), /notes\/b changed/)
    await assert.rejects(sent.ended, /notes\/b changed/)
    assert.equal((await request(await offer(dirname(path)), resume)).status, 200)
  })
})
