import assert from 'node:assert/strict'
import { Scanner, Watcher } from '../../src/adapters/files/index.ts'
import { ShareFixture } from './share-fixture.ts'

const NFS = 0x6969

/**
 * Makes a full scan of one folder appear to take 80 s, during which the periodic check of the shares runs.
 */
class SlowScanner extends Scanner {
  slow = ''
  scans = 0
  advance: (ms: number) => Promise<void> = async () => {}
  readonly #waiting: Array<() => void> = []

  override async inspect(path: string): ReturnType<Scanner['inspect']> {
    if (path !== this.slow) for (const resume of this.#waiting.splice(0)) resume()
    return await super.inspect(path)
  }

  override async *scan(...[root, options]: Parameters<Scanner['scan']>): ReturnType<Scanner['scan']> {
    yield* super.scan(root, options)
    if (root !== this.slow) return
    this.scans++
    await this.advance(80_000)
  }

  /** Resolves at the next periodic check of the shares, which inspects the root of the other share. */
  async nextCheck(): Promise<void> {
    await new Promise<void>(resolve => this.#waiting.push(resolve))
  }
}

describe('Shares on a network disk', () => {
  it('become ready even if a full scan takes longer than the rescan interval', async () => {
    const scanner = new SlowScanner()
    const watcher = new Watcher(async () => ({ type: NFS }))
    await using net = await ShareFixture.start({ checkMs: 10, ports: { scanner, watcher } })
    scanner.advance = async ms => {
      net.aheadMs += ms
      await scanner.nextCheck()
    }
    await net.folder.write('slow/a', '1')
    await net.folder.write('other/b', '2')
    await net.shares.share(net.folder.join('other'))
    await net.scan()
    scanner.slow = net.folder.join('slow')
    const { id } = await net.shares.share(scanner.slow)
    await net.shares.scan(id, { signal: AbortSignal.timeout(30_000) })
    assert.equal(net.shares.list()[1]?.state, 'ready')
    const { scans } = scanner
    // The rescan interval starts when a scan ends, and is longer after a slow scan.
    net.aheadMs += 61_000
    await scanner.nextCheck()
    assert.equal(net.shares.list()[1]?.state, 'ready')
    // Stopping ends the checks, so the last scan must not wait for one.
    scanner.advance = async () => {}
    net.aheadMs += 10 * 60_000
    await net.until(() => scanner.scans > scans)
  })

  it('set up their file watcher only once, however many full scans run', async () => {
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
