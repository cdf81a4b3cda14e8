/**
 * Compares a download with curl's, through tinyproxy and nginx at 50 Mbit/s and 40 ms. Needs root.
 */
import { join } from 'node:path'
import { limitLinkRate } from '../src/testnet/namespaces.ts'
import { ADDRESS, HOST, startCampus, whyNoCampus } from '../test/network/campus.ts'
import { findsAndFetches } from '../test/network/home-nodes.ts'
import { writeNoise } from '../test/support/noise-file.ts'

const FILE_BYTES = 50_000_000
const RUNS = 3

export async function main(): Promise<void> {
  const why = await whyNoCampus()
  if (why !== undefined) throw new Error(why)
  await using resources = new AsyncDisposableStack()
  const { net, folder, cert, server, gateway, onCampus, runOnCampus } = await startCampus(resources)
  await net.internet.delay(0, 40)
  await limitLinkRate(gateway, 'eth0', 50_000, 50)
  await writeNoise(join(folder, 'film'), FILE_BYTES, 0)
  const ana = await onCampus('ana', { bootstrap: [ADDRESS] })
  for (let run = 0; run < RUNS; run++) {
    const flags = ['-sSf', '--cacert', cert, '-o', join(folder, 'copy'), '-w', '%{time_total}']
    const curl = Number((await runOnCampus('curl', ...flags, `https://${HOST}/film`)).stdout)
    const ours = await findsAndFetches(ana, server, FILE_BYTES)
    console.log(`curl ${curl.toFixed(1)} s, p2pnode ${ours.toFixed(1)} s, ratio ${(curl / ours).toFixed(2)}`)
  }
}
