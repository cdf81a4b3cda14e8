/**
 * The page across a LAN of network namespaces. Each host has its own browser.
 */
import assert from 'node:assert/strict'
import { execFileSync } from 'node:child_process'
import { writeFile } from 'node:fs/promises'
import { join } from 'node:path'
import type { Browser, Page } from 'playwright-core'
import { en } from '../../src/page/words/en.ts'
import { eventually, type ProcessNode } from '../../src/testnet/index.ts'
import { ifLan, LanNodes, skipWithoutLan } from '../network/lan-nodes.ts'
import { findChromium, launchChromium, searchFor } from '../support/chromium.ts'
import { button } from '../support/group-pages.ts'

const chromium = await findChromium()

describe(`the page on a LAN${chromium === undefined ? ' [skipped: no chromium in PATH]' : ifLan}`, function () {
  this.timeout(180_000)
  const resources = new AsyncDisposableStack()
  let browsers: Browser[]
  let founder: ProcessNode
  let pupil: ProcessNode
  let remote: Page

  /** Chromium drops its requests when a new interface gets its IPv6 address. */
  const load = (page: Page, url: string, selector: string): Promise<unknown> =>
    eventually(
      async () => {
        await page.goto('about:blank')
        await page.goto(url)
        await page.locator(selector).waitFor({ timeout: 10_000 })
      },
      { within: 60_000 }
    )
  const ownPage = async (node: ProcessNode): Promise<Page> => {
    const page = await browsers[node.index]!.newPage({ locale: 'en-GB' })
    await load(page, String((await node.cli('open', '--print')).objects[0]?.url), '.node')
    return page
  }

  skipWithoutLan()
  before(async function () {
    if (chromium === undefined) return this.skip()
    const net = resources.use(await LanNodes.create())
    founder = await net.start(0, { name: 'rivera' }, undefined, '0.0.0.0:4800')
    pupil = await net.start(1, { name: 'ben' })
    await founder.group.create('Class')

    const [first] = net.lan.hosts
    const addUser = [
      process.execPath,
      'bin/p2pnode',
      'user',
      'add',
      'rivera',
      '--role',
      'admin',
      '--data',
      founder.data
    ]
    execFileSync('ip', ['netns', 'exec', first!.namespace, ...addUser], { input: 'a long password' })

    browsers = await Array.fromAsync(net.lan.hosts, async ({ namespace }) => {
      const launcher = join(pupil.folder, namespace)
      await writeFile(launcher, `#!/bin/sh\nexec ip netns exec ${namespace} '${chromium}' "$@"\n`, {
        mode: 0o755
      })
      return resources.use(await launchChromium(launcher))
    })
    remote = await browsers[1]!.newPage({ locale: 'en-GB' })
    await load(remote, `http://${first!.address}:4800/`, 'main.closed')
  })
  after(() => resources.disposeAsync())

  it('lets an account log in from another host, but not as an administrator, because the connection is readable', async () => {
    await remote.getByText(en.readableLogin).waitFor()
    const logIn = async (password: string): Promise<void> => {
      await remote.getByLabel(en.user, { exact: true }).fill('rivera')
      await remote.getByLabel(en.password).fill(password)
      await button(remote, en.logIn).click()
    }

    await logIn('a wrong password')
    await remote.getByText(en.wrongLogin).waitFor()

    await logIn('a long password')
    await remote.getByRole('link', { name: 'Group: Class' }).click()
    await remote.getByText(en.group.adminOnly).waitFor()
  })

  it("lets a node join with the room code on the founder's page", async () => {
    const teacher = await ownPage(founder)
    await teacher.getByRole('link', { name: 'Group: Class' }).click()
    await button(teacher, 'Invite a room').click()
    const code = await teacher.locator('[data-code]').getAttribute('data-code')

    const own = await ownPage(pupil)
    await searchFor(own, code!)
    await button(own.getByRole('dialog'), en.group.joinNow).click({ timeout: 60_000 })

    await teacher.getByText(en.group.room.joined(1)).waitFor({ timeout: 60_000 })
    await own.getByRole('link', { name: 'Group: Class' }).waitFor()
    assert.equal((await pupil.status()).group?.name, 'Class')
  })
})
