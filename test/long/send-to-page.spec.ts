import assert from 'node:assert/strict'
import { readFile, writeFile } from 'node:fs/promises'
import { en } from '../../src/page/words/en.ts'
import { es } from '../../src/page/words/es.ts'
import { findChromium } from '../support/chromium.ts'
import { button, GroupPages, inspect } from '../support/group-pages.ts'
import { pressInMenu } from '../support/transfers-page.ts'

const chromium = await findChromium()

describe(`sending to a device from the web UI${chromium === undefined ? ' [skipped: no chromium in PATH]' : ''}`, () => {
  it("lets the recipient decline an offered file, choose to always accept the sender's files, and revoke that choice", async function () {
    if (chromium === undefined) return this.skip()
    await using resources = new AsyncDisposableStack()
    const pages = await GroupPages.start(chromium, resources)
    const [ana, ben] = [pages.net.node(0), pages.net.node(1)]
    await ana.group.create('family')
    await ben.group.join((await ana.group.invite('ben')).link)
    await writeFile(pages.path(0, 'ticket.pdf'), 'seat 12')
    const sender = await pages.open(0, { bypassCSP: true })
    const receiver = await pages.open(1, { bypassCSP: true, locale: 'es' })
    const send = async (): Promise<void> => {
      await sender.getByRole('link', { name: 'family' }).click()
      await sender.getByRole('button', { name: `${en.offers.send}: ` }).click()
      await sender.getByRole('heading', { name: en.pickSend('node1') }).waitFor()
      assert.ok(await sender.getByRole('button', { name: /^Send the folder .* to node1$/ }).isDisabled())
      await sender.getByRole('dialog').locator('input[type=file]').setInputFiles(pages.path(0, 'ticket.pdf'))
      await sender.getByText(/Waiting for .* to accept/).waitFor()
    }
    await receiver.getByRole('link', { name: 'family' }).click()
    await send()
    await receiver.getByText('ticket.pdf').waitFor()
    await inspect(receiver, 'offer')
    await inspect(sender, 'offering')
    await button(receiver, es.offers.decline).click()
    await sender.getByText('The recipient declined the files').waitFor()

    await send()
    await button(receiver, es.offers.always).click()
    await sender.getByText(en.friendHas('')).waitFor()
    assert.equal(await readFile((await ben.downloads())[0]?.path ?? '', 'utf8'), 'seat 12')
    await receiver.getByRole('link', { name: 'family' }).click()
    await pressInMenu(receiver.locator('.members .row:has(.menu-button)'), es.offers.askAgain)
    await receiver.locator('.members .menu-button').waitFor({ state: 'detached' })
    pages.assertClean()
  })
})
