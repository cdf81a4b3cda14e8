import assert from 'node:assert/strict'
import { cp, rm } from 'node:fs/promises'
import { join } from 'node:path'
import type { RunningNode } from '../../src/daemon.ts'
import { eventually } from '../../src/testnet/index.ts'
import { LocalNodes } from './local-nodes.ts'

const TCP = { listen: ['/ip4/127.0.0.1/tcp/0'], dial: true }
const { signal } = new AbortController()
const warns = ({ node }: RunningNode): boolean => /same identity/.test(node.status().warnings.join())

describe('one identity on two machines', function () {
  this.timeout(60_000)

  for (const network of ['the open network', 'a group'])
    it(`is reported by both nodes in ${network}, until one of them gets a new key`, async () => {
      await using nodes = await LocalNodes.inMemory()
      const dataOf = (name: string): string => join(nodes.folder, name, 'data')
      const ben = await nodes.start('ben', [], TCP)
      let ana = await nodes.start('ana', [ben], TCP)
      if (network === 'a group') {
        await ana.node.group.create('family')
        await ben.node.group.join((await ana.node.group.invite('ben')).link)
      }
      await ana.node.share(await nodes.write('notes.txt', 'notes'))
      await ana.node.scan(undefined, { signal })
      await ana.stop()
      await cp(dataOf('ana'), dataOf('copy'), { recursive: true })
      ana = await nodes.start('ana', [ben], TCP)
      // With both nodes online, a pull may reach the node that has the older head.
      const knowsFile = (): boolean => ben.node.status().catalogue.entries > 0
      await eventually(async () => knowsFile())
      let copy = await nodes.start('copy', [], { ...TCP, bootstrap: ben.node.status().addresses })
      await eventually(async () => warns(ana) && warns(copy))
      const checks = await ana.node.doctor({ signal })
      assert.partialDeepStrictEqual(checks, [{ ok: false, reason: 'duplicate-identity' }])
      // The goodbye of the duplicate withdraws the files of both nodes.
      await copy.node.leave()
      await eventually(async () => !warns(ana) && knowsFile())
      await rm(join(dataOf('copy'), 'shares.json'))
      await rm(join(dataOf('copy'), 'key'))
      copy = await nodes.start('copy', [ben], TCP)
      assert.deepEqual([ana, ben, copy].filter(warns), [])
      await eventually(async () => copy.node.status().catalogue.providers > 0)
      assert.equal(copy.node.status().catalogue.entries, 1, 'its former entries are gone')
    })
})
