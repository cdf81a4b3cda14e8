/**
 * Tests the web page while files change, folders move and devices are replaced.
 */
import assert from 'node:assert/strict'
import { readdir, rename, rm, utimes } from 'node:fs/promises'
import { join } from 'node:path'
import { eventually } from '../../src/testnet/index.ts'
import { agree, findChromium } from '../support/chromium.ts'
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
import { perTest } from '../support/per-test.ts'
import { listRow, openDetails, pressInMenu } from '../support/transfers-page.ts'

const chromium = await findChromium()
const signal = new AbortController().signal

describe(`the web UI for managing folders${chromium === undefined ? ' [skipped: no chromium in PATH]' : ''}`, function () {
  this.timeout(180_000)
  const test = perTest()
  let net: Awaited<ReturnType<typeof laptops>>

  beforeEach(async function () {
    if (chromium === undefined) return this.skip()
    net = await laptops(chromium, test.use(new AsyncDisposableStack()))
  })
  afterEach(() => assert.deepEqual(net?.faults ?? [], []))

  it("keeps the photo viewer and the selection on the same files as the album changes, and deletes only the user's own files", async () => {
    const { ana, atAna, atBen } = await net.family()
    const save = async (day: number, seed = day): Promise<void> => {
      await writeFiles(net.root, { next: picture(seed) })
      await utimes(join(net.root, 'next'), day * 86_400, day * 86_400)
      await rename(join(net.root, 'next'), join(atAna, `Ana/${day}.png`))
    }
    for (const day of [1, 2, 3]) await save(day)
    const page = await net.open(ana)
    await visit(page, 'Holiday')
    await shows(page, '1.png', '2.png', '3.png')
    for (const name of ['1.png', '3.png']) await page.getByLabel(w.browse.select(name)).check()
    const tile = page.locator('.tile', { hasText: '3.png' })
    await tile.press('Enter')
    const expectViewer = async (name: string, number: number, count: number): Promise<void> => {
      await see(page, w.browse.position(number, count))
      assert.equal(await page.locator('.viewer h2').innerText(), name)
    }
    await writeFiles(atBen, { 'Ben/ben.png': picture(9) })
    await expectViewer('3.png', 2, 4)

    // Saves an image of another colour, with the same size and date.
    await save(3, 250)
    for (const image of ['.viewer img', '.tile[title^="3.png"] img'])
      await page.waitForFunction(`(() => {
        const [image, pen] = [document.querySelector('${image}'), new OffscreenCanvas(1, 1).getContext('2d')]
        if (image?.naturalWidth) pen.drawImage(image, 0, 0)
        return pen.getImageData(0, 0, 1, 1).data[0] > 200
      })()`)

    await rm(join(atAna, 'Ana/3.png'))
    await expectViewer('2.png', 2, 3)
    await see(page, w.browse.selected(1, w.f.bytes(picture(1).length)))
    await press(page, DELETE)
    await expectViewer('1.png', 2, 2)
    await inspectIfRequested(page, 'viewer-deleted')
    await press(page, UNDO)
    await expectViewer('1.png', 3, 3)
    for (const key of ['ArrowLeft', 'ArrowLeft']) await page.keyboard.press(key)
    await expectViewer('ben.png', 1, 3)
    assert.equal(await button(page.getByRole('dialog'), DELETE).count(), 0)
    await press(page, w.close)
    await page.getByLabel(w.browse.select('ben.png')).check()
    await page.getByRole('button', { name: DELETE }).press('Enter')
    await shows(page, '2.png', 'ben.png')
  })

  it('lets the user decline a bulk deletion, locate a moved album, and hide a device', async () => {
    const { ana, ben, atAna, atBen } = await net.family()
    const paths = Array.from({ length: 120 }, (_, i) => `Ben/${i}.txt`)
    await writeFiles(atBen, Object.fromEntries(paths.map(path => [path, path])))
    const hasAll = (album: string) =>
      eventually(
        async () =>
          (await readdir(join(album, 'Ben'))).filter(name => /^\d+\.txt$/.test(name)).length ===
            paths.length && ana.node.follows.list()[0]?.pending === null,
        SOON
      )
    await hasAll(atAna)
    const page = await net.open(ana)
    await ana.node.access.block(ben.peerId)
    await ben.node.groupTrash.add('Holiday', paths)
    await ana.node.access.unblock(ben.peerId)
    await ana.node.connect(ben.node.status().addresses[0]!, { signal })
    await button(page, `${w.follow.confirm}: Holiday (Ben)`).waitFor()
    await inspectIfRequested(page, 'large-deletion')
    await press(page, `${w.follow.decline}: Holiday (Ben)`)
    await hasAll(atAna)

    await rename(atAna, join(net.root, 'Summer'))
    await press(page, `${w.moved.locate}: Holiday`)
    await pick(page, 'ben')
    await press(page, w.moved.here('ben'))
    await see(page, w.moved.notHere('Ana'))
    await inspectIfRequested(page, 'locate')
    await pick(page, w.up)
    await pick(page, 'Summer')
    await press(page, w.moved.here('Summer'))
    await button(page, `${w.folders.addFiles}: Holiday`).waitFor()
    await openDetails(listRow(page, 'Holiday'))
    await see(page, w.folders.own(join(net.root, 'Summer/Ana')))

    await ben.stop()
    await visit(page, 'García')
    await pressInMenu(listRow(page, 'Ben'), w.group.hide)
    await inspectIfRequested(page, 'hide')
    await press(page, w.group.hide)
    await see(page, w.group.hidden)
    await visit(page, w.home.title)
    await openDetails(listRow(page, 'Holiday'))
    await page.locator('.contributors li').waitFor({ state: 'detached' })
    for (const command of ['peers', 'group members', 'group folder ls'])
      assert.doesNotMatch((await ana.command(...command.split(' '))).out, /(?<!created by )Ben~/)
    assert.ok((await readdir(join(net.root, 'Summer/Ben'))).includes('0.txt'))
  })

  it('restores a group backup only after the node leaves its current group, and then recovers missing album files from another member', async () => {
    const { ana, ben, atAna, atBen } = await net.family()
    const add = async (name: string): Promise<void> => {
      await writeFiles(atAna, { [`Ana/${name}`]: name })
      await eventually(
        async () =>
          (await readdir(join(atBen, 'Ana'))).includes(name) && ben.node.follows.list()[0]?.pending === null,
        SOON
      )
    }
    await add('old.txt')
    await ana.node.group.backup(join(net.root, 'ana.key'))
    await add('new.txt')
    await ana.stop()
    await rm(join(atAna, 'Ana/new.txt'))
    const laptop = await net.start('new')
    const page = await net.open(laptop)
    await press(page, w.restore.start)
    await pick(page, 'ana.key')
    await laptop.node.group.create('Choir')
    await see(page, 'Choir')
    await press(page, w.restore.now)
    await see(page, w.restore.inGroup)
    await laptop.node.group.leave()
    await press(page, w.restore.now)
    await see(page, w.moved.kept(1))
    await inspectIfRequested(page, 'kept')
    await press(page, `${w.moved.recover}: Holiday`)
    await eventually(async () => (await readdir(join(atAna, 'Ana'))).includes('new.txt'), SOON)
  })

  it("lets the user select the new location of a moved share, and confirm one share's deleted files without confirming another's", async () => {
    const ana = await net.start('ana', 'Ana')
    const scan = () => ana.node.scan(undefined, { signal })
    for (const name of ['Letters', 'Notes']) {
      await writeFiles(join(net.root, name), { 'a.txt': name })
      await ana.node.share(join(net.root, name))
    }
    const ids = (await scan()).map(({ id }) => id)
    await rename(join(net.root, 'Letters'), join(net.root, 'Post'))
    await scan()
    const page = await net.open(ana)
    await visit(page, w.myShares)
    await press(page, `${w.moved.locate}: Letters`)
    await pick(page, 'Post')
    await press(page, w.moved.here('Post'))
    await agree(page)
    await button(page, `${w.copyLink}: Post`).waitFor()
    assert.deepEqual(
      (await scan()).map(({ id }) => id),
      ids
    )

    for (const name of ['Post', 'Notes']) {
      await rename(join(net.root, name), join(net.root, `Old ${name}`))
      await writeFiles(join(net.root, name), { 'b.txt': 'new' })
    }
    await scan()
    await button(page, `${w.moved.confirm}: Notes`).waitFor()
    await inspectIfRequested(page, 'replaced')
    await press(page, `${w.moved.confirm}: Post`)
    await press(page, w.moved.confirm)
    await button(page, `${w.moved.confirm}: Post`).waitFor({ state: 'detached' })
    assert.deepEqual(
      (await scan()).map(({ reason }) => reason),
      [undefined, 'folder-replaced']
    )
  })
})
