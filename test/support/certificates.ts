/**
 * Creates libp2p peer certificates with additional X.509 extensions.
 */
import { execFile } from 'node:child_process'
import { generateKeyPairSync } from 'node:crypto'
import { mkdtemp, readFile, rm, writeFile } from 'node:fs/promises'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { promisify } from 'node:util'
import { publicKeyToProtobuf } from '@libp2p/crypto/keys'
import type { PrivateKey } from '@libp2p/interface'

export interface Extension {
  id: string
  critical: boolean
  /** The DER-encoded value, in hex. */
  der: string
}

/** @param others - extensions to put before and after the libp2p extension */
export async function certificateWith(
  peer: PrivateKey,
  others: { before?: Extension[]; after?: Extension[] }
): Promise<{ cert: string; key: string }> {
  const { privateKey, publicKey } = generateKeyPairSync('ec', { namedCurve: 'P-256' })
  const key = String(privateKey.export({ type: 'pkcs8', format: 'pem' }))
  const spki = publicKey.export({ type: 'spki', format: 'der' })
  const signature = await peer.sign(Buffer.concat([Buffer.from('libp2p-tls-handshake:'), spki]))
  const parts = [octets(publicKeyToProtobuf(peer.publicKey)), octets(signature)]
  const own = {
    id: '1.3.6.1.4.1.53594.1.1',
    critical: true,
    der: value(0x30, Buffer.concat(parts)).toString('hex')
  }
  const lines = [...(others.before ?? []), own, ...(others.after ?? [])].map(
    ({ id, critical, der }) => `${id} = ${critical ? 'critical,' : ''}DER:${der}`
  )
  const folder = await mkdtemp(join(tmpdir(), 'p2pnode-certificate-'))
  try {
    const [config, keyFile, cert] = ['config', 'key', 'cert'].map(name => join(folder, name)) as [
      string,
      string,
      string
    ]
    await writeFile(keyFile, key)
    const request = [
      '[req]',
      'distinguished_name = name',
      'x509_extensions = extensions',
      '[name]',
      '[extensions]'
    ]
    await writeFile(config, [...request, ...lines, ''].join('\n'))
    await promisify(execFile)('openssl', [
      'req',
      '-x509',
      '-key',
      keyFile,
      '-subj',
      '/O=peer',
      '-config',
      config,
      '-out',
      cert
    ])
    return { cert: await readFile(cert, 'utf8'), key }
  } finally {
    await rm(folder, { recursive: true })
  }
}

function octets(content: Uint8Array): Buffer {
  return value(0x04, content)
}

/** Encodes a DER value with up to 255 bytes of content. */
function value(tag: number, content: Uint8Array): Buffer {
  const length = content.length < 0x80 ? [content.length] : [0x81, content.length]
  return Buffer.concat([Buffer.of(tag, ...length), content])
}
