/**
 * Reading office documents as text on the page, and opening documents and text files at a passage.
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
/** Returns 2,000 lines, of which line 1,501 is the given one. */
const linesWith = (line: string, filler: string): string =>
  Array.from({ length: 2_000 }, (_, i) => (i === 1_500 ? line : filler)).join('\n')
const FILES = {
  'Log.txt': linesWith('The quorum was lost', 'All is well'),
  'sort.py': linesWith('def heapify(items): return 1', 'x = 1'),
  'Notes.md': linesWith('A **mutex** [guards](https://example.org/locks) it\n', 'All is well\n'),
  'Stock.csv': linesWith('7,capacitor', '1,wire'),
  'Powers.docx': docx([FILLER.repeat(3), 'A kibibyte has 2¹⁰ bytes, H₂O has xⁿ⁺¹']),
  'Physics.docx': docx([
    'Heat engines 7',
    ...Array(300).fill(FILLER),
    'Some heat',
    ...Array(50).fill(FILLER),
    'Real heat engines run'
  ]),
  'Physics.txt': ['Heat engines 7', ...Array(300).fill(FILLER), 'Real héat engines run'].join('\n'),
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

    await page.locator('.reader:not([aria-busy=true])').waitFor()
    const passage = page.locator('.reader mark', { hasText: word }).first()
    await passage.waitFor({ timeout: 10_000 })
    await eventually(async () => {
      const [box, frame] = [await passage.boundingBox(), await page.locator('.reader section').boundingBox()]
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

  for (const name of ['Physics.docx', 'Physics.txt'])
    it(`steps through the matches in ${name}`, async () => {
      await openFound('heat engines', name)

      for (const line of ['engines run', 'Heat engines 7']) {
        await page.getByRole('button', { name: 'Next match' }).click()
        await page
          .locator('.reader mark')
          .getByText(/^h.at engines$/i)
          .waitFor()
        await page.locator('.found-passage', { hasText: line }).waitFor()
        assert.equal(await page.locator('.reader mark').count(), 1)
      }
      await inspect(page, 'next-match')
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

  for (const [name, word, layout] of [
    ['Log.txt', 'quorum', 'code'],
    ['sort.py', 'heapify', 'code'],
    ['Notes.md', 'mutex', 'markdown'],
    ['Stock.csv', 'capacitor', 'table']
  ] as const)
    it(`opens ${name} at the passage`, async () => {
      await openFound(word, name)
      assert.equal(await page.locator(`.as-${layout}`).count(), 1)
    })

  it('marks a passage with superscripts and subscripts', async () => {
    assert.match(
      (await openFound('kibibyte', 'Powers.docx')) ?? '',
      /^A kibibyte has 2¹⁰ bytes, H₂O has xⁿ⁺¹$/
    )
  })

  it('shows a document just within the limit whole, and opens it at its last word', async () => {
    await page.evaluate(`window.steps = new Map()
      new MutationObserver(() => {
        const parts = document.querySelectorAll('.as-document > div').length
        if (parts > 0 && !document.querySelector('.reader mark'))
          steps.set(parts, document.querySelector('.reader [role=status]') !== null)
      }).observe(document, { childList: true, subtree: true })`)
    await openFound('finalword', 'Thesis.docx')

    const saidLoading = await page.evaluate<boolean[]>('[...steps.values()]')
    assert.ok(
      saidLoading.length <= 2 && saidLoading.every(Boolean),
      `steps before the passage: ${saidLoading}`
    )
    assert.equal(await page.locator('.reader [role=status]').count(), 0)
    assert.equal(await page.locator('.as-document p').count(), 10_001)
    assert.equal(await page.getByText('Part of this document').count(), 0)
  })

  it('opens a long document at the passage, and says that its end is missing', async () => {
    assert.equal(await openFound('semaphore', 'Book.docx'), 'The well-known  semaphore')

    const notice = page.getByText(/^Part of this document is not shown.*a filter hides rows/)
    const box = await notice.boundingBox({ timeout: 3_000 })
    const frame = await page.locator('.as-document').boundingBox()
    assert.ok(box && frame && box.y > 0 && box.y < frame.y)
  })
})
