/**
 * Changes the network of a machine in a simulated `Internet` while its programs are running.
 */
import { execFileSync } from 'node:child_process'
import type { Internet } from '../../src/testnet/index.ts'

/** A network location: the index of a home network behind a router, or a public address. */
type NetworkLocation = number | 'public'

function hubOf({ homes, servers }: Internet, location: NetworkLocation): string {
  return (location === 'public' ? servers[0] : homes[location])!.namespace.replace(/0$/, 'hub')
}

function sh(namespace: string, script: string): void {
  execFileSync('ip', ['netns', 'exec', namespace, 'sh', '-ec', script])
}

/** Moves a home's machine to another network. */
export function moveMachine(internet: Internet, home: number, to: NetworkLocation): void {
  const hub = hubOf(internet, to)
  const [address, route] =
    to === 'public' ? [`11.3.${home}.1/32`, 'dev eth0'] : [`192.168.1.${100 + home}/24`, 'via 192.168.1.1']
  sh(
    internet.homes[home]!.namespace,
    `ip link delete eth0
     ip link add eth0 type veth peer name guest${home} netns ${hub}
     ip -n ${hub} link set guest${home} master br0 up
     ip address add ${address} dev eth0
     ip link set eth0 up
     ip route add default ${route}`
  )
}

/**
 * Simulates a router restart: it drops its NAT mappings, and assigns different ports at the same IP address.
 */
export function restartRouter(internet: Internet, home: number): void {
  sh(
    hubOf(internet, home),
    `nft insert rule inet filter postrouting oifname wan meta l4proto udp masquerade to :20000-29999
     ip link set wan down
     ip link set wan up
     ip route add default dev wan`
  )
}
