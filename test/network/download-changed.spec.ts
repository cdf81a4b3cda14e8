import assert from 'node:assert/strict'
import { randomBytes } from 'node:crypto'
import { existsSync } from 'node:fs'
import { rm } from 'node:fs/promises'
import { TRASH_FOLDER } from '../../src/node/files/saving/trash-rules.ts'
import { eventually } from '../../src/testnet/index.ts'
import { LocalNodes, WITHIN } from './local-nodes.ts'
import { change, type Files, finished, queue, SLOW, startOwner } from './saving-nodes.ts'

const BARN = 'ben/downloads/Barn'

function version(label: string, names: string[]): Files {
  return Object.fromEntries(names.map(name => [`Barn/${name}`, `${label} ${name}`]))
}

/**
 * Starts downloading the folder and returns once the files in `last` are saved. A large file keeps the
 * download running.
 */
async function beginBarn(net: LocalNodes, names: string[], last = names) {
  const ana = await startOwner(net, 'ana', version('old', names), SLOW)
  await change(net, ana, { 'Barn/long.bin': randomBytes(30_000_000) })
  const ben = await net.join('ben')
  const { id } = await queue(ben, { target: 'ana/Music/Barn' })
  await eventually(() => last.every(name => existsSync(net.path(`${BARN}/${name}`))), WITHIN)
  return { ana, ben, id }
}

async function savedAndTrashed(net: LocalNodes): Promise<[Files, string[]]> {
  const all = Object.entries(await net.read(BARN))
  const isTrashed = ([path]: [string, string]) => path.startsWith(TRASH_FOLDER)
  const trashed = all.filter(each => isTrashed(each) && each[0].endsWith('.txt'))
  return [Object.fromEntries(all.filter(each => !isTrashed(each))), trashed.map(([, text]) => text).sort()]
}

describe('A download whose source folder changes midway', () => {
  it('moves outdated files that it has saved to the trash, and keeps all other files', async () => {
    await using net = await LocalNodes.inVirtualTime()
    await net.write(`${BARN}/mine.txt`, 'old mine.txt')
    await net.write(`${BARN}/taken.txt`, 'my own')
    const replaced = ['edited.txt', 'mine.txt', 'retagged.txt', 'taken.txt']
    const names = [...replaced, 'removed.txt', 'same.txt']
    const { ana, ben, id } = await beginBarn(net, names, [...names, 'taken (2).txt'])
    await ben.pause(id)
    await net.write(`${BARN}/edited.txt`, 'my edit')
    await rm(net.path('ana/Music/Barn/removed.txt'))
    await change(net, ana, { ...version('new', replaced), 'Barn/long.bin': 'short' })
    await ben.resume(id)

    assert.equal((await finished(ben, id)).trash, net.path(`${BARN}/${TRASH_FOLDER}`))
    assert.deepEqual(await savedAndTrashed(net), [
      {
        'edited.txt': 'my edit',
        'edited (2).txt': 'new edited.txt',
        'long.bin': 'short',
        'mine.txt': 'old mine.txt',
        'mine (2).txt': 'new mine.txt',
        'removed.txt': 'old removed.txt',
        'retagged.txt': 'new retagged.txt',
        'same.txt': 'old same.txt',
        'taken.txt': 'my own',
        'taken (2).txt': 'new taken.txt'
      },
      ['old retagged.txt', 'old taken.txt']
    ])
  })

  it('moves an outdated file to the trash each time the source changes, and still reports the trash folder after a restart @long', async () => {
    await using net = await LocalNodes.inVirtualTime()
    const { ana, ben, id } = await beginBarn(net, ['1.txt'])
    for (const label of ['second', 'third']) {
      await change(net, ana, { ...version(label, ['1.txt']), 'Barn/long.bin': randomBytes(30_000_000) })
      await eventually(
        async () => assert.equal((await savedAndTrashed(net))[0]['1.txt'], `${label} 1.txt`),
        WITHIN
      )
    }
    await ben.kill()
    await change(net, ana, { 'Barn/long.bin': 'short' })

    assert.ok((await finished(await net.join('ben'), id)).trash)
    assert.deepEqual(await savedAndTrashed(net), [
      { '1.txt': 'third 1.txt', 'long.bin': 'short' },
      ['old 1.txt', 'second 1.txt']
    ])
  })

  it('reports no trash folder if it replaced no file', async () => {
    await using net = await LocalNodes.inVirtualTime()
    const { ana, ben, id } = await beginBarn(net, ['1.txt'])
    await change(net, ana, { 'Barn/long.bin': 'short' })
    const { changed, trash } = await finished(ben, id)
    assert.deepEqual([changed, trash], [true, undefined])
  })
})
