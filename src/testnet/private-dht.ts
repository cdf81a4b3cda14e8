/**
 * A private HyperDHT network, so that tests of Internet codes and groups never contact the public one.
 */
import { once } from 'node:events'
import { createRequire } from 'node:module'
import { spawn } from '../adapters/os/programs.ts'
import type { LanHost } from './namespaces.ts'

/**
 * The default number of DHT nodes. Detecting the NAT type requires comparing the addresses that several nodes
 * observe.
 */
const NODES = 6

/** A script that runs the DHT nodes until its standard input ends. */
const SCRIPT = `
const [from, host, count] = process.argv.slice(1)
const DHT = require('node:module').createRequire(from)('hyperdht')
process.stdin.resume().on('end', () => process.exit())
const options = { ephemeral: false, firewalled: false, host }
const probe = require('node:dgram').createSocket('udp4').bind(0, host, () => {
  const { port } = probe.address()
  probe.close(async () => {
    await DHT.bootstrapper(port, host, options).fullyBootstrapped()
    for (let i = 1; i < count; i++) await new DHT({ ...options, bootstrap: [host + ':' + port] }).fullyBootstrapped()
    console.log(host + ':' + port)
  })
})`

export interface PrivateDht extends AsyncDisposable {
  /** The DHT's bootstrap address as HOST:PORT, for the `rendezvous` setting. */
  readonly address: string
}

/** Returns the reason why no DHT can run on this machine, or undefined if one can. */
export function whyNoDht(): string | undefined {
  try {
    return void createRequire(import.meta.url)('hyperdht')
  } catch (error) {
    return `the optional package hyperdht cannot be loaded: ${(error as Error).message.split('\n')[0]}`
  }
}

/** @param server - a machine of an `Internet`; by default, the DHT runs on loopback */
export async function startPrivateDht(server?: LanHost, nodes: number = NODES): Promise<PrivateDht> {
  const prefix = server === undefined ? [] : ['ip', 'netns', 'exec', server.namespace]
  const script = ['-e', SCRIPT, import.meta.url, server?.address ?? '127.0.0.1', String(nodes)]
  const [command = '', ...args] = [...prefix, process.execPath, ...script]
  const child = spawn(command, args, { stdio: ['pipe', 'pipe', 'inherit'] })
  const exited = once(child, 'exit')
  const [line] = await Promise.race([once(child.stdout, 'data'), exited.then(() => [])])
  if (line === undefined)
    throw new Error('the private DHT did not start: its process exited before reporting an address')
  return {
    address: String(line).trim(),
    [Symbol.asyncDispose]: async () => {
      child.kill('SIGKILL')
      await exited
    }
  }
}
