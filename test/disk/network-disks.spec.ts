import assert from 'node:assert/strict'
import { Scanner, Watcher } from '../../src/adapters/files/index.ts'
import { ShareFixture } from './share-fixture.ts'

const NFS = 0x6969

/** A look at everything in one folder seems to take 80 s, and the shares are checked on meanwhile. */
class SlowScanner extends Scanner {
  slow = ''
  looks = 0
  pass: (ms: number) => Promise<void> = async () => {}
  readonly #waiting: Array<() => void> = []

  override async inspect(path: string): ReturnType<Scanner['inspect']> {
    if (path !== this.slow) for (const go of this.#waiting.splice(0)) go()
    return await super.inspect(path)
  }

  override async *scan(...[root, options]: Parameters<Scanner['scan']>): ReturnType<Scanner['scan']> {
    yield* super.scan(root, options)
    if (root !== this.slow) return
    this.looks++
    await this.pass(80_000)
  }

  /** Resolves when the shares are checked on next: then the root of the other one is looked at. */
  async checked(): Promise<void> {
    await new Promise<void>(resolve => this.#waiting.push(resolve))
  }
}

describe('Shares on a network disk', () => {
  it('become ready though a look at everything takes longer than the pause between two', async () => {
    const scanner = new SlowScanner()
    const watcher = new Watcher(async () => ({ type: NFS }))
    await using net = await ShareFixture.start({ checkMs: 10, ports: { scanner, watcher } })
    scanner.pass = async ms => {
      net.aheadMs += ms
      await scanner.checked()
    }
    await net.folder.write('slow/a', '1')
    await net.folder.write('other/b', '2')
    await net.shares.share(net.folder.join('other'))
    await net.scan()
    scanner.slow = net.folder.join('slow')
    const { id } = await net.shares.share(scanner.slow)
    await net.shares.scan(id, { signal: AbortSignal.timeout(30_000) })
    assert.equal(net.shares.list()[1]?.state, 'ready')
    const { looks } = scanner
    // The pause begins when the look ends, and is longer after a long one.
    net.aheadMs += 61_000
    await scanner.checked()
    assert.equal(net.shares.list()[1]?.state, 'ready')
    // Stopping ends the checks, so the last scan must not wait for one.
    scanner.pass = async () => {}
    net.aheadMs += 10 * 60_000
    await net.until(() => scanner.looks > looks)
  })

  it('are watched once, not anew for each look at everything', async () => {
    let watches = 0
    const watcher = new Watcher(async () => {
      watches++
      return { type: NFS }
    })
    await using net = await ShareFixture.start({ ports: { watcher } })
    await net.folder.write('s/a', '1')
    await net.shares.share(net.folder.join('s'))
    for (let i = 0; i < 3; i++) await net.scan()
    assert.equal(watches, 1)
  })
})
