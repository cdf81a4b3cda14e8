/**
 * What the page and the commands say about a folder that is already saved or followed.
 */
import assert from 'node:assert/strict'
import { readdir, readFile, rename, rm } from 'node:fs/promises'
import { join } from 'node:path'
import type { Page } from 'playwright-core'
import { run } from '../../src/cli/main.ts'
import type { Follow } from '../../src/node/api/api.ts'
import { eventually, type ProcessNode } from '../../src/testnet/index.ts'
import { findChromium, post, searchFor } from '../support/chromium.ts'
import { aProcessContext } from '../support/cli-context.ts'
import { button, GroupPages, inspect, SOON } from '../support/group-pages.ts'
import { writeFiles } from '../support/page-samples.ts'
import { listRow } from '../support/transfers-page.ts'

const chromium = await findChromium()
const [ANA, BEN] = [0, 1]

describe(`folders that are saved or followed${chromium === undefined ? ' [skipped: no chromium in PATH]' : ''}`, function () {
  this.timeout(120_000)
  const resources = new AsyncDisposableStack()
  let pages: GroupPages
  let page: Page

  const node = (index: number): ProcessNode => pages.net.node(index) as ProcessNode
  const target = (name: string): string => `${node(ANA).peerId}/Work/Term/${name}`
  const expectText = (path: string, text: string): Promise<void> =>
    eventually(async () => assert.equal(await readFile(pages.path(BEN, path), 'utf8'), text), SOON)

  async function command(index: number, ...words: string[]): Promise<{ stdout: string; stderr: string }> {
    const context = aProcessContext()
    Object.assign(context.stdout, { isTTY: true, columns: 120 })
    await run(['--data', pages.path(index, 'data'), ...words], context)
    return { stdout: context.printed.out, stderr: context.printed.err }
  }

  async function publish(name: string, files: Record<string, string>): Promise<void> {
    await writeFiles(pages.path(ANA, 'Work/Term', name), files)
    await command(ANA, 'scan')
  }

  async function browse(path: string): Promise<void> {
    await page.goto(`${node(BEN).api}/#/browse?at=${node(ANA).peerId}&path=${path}`)
    await page.reload()
  }

  before(async function () {
    if (chromium === undefined) return this.skip()
    pages = await GroupPages.start(chromium, resources, [{ name: 'ana' }, { name: 'ben', dial: true }])
    await node(BEN).connect(node(ANA).address)
    await command(ANA, 'share', '--wait', await writeFiles(pages.path(ANA, 'Work'), { 'readme.md': 'hello' }))
    page = await pages.open(BEN, { bypassCSP: true })
  })
  afterEach(() => pages.assertClean())
  after(() => resources.disposeAsync())

  it('updates a changed folder wherever it was saved @long', async () => {
    const cases = [
      { name: 'plain', flags: [], saved: 'downloads/plain' },
      { name: 'nested', flags: ['--parents'], saved: 'downloads/Term/nested' },
      { name: 'renamed', flags: ['-o', pages.path(BEN, 'mine')], saved: 'mine' },
      { name: 'inside', flags: ['-o', pages.path(BEN, 'out/')], saved: 'out/inside' },
      { name: 'both', flags: ['--parents', '-o', pages.path(BEN, 'tree')], saved: 'tree/Term/both' }
    ]
    for (const { name, flags } of cases) {
      await publish(name, { 'a.txt': name })
      await command(BEN, 'get', target(name), ...flags)
      await publish(name, { 'a.txt': `new ${name}` })
    }
    assert.match((await command(BEN, 'search', 'renamed')).stdout, /p2pnode update "\S+mine"/)

    await browse('Work/Term')
    await button(page, 'Update: plain').waitFor()
    await inspect(page, 'update')
    for (const { name, saved } of cases) {
      await button(page, `Update: ${name}`).click()
      await expectText(join(saved, 'a.txt'), `new ${name}`)
      await button(page, `Update: ${name}`).waitFor({ state: 'detached' })
    }
  })

  it('offers the update on Home and in a search, unless the saved folder is gone', async () => {
    await publish('Meadow', { '1.mp3': 'song' })
    await command(BEN, 'get', target('Meadow'))
    await publish('Meadow', { '1.mp3': 'retagged song' })

    await page.goto(`${node(BEN).api}/`)
    await eventually(async () => {
      await page.reload()
      await button(page, 'Update: Meadow').waitFor({ timeout: 2_000 })
    }, SOON)
    await searchFor(page, 'meadow')
    await button(page.locator('.lines'), 'Update: Meadow').waitFor()

    await rm(pages.path(BEN, 'downloads/Meadow'), { recursive: true })
    assert.doesNotMatch((await command(BEN, 'search', 'meadow')).stdout, /--update/)
  })

  it('asks before a large deletion, and offers the update again if it is declined', async () => {
    await publish('many', Object.fromEntries(Array.from({ length: 30 }, (_, i) => [`${i}.txt`, `file ${i}`])))
    await command(BEN, 'get', target('many'))
    await rm(pages.path(ANA, 'Work/Term/many'), { recursive: true })
    await publish('many', { '0.txt': 'the only file' })

    await browse('Work/Term/many')
    await button(page, 'Update').click()
    await page
      .getByRole('dialog')
      .getByText(/29 of 30/)
      .waitFor()
    await inspect(page, 'update-confirmation')
    await button(page.getByRole('dialog'), 'Cancel').click()
    assert.equal((await readdir(pages.path(BEN, 'downloads/many'))).length, 30)

    await page.reload()
    await button(page, 'Update').click()
    await button(page.getByRole('dialog'), 'Update').click()
    await expectText('downloads/many/0.txt', 'the only file')
  })

  it('updates from Transfers the share that was saved, although another share now has its name', async () => {
    const first = await writeFiles(pages.path(ANA, 'a/Biology'), { 'cells.txt': 'old' })
    const { id } = await node(ANA).share(first)
    await command(ANA, 'scan')
    await command(BEN, 'get', `${node(ANA).peerId}/Biology`)
    await command(ANA, 'share', '--wait', await writeFiles(pages.path(ANA, 'b/Biology'), { 'exam.txt': 'x' }))
    await rename(first, pages.path(ANA, 'a/Cells'))
    await post(node(ANA), `/shares/${id}/move`, { path: pages.path(ANA, 'a/Cells') })
    await writeFiles(pages.path(ANA, 'a/Cells'), { 'cells.txt': 'new' })
    await command(ANA, 'scan')

    await page.goto(`${node(BEN).api}/#/transfers`)
    await button(listRow(page, 'Biology'), 'Update: Biology').click()

    await expectText('downloads/Biology/cells.txt', 'new')
    const names = await readdir(pages.path(BEN, 'downloads/Biology'))
    assert.deepEqual(
      names.filter(name => !name.startsWith('.')),
      ['cells.txt']
    )
  })

  it('says that get used an existing folder, and names --update if it numbered files', async () => {
    await publish('again', { 'a.txt': 'first' })
    assert.doesNotMatch((await command(BEN, 'get', target('again'))).stderr, /existing|--update/)

    await publish('again', { 'a.txt': 'second' })
    const { stderr } = await command(BEN, 'get', target('again'))
    assert.match(stderr, /saved into the existing folder .*again/)
    assert.match(stderr, /--update/)
  })

  it('reports the details of an unknown name as a field', async () => {
    const { stdout, stderr } = await command(BEN, 'get', 'absent.txt', '--json')
    assert.deepEqual(JSON.parse(stdout || stderr).search.folders, [])
  })

  it('shows a subfolder as followed, although this browser did not start the follow', async () => {
    await publish('notes', { 'a.txt': 'notes' })
    const { place } = await post<Follow>(node(BEN), '/follows', { target: target('notes') })
    assert.equal(place?.path, 'Term/notes')

    await browse('Work/Term/notes')
    await page.getByRole('link', { name: 'Kept up to date: notes' }).waitFor()
    assert.equal(await page.locator('.doing .main').count(), 0)
  })
})
