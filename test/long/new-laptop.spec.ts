/**
 * A group member moves to a new computer, using only the web page.
 */
import assert from 'node:assert/strict'
import { readdir, readFile, rm } from 'node:fs/promises'
import { join } from 'node:path'
import type { Page } from 'playwright-core'
import { eventually } from '../../src/testnet/index.ts'
import { findChromium } from '../support/chromium.ts'
import { button, SOON } from '../support/group-pages.ts'
import {
  DELETE,
  inspectIfRequested,
  laptops,
  pick,
  press,
  see,
  shows,
  UNDO,
  visit,
  w
} from '../support/laptops.ts'
import { picture, writeFiles } from '../support/page-samples.ts'

const chromium = await findChromium()

async function dropPhoto(page: Page, number: number): Promise<void> {
  const dataTransfer = await page.evaluateHandle(`(() => {
    const dropped = new DataTransfer()
    dropped.items.add(new File([new Uint8Array([${[...picture(number)]}])], '${number}.png'))
    return dropped
  })()`)
  await page.getByRole('heading', { name: 'Holiday', level: 1 }).dispatchEvent('drop', { dataTransfer })
  await page.locator('.tile', { hasText: `${number}.png` }).waitFor()
}

describe(`a node restored from a backup on a new laptop${chromium === undefined ? ' [skipped: no chromium in PATH]' : ''}`, () => {
  it('recovers the photos that were added after the backup, and can delete one', async function () {
    if (chromium === undefined) return this.skip()
    this.timeout(180_000)
    await using resources = new AsyncDisposableStack()
    const { root, faults, start, open, family } = await laptops(chromium, resources)
    const { ana, atBen } = await family()
    const benHas = (...names: string[]) =>
      eventually(
        async () =>
          assert.deepEqual(
            (await readdir(join(atBen, 'Ana'))).filter(name => !name.startsWith('.')).sort(),
            names
          ),
        SOON
      )
    await writeFiles(atBen, { 'Ben/ben.png': picture(200) })
    await writeFiles(root, { 'stick/notes.txt': 'not a backup' })

    const old = await open(ana)
    await visit(old, 'García')
    await press(old, w.group.backup)
    await pick(old, 'stick')
    await press(old, w.folders.placeHere('stick'))
    await see(old, '.key')
    await inspectIfRequested(old, '1-backup')
    await visit(old, w.home.title)
    await visit(old, 'Holiday')
    for (const number of [1, 2]) await dropPhoto(old, number)
    await benHas('1.png', '2.png')
    await inspectIfRequested(old, '2-added')
    await old.close()
    await ana.stop()
    await rm(join(root, 'ana'), { recursive: true })

    const laptop = await start('new')
    const page = await open(laptop)
    const choose = async (file: string): Promise<void> => {
      await press(page, w.restore.start)
      await pick(page, 'stick')
      await inspectIfRequested(page, '4-choose')
      await pick(page, file)
      await page.getByRole('dialog').getByLabel(w.welcome.name).fill('Ana')
      await press(page, w.restore.now)
    }
    await see(page, w.welcome.title)
    await inspectIfRequested(page, '3-welcome')
    await choose('notes.txt')
    await see(page, w.causeOf('invalid-backup') ?? 'is not a group backup')
    await inspectIfRequested(page, '5-wrong-file')
    await page.reload()
    await choose('.key')
    await see(page, w.moved.missing)
    const { peerId, nickname } = laptop.node.status()
    assert.deepEqual([peerId, nickname], [ana.peerId, 'Ana'])
    // The Home view explains the missing folder, so the page does not repeat the node's warnings about it.
    await eventually(
      () => assert.match(laptop.node.status().warnings.join(), /Ben is not being updated/),
      SOON
    )
    await page.reload()
    await see(page, w.moved.missing)
    await page.locator('.notices p').waitFor({ state: 'detached' })
    await inspectIfRequested(page, '6-restored')

    await press(page, `${w.moved.getBack}: Holiday`)
    await button(page, `${w.folders.addFiles}: Holiday`).waitFor()
    await inspectIfRequested(page, '7-fetching')
    await visit(page, 'Holiday')
    await shows(page, '1.png', '2.png', 'ben.png')
    assert.deepEqual(await readFile(join(root, 'new/downloads/Holiday/Ana/2.png')), picture(2))
    // Ben applies deletions only after he has seen one version of the restored folder.
    await dropPhoto(page, 3)
    await benHas('1.png', '2.png', '3.png')

    await page.getByLabel(w.browse.select('1.png')).check()
    await inspectIfRequested(page, '8-back')
    await press(page, DELETE)
    await shows(page, '2.png', '3.png', 'ben.png')
    await benHas('2.png', '3.png')
    await inspectIfRequested(page, '9-deleted')
    await press(page, UNDO)
    await benHas('1.png', '2.png', '3.png')
    assert.deepEqual(faults, [])
  })
})
