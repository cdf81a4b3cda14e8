import assert from 'node:assert/strict'
import { appendFile, mkdir, readdir, readFile, rmdir, writeFile } from 'node:fs/promises'
import * as z from 'zod'
import { JournaledList } from '../../../../src/adapters/files/common/journaled-list.ts'
import { perTest } from '../../../support/per-test.ts'
import { temporaryFolder } from '../temporary.ts'

const KIND = { schema: z.object({ id: z.string(), text: z.string() }), keyOf: ({ id }: { id: string }) => id }
const item = (id: string, length = 1) => ({ id, text: 'x'.repeat(length) })

describe('JournaledList', () => {
  const test = perTest()

  async function longList() {
    const folder = test.use(await temporaryFolder())
    const path = folder.join('list.json')
    const list = new JournaledList(path, KIND)
    await list.update([item('long', 20_000), item('old')])
    const ids = async () => (await new JournaledList(path, KIND).load()).map(({ id }) => id)
    return { folder, path, journal: `${path}.journal`, list, ids }
  }

  it('saves updates of a long list without rewriting it, and merges the journal into the list on compact()', async () => {
    const { folder, path, journal, list, ids } = await longList()
    const before = await readFile(path, 'utf8')
    await list.update([item('new')], ['old'])
    assert.equal(await readFile(path, 'utf8'), before)
    assert.deepEqual(await ids(), ['long', 'new'])
    const lines = await readFile(journal)
    await list.compact()
    assert.deepEqual([await readdir(folder.path), await ids()], [['list.json'], ['long', 'new']])
    await writeFile(journal, lines)
    assert.deepEqual(await ids(), ['long', 'new'])
  })

  it('keeps the journal file from growing without bound when one item is updated repeatedly', async () => {
    const { journal, list } = await longList()
    for (let i = 0; i < 20; i++) await list.update([item('busy', 5_000)])
    assert.ok((await readFile(journal)).length < 35_000)
  })

  it('recovers from a journal line that was truncated by a crash', async () => {
    const { path, journal, list, ids } = await longList()
    await list.update([item('a')])
    await appendFile(journal, '[["b",{"id"')
    const reopened = new JournaledList(path, KIND)
    await reopened.load()
    await reopened.update([item('c')])
    assert.deepEqual(await ids(), ['long', 'old', 'a', 'c'])
  })

  it('recovers the updates in the readable lines of a damaged journal, and moves the journal file aside', async () => {
    const { folder, journal, list, ids } = await longList()
    await list.update([item('a')])
    await writeFile(journal, `garbage\n${await readFile(journal)}`)
    for (let i = 0; i < 2; i++) assert.deepEqual(await ids(), ['long', 'old', 'a'])
    assert.deepEqual(await readdir(folder.path), ['list.json', 'list.json.journal.corrupt-1'])
  })

  it('never applies an update that failed', async () => {
    const { journal, list, ids } = await longList()
    await mkdir(journal)
    await assert.rejects(list.update([item('failed')], ['old']), /cannot write/)
    await rmdir(journal)
    await list.update([item('a')])
    await list.compact()
    assert.deepEqual(await ids(), ['long', 'old', 'a'])
  })
})
