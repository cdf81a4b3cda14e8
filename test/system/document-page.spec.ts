/**
 * Reading office documents as text on the page.
 */
import assert from 'node:assert/strict'
import { join } from 'node:path'
import type { Page } from 'playwright-core'
import { eventually, type ProcessNode, Testnet } from '../../src/testnet/index.ts'
import { findChromium, LAPTOP, launchChromium, openPage, searchFor } from '../support/chromium.ts'
import { docx, encryptedOfficeFile, pptx, rtf, workbook, zip } from '../support/documents.ts'
import { inspect, SOON } from '../support/group-pages.ts'
import { writeFiles } from '../support/page-samples.ts'
import { commandFor } from '../support/running-daemon.ts'

const chromium = await findChromium()
const MARKUP = '<img src=x onerror="throw 1"><style>*{display:none}</style> [a](https://example.org) $x$'
const FILLER = 'A process has its own address space, which the kernel maps to physical memory page by page.'
const FILES = {
  'Report.docx': docx(['Lab report', MARKUP, FILLER]),
  'Letter.rtf': rtf(['Dear class']),
  'Locked.docx': encryptedOfficeFile(),
  'Lecture.pptx': pptx(
    Array.from({ length: 60 }, (_, i) => (i === 40 ? 'Find a leak: run valgrind' : FILLER))
  ),
  'Marks.xlsx': zip({
    ...workbook('<sheet name="Marks" r:id="r0"/>', ['worksheets/sheet1.xml']),
    'xl/styles.xml': '<cellXfs><xf/><xf numFmtId="9"/></cellXfs>',
    'xl/worksheets/sheet1.xml': `<sheetData>
      <row><c t="str"><v>Name</v></c><c t="str"><v>Exam</v></c><c t="str"><v>Share</v></c></row>
      <row><c t="str"><v>Anabel</v></c><c r="C2" s="1"><v>0.25</v></c></row></sheetData>`
  }),
  'Thesis.docx': docx([...Array.from({ length: 10_000 }, () => FILLER), 'finalword']),
  'Book.docx': docx(
    Array.from({ length: 12_000 }, (_, i) => (i === 9_000 ? 'The well-known  semaphore' : FILLER))
  )
}

describe(`Office documents on the page${chromium === undefined ? ' [skipped: no chromium in PATH]' : ''}`, function () {
  this.timeout(120_000)
  const resources = new AsyncDisposableStack()
  const faults: string[] = []
  let page: Page
  let ana: ProcessNode
  let ben: ProcessNode

  before(async function () {
    if (chromium === undefined) return this.skip()
    const net = resources.use(await Testnet.start({ nodes: 2, isolation: 'process' }))
    ;[ana, ben] = net.nodes as [ProcessNode, ProcessNode]
    const folder = await writeFiles(join(ana.folder, 'Course'), FILES)
    assert.equal((await commandFor(ana.data, 'share', '--wait', '--text', folder)).code, 0)

    page = await openPage(resources.use(await launchChromium(chromium)), ben, faults, {
      ...LAPTOP,
      bypassCSP: true
    })
  })
  afterEach(async () => {
    await page.keyboard.press('Escape')
    await page.getByRole('dialog').waitFor({ state: 'detached' })
    assert.deepEqual(faults.splice(0), [])
  })
  after(() => resources.disposeAsync())

  async function openListed(name: string): Promise<void> {
    await page.goto(`${ben.api}/#/browse?at=${ana.peerId}&path=Course`)
    await page.getByText(name, { exact: true }).click()
  }

  /** Opens the hit of a search, and returns its passage once that is in view. */
  async function openFound(word: string, name: string): Promise<string | null> {
    await eventually(async () => {
      await searchFor(page, `text:${word}`)
      await page.getByText(name, { exact: true }).click({ timeout: 3_000 })
    }, SOON)

    const passage = page.locator('.as-document mark', { hasText: word })
    await passage.waitFor()
    await eventually(async () => {
      const [box, frame] = [await passage.boundingBox(), await page.locator('.as-document').boundingBox()]
      assert.ok(box && frame && box.y > frame.y && box.y < frame.y + frame.height)
    }, SOON)
    return await passage.textContent()
  }

  for (const [name, paragraphs] of [
    ['Report.docx', ['Lab report', MARKUP, FILLER]],
    ['Letter.rtf', ['Dear class']]
  ] as const)
    it(`shows ${name} as labelled text, without interpreting it`, async () => {
      await openListed(name)
      await page.getByText('Text only').waitFor()

      assert.deepEqual(await page.locator('.as-document > div *').allTextContents(), paragraphs)
      assert.deepEqual(await ben.downloads(), [])
      await inspect(page, name)
    })

  it('says why a document cannot be read', async () => {
    await openListed('Locked.docx')
    await page.getByText('protected by a password').waitFor()
    await inspect(page, 'Locked.docx')
  })

  it('opens a presentation at the slide that was found', async () => {
    assert.equal(await openFound('valgrind', 'Lecture.pptx'), 'Find a leak: run valgrind')
    assert.equal(await page.locator('h3:has(+ p mark)').textContent(), 'Slide 41')
    await inspect(page, 'Lecture.pptx')
  })

  it('shows a sheet as a table, and marks the row that was found', async () => {
    assert.equal(await openFound('Anabel', 'Marks.xlsx'), 'Anabel')
    assert.deepEqual(await page.locator('.as-document td').allTextContents(), ['Anabel', '', '25%'])
    await inspect(page, 'Marks.xlsx')
  })

  it('shows a document just within the limit whole, and opens it at its last word', async () => {
    await openFound('finalword', 'Thesis.docx')
    assert.equal(await page.locator('.as-document p').count(), 10_001)
    assert.equal(await page.getByText('Some text is missing').count(), 0)
  })

  it('opens a long document at the passage, and says that its end is missing', async () => {
    assert.equal(await openFound('semaphore', 'Book.docx'), 'The well-known  semaphore')
    await page.getByText('Some text is missing').waitFor()
  })
})
