/**
 * Reading a peer's course files and watching its lectures on the page.
 */
import assert from 'node:assert/strict'
import { spawnSync } from 'node:child_process'
import { rename } from 'node:fs/promises'
import { join } from 'node:path'
import type { Browser, Page } from 'playwright-core'
import { eventually, type ProcessNode, Testnet } from '../../src/testnet/index.ts'
import { findChromium, LAPTOP, launchChromium, openPage, searchFor } from '../support/chromium.ts'
import { makeFilm } from '../support/film.ts'
import { inspect, SOON } from '../support/group-pages.ts'
import { picture, writeFiles } from '../support/page-samples.ts'
import { showUploads } from '../support/transfers-page.ts'

const chromium = await findChromium()
const hasFfmpeg = spawnSync('ffmpeg', ['-version']).status === 0
const ATTACK = '<img src=x onerror="throw 1"><style>*{display:none}</style>'
const FILES = {
  'Text/main.ts': `// año\n\nconst html = '${ATTACK}'\n`,
  'Text/README': Buffer.from('\ufeffaño\r\n', 'utf16le'),
  'Text/marks.csv': Buffer.from(`año;nota\r\n2026;7,5\r\n${ATTACK};1\r\n`, 'latin1'),
  'Text/sheet.md': `## año\n\n${ATTACK}\n\n- ![plot](http://127.0.0.1:9/a.png)\n- [bad](javascript:1) [good](https://example.org)\n\n|a|b|\n|-|-|\n|1|2|\n\n~~~py\nimport os\n~~~\n`,
  'Notes/first.md':
    '# Sums\n\n$2*3*4$\n\n$$\\overline{x} = \\frac{1}{n}\\sum_{i=1}^n x_i$$\n\n![chart](../Text/photo.HEIC) ![secret](../../Other/a.png) [next](lab.ipynb)\n',
  'Notes/brackets.md': 'For \\(n\\) samples:\n\\[\ny\n= a\n- b\n\\]\n',
  'Notes/lab.ipynb': JSON.stringify({
    cells: [
      {
        cell_type: 'code',
        source: 'plot()',
        outputs: [
          { data: { 'image/png': Buffer.from(picture(50)).toString('base64') } },
          { data: { 'text/html': ATTACK } }
        ]
      }
    ],
    padding: ' '.repeat(2 ** 20)
  }),
  'Notes/short.txt': Buffer.from([0xc4, 0xe0]),
  'Text/exam.pdf': '%PDF-1.4',
  'Text/photo.HEIC': picture(100),
  'Large/line.js': 'a=[1,"b"];'.repeat(110_000),
  'Large/nested.md': '> - '.repeat(2 ** 18),
  'Large/blank.txt': '\n'.repeat(2 ** 20),
  'Films/aac.es.srt': Buffer.from('1\r\n00:00:00,000 --> 00:00:09,000\r\naño\r\n', 'latin1')
}

