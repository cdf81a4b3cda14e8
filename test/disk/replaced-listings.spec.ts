import assert from 'node:assert/strict'
import { rename, rm } from 'node:fs/promises'
import * as fc from 'fast-check'
import { DirectoryVerifier, decodeDirectoryNode, sha256 } from '../../src/content/index.ts'
import { MAX_RETAINED_BYTES, RETAINED_MS } from '../../src/node/network/library/replaced-listings.ts'
import { cidOf, onlyShare, ShareFixture } from './share-fixture.ts'

/** Returns the names in a folder version as a peer verifies them, or undefined if it is not served. */
async function namesIn(net: ShareFixture, cid: string, peer = 'ann'): Promise<string[] | undefined> {
  const served = await net.served.find(cid, peer)
  if (served === undefined) return undefined

  const verifier = new DirectoryVerifier(cid)
  for (const node of await served.innerNodes()) verifier.add(node)
  assert.ok(verifier.done)
  return verifier.entries.map(({ name }) => name).sort()
}

async function publish(net: ShareFixture, files: Record<string, string>): Promise<string> {
  for (const [path, text] of Object.entries(files)) await net.folder.write(`s/${path}`, text)
  if (net.shares.list().length === 0) await net.shares.share(net.folder.join('s'), { to: ['ann'] })
  await net.scan()
  return onlyShare(net).cid as string
}

const longName = (i: number): string => `${i}`.padEnd(240, '-')
const longNames = (count: number): Record<string, string> =>
  Object.fromEntries(Array.from({ length: count }, (_, i) => [longName(i), '']))

describe('The listing of a replaced folder version', () => {
  it("stays fetchable for 30 s for the share's audience, but a deleted or replaced file does not", async () => {
    await using net = await ShareFixture.start()
    const first = await publish(net, { a: 'old', gone: 'deleted', 'sub/b': 'b' })
    const sub = (await net.shares.locate(net.folder.join('s/sub'))).cid
    net.aheadMs += 2 * RETAINED_MS

    await rm(net.folder.join('s/gone'))
    await publish(net, { a: 'newer', 'sub/c': 'c' })
    net.aheadMs += RETAINED_MS / 2
    assert.deepEqual([await namesIn(net, first), await namesIn(net, sub)], [['a', 'gone', 'sub'], ['b']])
    assert.equal(await namesIn(net, first, 'bob'), undefined)
    for (const text of ['old', 'deleted']) assert.equal(await net.served.find(cidOf(text), 'ann'), undefined)

    net.aheadMs += RETAINED_MS / 2
    assert.deepEqual([await namesIn(net, first), await namesIn(net, sub)], [undefined, undefined])
  })

  it('is served unless one of its files has been hidden since, in random histories', async () => {
    const kinds = ['add', 'add', 'edit', 'delete', 'rename', 'ignore', 'secret'] as const
    const step = fc.record({ kind: fc.constantFrom(...kinds), choice: fc.nat(20) })

    await fc.assert(
      fc.asyncProperty(fc.array(step, { minLength: 4, maxLength: 6 }), async steps => {
        await using net = await ShareFixture.start()
        const names = new Set([...'abcdef', 'año'].map(name => `${name}.pem`))
        const ignored: string[] = []
        const first = await publish(net, Object.fromEntries([...names].map(name => [name, name])))
        const versions = new Map<string, string[] | undefined>([[first, [...names].sort()]])

        for (const [i, { kind, choice }] of steps.entries()) {
          const name = [...names][choice % names.size] as string
          const files = {
            add: { [`new ${i}.pem`]: `text ${i}` },
            edit: { [name]: `edit ${i}` },
            delete: {},
            rename: {},
            ignore: { '.p2pignore': [...ignored, name].join('\n') },
            secret: { [name]: `-----BEGIN OPENSSH PRIVATE KEY-----\n${'A'.repeat(400)}\n` }
          }[kind] as Record<string, string>

          if (kind === 'delete') await rm(net.folder.join(`s/${name}`))
          if (kind === 'rename') await rename(net.folder.join(`s/${name}`), net.folder.join(`s/new ${i}.pem`))
          if (kind === 'add' || kind === 'rename') names.add(`new ${i}.pem`)
          if (kind !== 'add' && kind !== 'edit') names.delete(name)
          if (kind === 'ignore') ignored.push(name)
          if (kind === 'ignore' || kind === 'secret')
            for (const cid of versions.keys()) versions.set(cid, undefined)

          versions.set(await publish(net, files), [...names].sort())
          for (const [cid, expected] of versions) assert.deepEqual(await namesIn(net, cid), expected)
        }
      }),
      { numRuns: 4 }
    )
  })

  it('gives no access to a subfolder that has become a restricted share, and ends with its share', async () => {
    await using net = await ShareFixture.start()
    await net.folder.write('s/exam/answers', '42')
    await net.shares.share(net.folder.join('s'))
    const first = await publish(net, { a: 'a' })
    const second = await publish(net, { b: 'b' })
    assert.deepEqual(await namesIn(net, first), ['a', 'exam'])

    await rename(net.folder.join('s/exam'), net.folder.join('exam'))
    await net.shares.share(net.folder.join('exam'), { to: ['bob'] })
    await net.scan()
    assert.equal(await net.served.find(cidOf('42'), 'ann'), undefined)

    await net.shares.unshare(net.folder.join('s'))
    assert.deepEqual([await namesIn(net, first), await namesIn(net, second)], [undefined, undefined])
  })

  it('is served whole and shard by shard for a sharded folder', async () => {
    await using net = await ShareFixture.start()
    const files = longNames(1_200)
    const first = await publish(net, files)
    await rm(net.folder.join(`s/${longName(7)}`))
    const second = await publish(net, { one: '1' })
    await publish(net, { two: '2', [longName(8)]: 'edited' })

    assert.deepEqual(await namesIn(net, first), Object.keys(files).sort())
    assert.equal((await namesIn(net, second))?.length, 1_200)

    const served = await net.served.find(first, 'ann')
    const { shards } = decodeDirectoryNode((await served?.directoryNode?.([])) as Uint8Array)
    assert.ok(shards.length > 100)
    for (const { name, digest } of shards) {
      const shard = await served?.directoryNode?.([Number.parseInt(name, 16)])
      assert.deepEqual([...sha256(shard as Uint8Array)], [...digest])
    }
  })

  it('gives way to newer ones beyond 8 MiB @long', async () => {
    await using net = await ShareFixture.start()
    const versions = [await publish(net, longNames(800))]
    const { size } = (await net.served.find(versions[0] as string, 'ann')) ?? assert.fail()
    for (let i = 0; i * size < MAX_RETAINED_BYTES + 2 * size; i++)
      versions.push(await publish(net, { a: `${i}` }))

    assert.equal(await namesIn(net, versions[0] as string), undefined)
    assert.equal((await namesIn(net, versions.at(-10) as string))?.length, 801)
  })
})
