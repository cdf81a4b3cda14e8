import assert from 'node:assert/strict'
import { readdirSync, readFileSync } from 'node:fs'
import { join } from 'node:path'
import { findChromium } from '../support/chromium.ts'
import { button, enter, GroupPages, invite } from '../support/group-pages.ts'
import { picture, writeFiles } from '../support/page-samples.ts'
import { listRow } from '../support/transfers-page.ts'

const chromium = await findChromium()

describe(`the web UI of a new group${chromium === undefined ? ' [skipped: no chromium in PATH]' : ''}`, () => {
  it('lets users create the group, invite a member, join, follow a folder, see a new photo, and resolve conflicts', async function () {
    if (chromium === undefined) return this.skip()
    await using resources = new AsyncDisposableStack()
    const pages = await GroupPages.start(chromium, resources)
    const photos = pages.path(0, 'Photos')
    await writeFiles(photos, { 'pier.png': picture(1, 64, 48) })
    const [ana, ben] = await Promise.all([pages.open(0), pages.open(1), pages.net.node(0).share(photos)])

    await ana.getByRole('link', { name: 'Groups' }).press('Enter')
    await enter(ana.getByLabel('Name of the group'), '<b>Family')
    await ana.getByRole('dialog').getByText(photos).waitFor()
    await button(ana, 'Create the group').press('Enter')
    await invite(ana, 'Ben')
    await enter(
      ben.getByRole('searchbox'),
      await ana.getByRole('textbox', { name: 'Invitation' }).inputValue()
    )
    await ben.getByRole('heading', { name: 'Join “<b>Family”?' }).waitFor()
    await button(ben, 'Join the group').press('Enter')
    await ben.getByText('You joined “<b>Family”.').waitFor()
    await ben.getByRole('link', { name: 'Group: <b>Family' }).waitFor()

    await ben.getByRole('list', { name: 'People' }).getByRole('link', { name: 'node0' }).press('Enter')
    await ben.getByRole('link', { name: 'Photos' }).press('Enter')
    await button(ben, 'Keep up to date: Photos').press('Enter')
    await ben.getByRole('link', { name: 'Kept up to date: Photos' }).waitFor()
    await ben.getByRole('link', { name: 'Transfers' }).press('Enter')
    await ben.getByText('Up to date as of').waitFor()
    await listRow(ben, 'Photos').getByRole('link', { name: 'Photos' }).press('Enter')
    await ben.getByTitle('pier.png').waitFor()
    await writeFiles(photos, { 'port.png': picture(2, 64, 48) })
    await ben.getByTitle('port.png').waitFor()

    const copy = (await pages.net.node(1).follows())[0]!.path
    await writeFiles(copy, { 'pier.png': 'my pier', 'port.png': 'my port' })
    await writeFiles(photos, { 'pier.png': 'new pier', 'port.png': 'new port' })
    await ben.getByRole('link', { name: 'Transfers' }).first().press('Enter')
    await button(ben, 'Resolve: Photos').press('Enter')
    await button(ben, 'Keep mine: pier.png').press('Enter')
    await ben.getByText('Conflict: your version of pier.png').waitFor({ state: 'detached' })
    await button(ben, 'Take theirs: port.png').press('Enter')
    await ben.getByText('Conflict: your version of port.png').waitFor({ state: 'detached' })
    const names = readdirSync(copy).filter(name => name.endsWith('.png'))
    assert.deepEqual(
      names.sort().map(name => readFileSync(join(copy, name), 'utf8')),
      ['my pier', 'new port']
    )
    pages.assertClean()
  })
})
