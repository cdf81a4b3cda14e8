/**
 * offers: lists, accepts and declines the transfer offers that group members send to this device.
 */
import { setTimeout as wait } from 'node:timers/promises'
import type { Command } from 'commander'
import { formatBytes } from '../../base/format-bytes.ts'
import { CliError } from '../../client/errors.ts'
import type { Download, Offer } from '../../node/api/api.ts'
import { peerName } from '../../typed/peer-name.ts'
import type { ActionRunner, Context } from '../context.ts'
import { t } from '../language/language.ts'
import { commandProgress } from '../render/progress.ts'
import { escapeForTerminal } from '../render/safe-text.ts'

const POLL_MS = 200

export function addOfferCommands(program: Command, run: ActionRunner): void {
  const offers = program
    .command('offers')
    .description('accept or decline files that members send to this device')
  offers
    .command('ls', { isDefault: true })
    .alias('list')
    .description('list pending offers and the devices whose offers are accepted automatically')
    .action(run(list))
  offers
    .command('accept <id>')
    .description('accept an offer and save its files in the downloads folder')
    .option('--always', 'automatically accept future offers from the same device')
    .action(run(accept))
  offers.command('decline <id>').description('decline an offer').action(run(decline))
  offers
    .command('ask <device>')
    .description('stop automatically accepting offers from a device')
    .action(run(stopAutoAccept))
}

async function list({ client, out }: Context): Promise<void> {
  const all = await (await client()).request('GET /offers')
  const lines = [
    ...all.offers.flatMap(offerLines),
    ...all.alwaysAccepted.map(device => t`always accepted: ${peerName(device)}`)
  ]
  out.result(all, () => lines.map(line => `${escapeForTerminal(line)}\n`).join(''))
  out.note(
    all.offers.length === 0
      ? t`no pending offers`
      : t`to accept: p2pnode offers accept ID; to decline: p2pnode offers decline ID`
  )
}

function offerLines({ id, from, name, size, files, names, isOverLimit }: Offer): string[] {
  const details = [
    ...(files === 1 && names[0] === name ? [] : names),
    ...(files > names.length ? [t`more files: ${files - names.length}`] : []),
    ...(isOverLimit ? [t`this offer exceeds the daily limit for automatic acceptance`] : [])
  ]
  return [`${id}  ${peerName(from)}  ${formatBytes(size)}  ${name}`, ...details.map(line => `  ${line}`)]
}

async function accept(
  { client, out, proc, signal }: Context,
  id: string,
  { always }: { always?: boolean }
): Promise<void> {
  const node = await client()
  using progress = await commandProgress<Download>({ out, proc }, ({ state, bytesDone, size }) =>
    size === null || state === 'finding'
      ? t`waiting for the sender`
      : t`${formatBytes(bytesDone)} of ${formatBytes(size)}`
  )
  let download = await node.request('POST /offers/:id/accept', { params: { id }, body: { always } })
  while (download.state !== 'done') {
    const isRetrying = download.reason === 'part-deleted' && download.state !== 'paused'
    if (download.error !== null && !isRetrying)
      throw new CliError(download.state === 'paused' ? 'disk' : 'incomplete', download.error)
    progress.show(download)
    await wait(POLL_MS, undefined, { signal })
    const current = (await node.request('GET /downloads')).downloads.find(each => each.id === download.id)
    if (current === undefined)
      throw new CliError('incomplete', 'the download was cancelled, or its files have changed')
    download = current
  }
  progress.stop()
  out.result(download, () => `${escapeForTerminal(download.path)}\n`)
}

async function decline({ client, out }: Context, id: string): Promise<void> {
  const offer = await (await client()).request('DELETE /offers/:id', { params: { id } })
  out.result(offer, () => `${t`declined ${escapeForTerminal(offer.name)}`}\n`)
}

async function stopAutoAccept({ client, out }: Context, id: string): Promise<void> {
  const device = await (await client()).request('DELETE /offers/senders/:id', { params: { id } })
  out.result(
    device,
    () => `${t`offers from ${escapeForTerminal(peerName(device))} now wait for your answer`}\n`
  )
}
