/**
 * Tests Internet send codes and groups in the web UI, against a private DHT on loopback.
 */
import assert from 'node:assert/strict'
import { readFile } from 'node:fs/promises'
import type { Page } from 'playwright-core'
import { en } from '../../src/page/words/en.ts'
import { es } from '../../src/page/words/es.ts'
import { eventually } from '../../src/testnet/index.ts'
import { ifDht, useDht } from '../network/internet-nodes.ts'
import { findChromium, pressInHeader } from '../support/chromium.ts'
import { button, enter, GroupPages, inspect, invite, SOON } from '../support/group-pages.ts'
import { writeFiles } from '../support/page-samples.ts'

const chromium = await findChromium()
const visit = (page: Page, name: string) => page.getByRole('link', { name }).first().click()
const see = (page: Page, text: string) => page.getByText(text).first().waitFor()
const link = (page: Page) => page.getByRole('dialog').getByRole('textbox').inputValue()

describe(`the web UI for Internet features${chromium === undefined ? ' [skipped: no chromium in PATH]' : ifDht}`, () => {
  const dht = useDht()

  it('creates a group with the Internet option, sends files to a non-member, and joins by invitation', async function () {
    if (chromium === undefined) return this.skip()
    await using resources = new AsyncDisposableStack()
    const rendezvous = [dht.address]
    const pages = await GroupPages.start(chromium, resources, [
      { name: 'ana', dial: true, rendezvous },
      { name: 'ben', dial: true }
    ])
    const [ana, ben] = await Promise.all([
      pages.open(0, { bypassCSP: true }),
      pages.open(1, { bypassCSP: true, locale: 'es-ES' })
    ])
    const receive = async (name: string, content: string): Promise<void> => {
      await see(ana, en.internet.codeWorks)
      const command = await ana.locator('.send code').innerText()
      assert.match(command, new RegExp(`^p2pnode get \\d{4}(-[a-z]+){4} --rendezvous ${dht.address}$`))
      assert.equal(await ana.locator('.scan').count(), 0)
      await visit(ben, es.home.title)
      await enter(ben.getByRole('searchbox'), command)
      await see(ben, es.internet.codeSearch)
      await button(ana.locator('.send'), en.close).click()
      assert.equal(await readFile(pages.path(1, 'downloads', name), 'utf8'), content)
    }

    await visit(ana, en.group.open)
    await ana.getByLabel(en.internet.option).check()
    await inspect(ana, 'create')
    await enter(ana.getByLabel(en.group.name), 'family')
    await button(ana, en.group.createNow).click()
    await see(ana, en.internet.on)
    await invite(ana, 'Ben')
    await see(ana, en.internet.linkWorks)
    const invitation = await link(ana)
    await ana.locator('dialog.invitation .acts .link').click()

    await writeFiles(pages.path(0, 'outbox'), { 'first.txt': 'in first.txt' })
    // The picker would start in the home folder.
    await ana.route(/\/folders\??$/, route =>
      route.continue({
        url: new URL(`?${new URLSearchParams({ path: pages.path(0, 'outbox') })}`, route.request().url()).href
      })
    )
    await pressInHeader(ana, 'Send')
    await ana.getByLabel(en.internet.recipient).selectOption('internet')
    await see(ana, en.internet.sendNotice())
    await inspect(ana, 'recipient')
    await ana.getByRole('button', { name: 'first.txt' }).click()
    await see(ana, en.internet.codeWorks)
    await inspect(ana, 'code-anywhere')
    await receive('first.txt', 'in first.txt')

    // The recipient selection has been reset. The uploaded file survives two replacements of its code.
    await pressInHeader(ana, 'Send')
    await ana
      .locator('dialog input[type=file]')
      .setInputFiles({ name: 'second.txt', mimeType: 'text/plain', buffer: Buffer.from('in second.txt') })
    await see(ana, en.internet.codeMembers)
    await inspect(ana, 'code-members')
    await button(ana, en.internet.resendOutside).click()
    await see(ana, en.internet.codeLocal)
    await button(ana, en.internet.resendInternet).click()
    await receive('second.txt', 'in second.txt')

    await visit(ben, es.home.title)
    await enter(ben.getByRole('searchbox'), invitation)
    await see(ben, es.internet.notice(rendezvous))
    await button(ben, es.group.joinNow).click()
    await see(ben, es.group.joined('family'))
    await visit(ben, 'family')
    await ben.locator('.members').getByRole('link', { name: 'ana' }).waitFor()
    await inspect(ben, 'member')
    await ben.goto(ben.url().replace(/group$/, 'settings'))
    await ben.getByText(es.manage.advanced).click()
    await ben.getByLabel('DHT privada', { exact: true }).waitFor()
    pages.assertClean()
  })

  it('lets the founder replace a LAN-only invitation with an Internet invitation, and then asks existing members to consent to Internet use', async function () {
    if (chromium === undefined) return this.skip()
    await using resources = new AsyncDisposableStack()
    const rendezvous = [dht.address]
    const pages = await GroupPages.start(chromium, resources, [
      { name: 'ana', rendezvous },
      { name: 'ben', rendezvous },
      { name: 'cy', rendezvous }
    ])
    const [founder, member, third] = [pages.net.node(0), pages.net.node(1), pages.net.node(2)]
    await founder.group.create('family')
    // The invitations are created before any member joins, so they contain only the founder's address.
    const [forBen, forCy] = [await founder.group.invite('Ben'), await founder.group.invite('Cy')]
    await Promise.all([member.group.join(forBen.link), third.group.join(forCy.link)])
    await pages.net.shareFile(2, 'recipe.txt')
    await pages.net.shareFile(0, 'notes.txt')
    const [ana, ben] = await Promise.all([
      pages.open(0, { bypassCSP: true, permissions: ['clipboard-write'] }),
      pages.open(1, { bypassCSP: true })
    ])

    await ben.locator('.sidebar .company').getByRole('link', { name: 'cy' }).waitFor()
    assert.ok((await member.peers()).every(({ peerId }) => peerId !== third.peerId))
    await ben.locator('.sidebar .company').getByRole('link', { name: 'cy' }).click()
    await ben.getByRole('heading', { name: 'cy' }).waitFor()
    // These nodes do not dial automatically; otherwise they would have been connected from the start.
    await member.connect(third.address)
    await ben.reload()
    await see(ben, 'recipe.txt')
    await visit(ben, en.home.title)
    await third.stop()
    await ben.locator('.sidebar .company li:has(.offline)').getByText(en.group.lastSeen('')).waitFor()

    await visit(ana, en.myShares)
    await button(ana, `${en.copyLink}: notes.txt`).click()
    await see(ana, en.internet.linkLocal)
    await visit(ana, 'family')
    await invite(ana, 'Dee')
    const local = await link(ana)
    await inspect(ana, 'invitation-local')
    await button(ana, en.internet.replace).click()
    await see(ana, en.internet.linkWorks)
    assert.notEqual(await link(ana), local)
    const invitations = (await founder.group.members()).filter(({ label }) => label === 'Dee')
    assert.deepEqual(
      invitations.map(({ isRemoved }) => isRemoved),
      [true, false]
    )
    await ana.locator('dialog.invitation .acts .link').click()
    await inspect(ana, 'founder')

    const hasState = (state: string | undefined) =>
      eventually(async () => (await member.status()).group?.internet?.state === state, SOON)
    await see(ben, en.internet.question)
    assert.doesNotMatch(await ben.locator('.notices').innerText(), /p2pnode group/)
    await inspect(ben, 'consent')
    await button(ben, en.internet.decline).click()
    await hasState('declined')
    await visit(ben, 'family')
    await see(ben, en.internet.declined)
    await ben.getByRole('switch', { name: en.internet.title }).click()
    await button(ben, en.internet.turnOn).click()
    await hasState('on')
    await ben.getByRole('switch', { checked: true }).waitFor()

    await ana.getByRole('switch', { name: en.internet.title }).click()
    await button(ana.getByRole('dialog'), en.internet.turnOff).click()
    await see(ben, en.internet.founderOnly)
    await hasState(undefined)
    pages.assertClean()
  })
})