describe(`The reader and the video player${chromium === undefined ? ' [skipped: no chromium in PATH]' : ''}`, function () {
  this.timeout(120_000)
  const resources = new AsyncDisposableStack()
  const faults: string[] = []
  let net: Testnet
  let browser: Browser
  let page: Page
  let ana: ProcessNode
  let ben: ProcessNode

  before(async function () {
    if (chromium === undefined) return this.skip()
    net = resources.use(await Testnet.start({ nodes: 2, isolation: 'process' }))
    ;[ana, ben] = net.nodes as [ProcessNode, ProcessNode]
    const folder = await writeFiles(join(ana.folder, 'Course'), FILES)
    const inputs = '-f lavfi -i testsrc=s=160x120:r=5:d=3 -f lavfi -i sine=d=3'
    const outputs = [
      '-c:a aac aac.mkv',
      '-c:a ac3 ac3.mkv',
      '-an silent.mp4',
      '-c:v mpeg4 xvid.mp4',
      '-vn -c:a alac song.m4a'
    ]
    spawnSync('ffmpeg', [inputs, ...outputs].join(' -pix_fmt yuv420p ').split(' '), {
      cwd: join(folder, 'Films')
    })
    await ana.share(folder)
    await eventually(() => ana.link(folder))

    browser = resources.use(await launchChromium(chromium))
    page = await openPage(browser, ben, faults, { ...LAPTOP, bypassCSP: true })
    page.on('request', request => request.url().includes(ben.api) || faults.push(request.url()))
  })
  afterEach(() => assert.deepEqual(faults.splice(0), []))
  after(() => resources.disposeAsync())

  async function open(path: string) {
    const [folder, name = ''] = path.split('/')
    await page.goto(`${ben.api}/#/browse?at=${ana.peerId}&path=Course/${folder}`)
    await page.getByText(name, { exact: true }).click()

    const dialog = page.getByRole('dialog')
    const close = () => page.keyboard.press('Escape').then(() => dialog.waitFor({ state: 'detached' }))
    return Object.assign(dialog, { [Symbol.asyncDispose]: close })
  }

  for (const [name, selector, texts] of [
    ['README', '[data-line="1"]', ['año']],
    ['main.ts', '[data-line="3"] span', ['const', `'${ATTACK}'`]],
    ['marks.csv', 'th, td', ['año', 'nota', '2026', '7,5', ATTACK, '1']],
    ['sheet.md', 'h3, p, em, a', ['año', '[x]<style>*{display:none}</style>', '[x]', '[plot]', 'good']]
  ] as const)
    it(`shows ${name} as text, and saves nothing`, async () => {
      await using dialog = await open(`Text/${name}`)
      const section = dialog.locator('.reader[aria-busy=false] section')
      await section.waitFor()
      assert.deepEqual(await section.locator(selector).allTextContents(), texts)
      assert.deepEqual(await ben.downloads(), [])
      if (name !== 'README') await inspect(page, name)
    })

  it('typesets formulas, shows a picture from the share, and follows a link to a notebook', async () => {
    await using dialog = await open('Notes/first.md')
    await dialog.getByRole('img', { name: 'chart' }).waitFor()
    await dialog.getByText('[secret]').waitFor()
    assert.deepEqual(
      await dialog.locator('math').evaluateAll(all => all.map(each => each.constructor.name)),
      ['MathMLElement', 'MathMLElement']
    )
    await inspect(page, 'formulas')

    await dialog.getByRole('link', { name: 'next' }).click()
    await dialog.getByText('Output omitted: text/html').waitFor()
    await dialog.locator('section img[src^=blob]').waitFor()
  })

  it('typesets formulas in LaTeX brackets in a text without a dollar sign', async () => {
    await using dialog = await open('Notes/brackets.md')
    await dialog.locator('.reader[aria-busy=false] section').waitFor()
    assert.deepEqual(await dialog.locator('math').allTextContents(), ['n', 'y=a−b'])
  })

  it('names the encoding of a text, and lets the user choose another', async () => {
    await using dialog = await open('Notes/short.txt')
    assert.equal(await dialog.getByLabel('Encoding').inputValue(), 'windows-1252')
    await dialog.getByLabel('Encoding').selectOption('windows-1251')
    await dialog.getByText('Да').waitFor()
  })

  it('offers no other encoding for a text in UTF-8', async () => {
    await using dialog = await open('Notes/brackets.md')
    await dialog.locator('.reader[aria-busy=false] section').waitFor()
    assert.equal(await dialog.getByLabel('Encoding').count(), 0)
  })

  it('stays usable with a huge line, deep nesting and a million lines @long', async () => {
    for (const [name, note] of Object.entries({
      'line.js': 'Only the first 1 MiB',
      'nested.md': 'could not be formatted',
      'blank.txt': 'Show more'
    })) {
      await using dialog = await open(`Large/${name}`)
      await dialog.getByText(note).waitFor()
    }
  })

  it('shows a picture with the wrong extension, also as a tile', async () => {
    await page.goto(`${ben.api}/#/browse?at=${ana.peerId}&path=Course/Text&view=pictures`)
    await page.locator('.tile img').click()
    await page.getByRole('img', { name: 'photo.HEIC' }).waitFor()
    await page.keyboard.press('Escape')
    await page.getByRole('dialog').waitFor({ state: 'detached' })
  })

  it('finds code and PDFs among the documents, and reads a result in Spanish @long', async () => {
    await using spanish = await openPage(browser, ben, faults, { ...LAPTOP, locale: 'es' })
    await searchFor(spanish, 'ext:ts,pdf,md,heic')
    await spanish.getByText('photo.HEIC').waitFor()
    await spanish.getByText('Documentos').click()
    await spanish.getByText('photo.HEIC').waitFor({ state: 'detached' })
    for (const name of ['exam.pdf', 'main.ts']) await spanish.getByText(name).waitFor()
    await spanish.getByText('sheet.md').click()
    await spanish.getByRole('dialog').getByRole('heading', { name: 'año' }).waitFor()
    await inspect(spanish, 'result')
  })

  it(`shows subtitles, and names what it cannot decode @long${hasFfmpeg ? '' : ' [skipped: needs ffmpeg]'}`, async function () {
    if (!hasFfmpeg) this.skip()
    const notices = {
      'aac.mkv': '',
      'silent.mp4': '',
      'ac3.mkv': 'the sound (Dolby Digital)',
      'xvid.mp4': 'the picture (MPEG-4 Part 2)'
    }
    for (const [name, notice] of Object.entries(notices)) {
      await using dialog = await open(`Films/${name}`)
      if (notice === '') {
        await page.waitForFunction('document.querySelector("video")?.ended')
        assert.equal(await dialog.getByRole('alert').count(), 0)
      } else {
        await dialog.getByText(notice).waitFor()
        assert.ok(
          (
            await fetch(await dialog.getByLabel('Address for another player').inputValue(), {
              method: 'HEAD'
            })
          ).ok
        )
      }

      const cue = () => page.evaluate('document.querySelector("video")?.textTracks[0]?.activeCues?.[0]?.text')
      await eventually(async () => assert.equal(await cue(), name === 'aac.mkv' ? 'año' : undefined))
      if (name === 'ac3.mkv') await inspect(page, name)
    }

    await open('Films/song.m4a')
    await page
      .locator('.toast', { hasText: 'Apple Lossless' })
      .getByRole('button', { name: 'Download' })
      .click()
    await eventually(async () => (await ben.downloads())[0]?.state === 'done')
  })

  it('shows the owner who has read what', async () => {
    await ben.get({ target: `${ana.peerId}/Course/Text` })
    await using own = await openPage(browser, ana, faults)
    await own.goto(`${ana.api}/#/transfers`)
    await showUploads(own)
    await own.getByText('Course/Text').waitFor()
    await inspect(own, 'uploads')
  })

  it('names the offline owner of a video or a text, and continues when the owner returns @long', async () => {
    const restartAna = async () => {
      ana = (await net.restart(0, { name: 'ana', rates: { upload: 1e6 } })) as ProcessNode
      await ana.connect(ben.address)
    }
    const playsBeyond = (seconds: number) =>
      eventually(() => page.evaluate(`document.querySelector('video')?.currentTime > ${seconds}`), SOON)
    await using blank = await browser.newPage()
    const files = { 'Talks/talk.webm': await makeFilm(blank), 'Talks/talk.txt': 'The transcript' }
    await writeFiles(join(ana.folder, 'Course'), files)
    // Only a film with sound can seem to lose it.
    const addSound =
      '-i talk.webm -f lavfi -i sine -shortest -c:v copy -c:a libopus -cues_to_front 1 sound.webm'
    const talks = join(ana.folder, 'Course/Talks')
    if (spawnSync('ffmpeg', addSound.split(' '), { cwd: talks }).status === 0)
      await rename(join(talks, 'sound.webm'), join(talks, 'talk.webm'))
    await restartAna()
    await ana.cli('share', '--wait', join(ana.folder, 'Course'))

    const dialog = await open('Talks/talk.webm')
    await playsBeyond(1)
    await ana.stop()
    await page.evaluate(`document.querySelector('video').currentTime = 45`)
    await dialog.getByText('Waiting for ana').waitFor({ timeout: SOON.within })
    await page.evaluate(`{
      // As after the reload that follows an outage.
      const video = document.querySelector('video')
      Object.defineProperty(video, 'webkitAudioDecodedByteCount', { value: 0 })
      video.dispatchEvent(new Event('timeupdate'))
    }`)
    await inspect(page, 'video-waiting')

    await restartAna()
    await playsBeyond(46)
    assert.equal(await dialog.getByText(/Waiting for ana|cannot decode/).count(), 0)

    await ana.stop()
    await dialog.getByRole('button', { name: 'Previous' }).click()
    await dialog.getByText('Waiting for ana').waitFor({ timeout: SOON.within })
    await inspect(page, 'text-waiting')
    await restartAna()
    await dialog.getByText('The transcript').waitFor({ timeout: SOON.within })
  })
})
