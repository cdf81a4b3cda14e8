/**
 * Measures transfers over shaped links in network namespaces, compared with curl, libtorrent and rsync. Needs
 * Linux, root, and Debian's iproute2, nftables, curl, rsync and python3-libtorrent. If the kernel lacks
 * netem, it also needs vde-switch and vde-wirefilter.
 *
 *   npm run bench -- lines [--scenario slow,outage,queue,crowd,changes] [--kbit 128,1000,50000]
 *     [--rtt 40,300] [--seconds 90] [--paths curl,tcp,punched,dht,webrtc,relay] [--content file,photos]
 *     [--downloaders 10,20] [--runs 3] [--against CHECKOUT] [--only p2pnode,libtorrent,send,send-temporary]
 */
import { parseArgs } from 'node:util'
import { whyNoDelay } from '../src/testnet/index.ts'
import { changes } from './lines/changes.ts'
import { crowd } from './lines/crowd.ts'
import { UPLINK_KBIT } from './lines/lab.ts'
import { queue } from './lines/queue.ts'
import { outage, slow } from './lines/slow.ts'
import { describeMachine } from './machine.ts'

export async function main(args: string[]): Promise<void> {
  const { values } = parseArgs({
    args,
    options: {
      scenario: { type: 'string', default: 'slow,outage,queue,crowd,changes' },
      kbit: { type: 'string' },
      rtt: { type: 'string', default: '40,300' },
      seconds: { type: 'string', default: '90' },
      paths: { type: 'string', default: 'curl,tcp,punched,dht,webrtc,relay' },
      content: { type: 'string', default: 'file,photos' },
      downloaders: { type: 'string', default: '10' },
      runs: { type: 'string', default: '3' },
      against: { type: 'string' },
      only: { type: 'string' }
    }
  })
  const why = await whyNoDelay()
  if (why !== undefined) throw new Error(why)
  const numbers = (text: string): number[] => text.split(',').map(Number)
  const paths = values.paths.split(',')
  const scenarios: Record<string, () => Promise<void>> = {
    slow: () =>
      slow(numbers(values.kbit ?? '128,1000,50000'), numbers(values.rtt), paths, Number(values.seconds)),
    outage: () => outage(paths),
    queue: () => queue(values.against),
    crowd: async () => {
      for (const kbit of numbers(values.kbit ?? `${UPLINK_KBIT},4000`))
        await crowd({
          contents: values.content.split(','),
          sizes: numbers(values.downloaders),
          kbit,
          runs: Number(values.runs),
          against: values.against,
          only: values.only?.split(',')
        })
    },
    changes
  }
  console.log(describeMachine())
  for (const name of values.scenario.split(',')) {
    const scenario = scenarios[name]
    if (scenario === undefined) throw new Error(`no scenario ${name}; choose from ${Object.keys(scenarios)}`)
    console.log()
    await scenario()
  }
}
