/**
 * Strangers who all dial one node at the same moment: `recovery-dials.ts ADDRESS COUNT`, in a network namespace of `recovery`.
 */
import { HostileHost } from '../test/support/hostile-host.ts'

const [address = '', count] = process.argv.slice(2)
const hosts = await Promise.all(Array.from({ length: Number(count) }, () => HostileHost.start()))
const dials = await Promise.allSettled(hosts.map(host => host.connect(address)))
console.log(`${dials.filter(({ status }) => status === 'fulfilled').length} of ${count} were let in`)
process.exit()
