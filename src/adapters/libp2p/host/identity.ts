/**
 * The node's key pair: made on first start, read ever after, never replaced.
 */
import { open, readFile, rename, writeFile } from 'node:fs/promises'
import { dirname } from 'node:path'
import { generateKeyPair, privateKeyFromProtobuf, privateKeyToProtobuf } from '@libp2p/crypto/keys'
import type { PrivateKey } from '@libp2p/interface'
import { NodeError } from '../../../node/api/errors.ts'

/**
 * Reads the Ed25519 key from `path`, or makes one there (mode 0600) when there is none.
 *
 * @throws NodeError `disk` when the file cannot be read or is damaged: a new key would make another node of this one
 */
export async function loadIdentity(path: string): Promise<PrivateKey> {
  let bytes: Uint8Array
  try {
    bytes = await readFile(path)
  } catch (cause) {
    if ((cause as NodeJS.ErrnoException).code === 'ENOENT') return await makeIdentity(path)
    const message = `the identity key ${path} cannot be read: ${(cause as Error).message}`
    throw new NodeError({ code: 'disk', message }, { cause })
  }
  try {
    return await checked(privateKeyFromProtobuf(bytes))
  } catch (cause) {
    const message = `the identity key ${path} is damaged: restore it from a backup, or move it away to become a new node`
    throw new NodeError({ code: 'disk', message }, { cause })
  }
}

/** The file has both halves of the pair, and the PeerId follows from the public one: nobody would believe a wrong one. */
async function checked(key: PrivateKey): Promise<PrivateKey> {
  const message = new TextEncoder().encode('p2pnode')
  if (await key.publicKey.verify(message, await key.sign(message))) return key
  throw new Error('its public and private keys do not match')
}

/** The name comes when all is on the disk, so that a power cut leaves either the whole key or none. */
async function makeIdentity(path: string): Promise<PrivateKey> {
  const key = await generateKeyPair('Ed25519')
  const temporary = `${path}.tmp`
  try {
    await writeFile(temporary, privateKeyToProtobuf(key), { mode: 0o600, flush: true })
    await rename(temporary, path)
    await syncFolder(dirname(path))
  } catch (cause) {
    const message = `the identity key ${path} cannot be written: ${(cause as Error).message}`
    throw new NodeError({ code: 'disk', message }, { cause })
  }
  return key
}

/** Where folders can be synced, the name is now as durable as the file. */
async function syncFolder(path: string): Promise<void> {
  const folder = await open(path).catch(() => undefined)
  await folder?.sync().catch(() => {})
  await folder?.close()
}
