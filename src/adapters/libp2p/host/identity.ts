/**
 * The node's key pair. It is generated on first start, and never regenerated if its file is damaged.
 */
import { readFile } from 'node:fs/promises'
import {
  generateKeyPair,
  generateKeyPairFromSeed,
  privateKeyFromProtobuf,
  privateKeyToProtobuf
} from '@libp2p/crypto/keys'
import type { PrivateKey } from '@libp2p/interface'
import { NodeError } from '../../../node/api/errors.ts'
import { writeAtomically } from '../../os/atomic-write.ts'

/**
 * A marker that precedes the key in a group member's identity file. It keeps the node out of the open network
 * if `group.json` is lost.
 */
const GROUP_MARK = Buffer.from('\x07p2pnode data folder format 4: this node is in a group\n')

/**
 * Reads the Ed25519 key from `path`, or generates it (mode 0600) if the file does not exist.
 *
 * @param seed - makes a new key predictable, for test networks
 * @throws NodeError `disk` if the file is unreadable or damaged, because a new key would change the node's
 * identity
 */
export async function loadIdentity(path: string, seed?: Uint8Array): Promise<PrivateKey> {
  let bytes: Uint8Array
  try {
    bytes = await readFile(path)
  } catch (cause) {
    if ((cause as NodeJS.ErrnoException).code === 'ENOENT') return await makeIdentity(path, seed)
    const message = `the identity key ${path} cannot be read: ${(cause as Error).message}`
    throw new NodeError({ code: 'disk', message }, { cause })
  }
  try {
    return await verifyKeyPair(privateKeyFromProtobuf(withoutMark(bytes)))
  } catch (cause) {
    const message = `the identity key ${path} is damaged: restore it from a backup, or move it elsewhere to create a new identity`
    throw new NodeError({ code: 'disk', message }, { cause })
  }
}

export async function isGroupIdentity(path: string): Promise<boolean> {
  // `loadIdentity` reports a key that cannot be read.
  const bytes = await readFile(path).catch(() => new Uint8Array())
  return withoutMark(bytes).length < bytes.length
}

/**
 * Rewrites the key file with or without the group marker.
 *
 * @throws NodeError `disk`
 */
export async function setIdentityNetwork(path: string, network: 'open' | 'group'): Promise<void> {
  if ((await isGroupIdentity(path)) === (network === 'group')) return
  const plain = privateKeyToProtobuf(await loadIdentity(path))
  await writeIdentity(path, network === 'group' ? Buffer.concat([GROUP_MARK, plain]) : plain)
}

function withoutMark(bytes: Uint8Array): Uint8Array {
  return GROUP_MARK.equals(bytes.subarray(0, GROUP_MARK.length)) ? bytes.subarray(GROUP_MARK.length) : bytes
}

/**
 * Verifies that the public and private keys match. The PeerId is derived from the public key, so peers would
 * reject a mismatched pair.
 */
async function verifyKeyPair(key: PrivateKey): Promise<PrivateKey> {
  const message = new TextEncoder().encode('p2pnode')
  if (await key.publicKey.verify(message, await key.sign(message))) return key
  throw new Error('its public and private keys do not match')
}

async function makeIdentity(path: string, seed: Uint8Array | undefined): Promise<PrivateKey> {
  const key = await (seed ? generateKeyPairFromSeed('Ed25519', seed) : generateKeyPair('Ed25519'))
  await writeIdentity(path, privateKeyToProtobuf(key))
  return key
}

/**
 * Writes the key atomically and durably, so that a power failure leaves either the complete key or no file.
 */
async function writeIdentity(path: string, bytes: Uint8Array): Promise<void> {
  try {
    await writeAtomically(path, bytes, { durable: true })
  } catch (cause) {
    const message = `the identity key ${path} cannot be written: ${(cause as Error).message}`
    throw new NodeError({ code: 'disk', message }, { cause })
  }
}
