/**
 * Takes the screenshots in docs/images, from real nodes on loopback: `npm run screenshots`. Needs Chromium.
 */
import { join } from 'node:path'
import type { Browser, Page } from 'playwright-core'
import { eventually, type ProcessNode, Testnet } from '../../src/testnet/index.ts'
import { findChromium, launchChromium, openPage, searchFor } from '../../test/support/chromium.ts'
import { writeFiles } from '../../test/support/page-samples.ts'
import { COURSE, writeMusic, writePhotos } from './libraries.ts'

const IMAGES = join(import.meta.dirname, '../../docs/images')
const VIEW = { viewport: { width: 1366, height: 800 } }
/** The time allowed for the remaining thumbnails and for animations, in ms. */
const SETTLE_MS = 4_000

/** The uncaught errors of all pages. */
const faults: string[] = []

async function capture(page: Page, name: string): Promise<void> {
  await page.mouse.move(0, 0)
  await page.evaluate('document.activeElement.blur()')
  await page.waitForTimeout(SETTLE_MS)
  if (faults.length > 0) throw new Error(`the page failed: ${faults.join('; ')}`)
  const path = join(IMAGES, `page-${name}.png`)
  await page.screenshot({ path })
  console.log(path)
}

async function run(node: ProcessNode, ...args: string[]): Promise<void> {
  const { code, stderr } = await node.cli(...args)
  if (code !== 0) throw new Error(`p2pnode ${args.join(' ')} failed: ${stderr}`)
}

async function shareMusic(node: ProcessNode, owner: string, canvas: Page): Promise<void> {
  await run(node, 'share', '--wait', '--tags', await writeMusic(join(node.folder, 'Music'), owner, canvas))
}

/** Captures a flood that travels two hops. */
async function captureOpenNetwork(browser: Browser, canvas: Page): Promise<void> {
  await using net = await Testnet.start({ nodes: 0, isolation: 'process' })
  const links = { ben: [], ana: [0], farid: [0], greta: [0], cleo: [2], dev: [3], hana: [1, 2] }
  for (const [name, neighbours] of Object.entries(links)) await net.add(neighbours, { name })
  await net.linked()
  const nodes = net.nodes as ProcessNode[]
  await using page = await openPage(browser, nodes[0]!, faults, VIEW)

  await shareMusic(nodes[1]!, 'ana', canvas)
  await shareMusic(nodes[4]!, 'cleo', canvas)
  await page.emulateMedia({ colorScheme: 'dark' })
  await page.getByRole('link', { name: 'Map', exact: true }).click()
  await page.getByLabel('Search words').fill('harbour lights')
  await page.keyboard.press('Enter')
  await page.getByText('all responses received').waitFor()
  await capture(page, 'map')
}

/** Captures a group with overlapping libraries and one offline member. */
async function captureGroup(browser: Browser, canvas: Page): Promise<void> {
  await using net = await Testnet.start({
    nodes: 0,
    isolation: 'process',
    node: { dial: true, pledge: '1GB' }
  })
  for (const name of ['ben', 'ana', 'cleo', 'dev']) {
    const node = (await net.add([], { name })) as ProcessNode
    if (node.index === 0) await node.group.create('Record club')
    else await node.group.join((await net.node(0).group.invite(name)).link)
    await shareMusic(node, name, canvas)
  }
  const [ben, ana, , dev] = net.nodes as [ProcessNode, ProcessNode, ProcessNode, ProcessNode]
  await run(ana, 'share', '--wait', await writePhotos(join(ana.folder, 'Pyrenees'), 2043, 28, canvas))
  await eventually(async () => (await ben.search('boathouse')).hits.length > 0)
  await run(dev, 'stop')

  await using page = await openPage(browser, ben, faults, VIEW)
  await page.goto(`${ben.api}/#/browse?at=${ana.peerId}&path=Pyrenees`)
  await page.locator('.tile img').nth(20).waitFor()
  await capture(page, 'browse')

  await ben.put({ path: await writePhotos(join(ben.folder, 'Poster drafts'), 310, 6, canvas), replicas: 2 })
  await page.getByRole('link', { name: 'My shares' }).click()
  await capture(page, 'shares')

  await page.goto(`${ben.api}/#/`)
  await searchFor(page, 'marmalade kites')
  await page.getByRole('button', { name: 'Contents of Harbour Lights' }).click()
  await page.getByRole('button', { name: 'Play Harbour Lights' }).click()
  await page.locator('.player img').waitFor()
  await page.locator('main img').nth(3).waitFor()
  await capture(page, 'found')

  await page.setViewportSize({ width: 1280, height: 628 })
  await page.getByRole('link', { name: 'Home', exact: true }).click()
  await page.locator('main img').nth(7).waitFor()
  await capture(page, 'home')
}

/** Captures a search inside a course's documents, and the teacher's inbox. */
async function captureClass(browser: Browser): Promise<void> {
  await using net = await Testnet.start({ nodes: 0, isolation: 'process', node: { dial: true } })
  for (const name of ['Marta Ruiz', 'Ben Okafor', 'Carla Núñez', 'Dev', 'Eva Lind']) {
    const node = (await net.add([], { name })) as ProcessNode
    if (node.index === 0) await node.group.create('Distributed Systems')
    else await node.group.join((await net.node(0).group.invite(name)).link)

    const [first] = Object.keys(COURSE[name] ?? {})
    if (first === undefined) continue
    await writeFiles(node.folder, COURSE[name]!)
    await run(node, 'share', '--wait', '--text', join(node.folder, first.split('/')[0]!))
  }
  const [teacher, ben, carla, dev, eva] = net.nodes as ProcessNode[]
  const { id } = await teacher!.groupFolders.create('Homework 1', { inbox: true })
  await teacher!.groupFolders.create('Field trip')

  const handIns = [[ben, 'report.docx', 'results.csv'], [carla, 'report.pdf'], [dev]] as const
  for (const [node, ...names] of handIns) {
    const { own } = await eventually(() => node!.groupFolders.join(id))
    await writeFiles(own!.path, Object.fromEntries(names.map(name => [name, `${name} by ${node!.index}`])))
    await run(node!, 'scan')
  }
  await run(eva!, 'stop')

  await using search = await openPage(browser, ben!, faults, { viewport: { width: 1280, height: 760 } })
  await searchFor(search, 'finger table')
  await search.getByText('Week 7.md').waitFor()
  await capture(search, 'text')

  await using inbox = await openPage(browser, teacher!, faults, { viewport: { width: 1280, height: 540 } })
  await inbox.locator('.sidebar').getByRole('link', { name: 'Homework 1' }).click()
  await inbox.getByText('2 of 4 have handed in').waitFor()
  await capture(inbox, 'inbox')
}

const chromium = await findChromium()
if (chromium === undefined) throw new Error('no chromium in PATH')
await using browser = await launchChromium(chromium)
const canvas = await browser.newPage()
await captureGroup(browser, canvas)
await captureClass(browser)
await captureOpenNetwork(browser, canvas)
