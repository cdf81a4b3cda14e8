/**
 * Dials one node from many unknown peers concurrently: `recovery-dials.ts ADDRESS COUNT`. The `recovery`
 * benchmark runs it in a network namespace.
 */
import { HostileHost } from '../test/support/hostile-host.ts'

const [address = '', count] = process.argv.slice(2)
const hosts = await Promise.all(Array.from({ length: Number(count) }, () => HostileHost.start()))
const dials = await Promise.allSettled(hosts.map(host => host.connect(address)))
console.log(`${dials.filter(({ status }) => status === 'fulfilled').length} of ${count} were let in`)
process.exit()
