/**
 * Generates this node's certificate. The certificate of `@libp2p/tls` is valid from an hour before its
 * creation, so a peer whose clock is more than an hour behind rejects it. This is the same certificate with a
 * validity that does not depend on any clock.
 */
import { sign, X509Certificate } from 'node:crypto'
import type { PrivateKey } from '@libp2p/interface'
import { generateCertificate } from '@libp2p/tls/utils'
import { DER_TAG, type DerValue, readDer, writeDer } from './der.ts'

/** Version, serial number, signature algorithm and issuer come before the validity. */
const VALIDITY_INDEX = 4
/** A validity period from 1970, without an expiry date (RFC 5280, 4.1.2.5). */
const UNLIMITED_VALIDITY = writeDer(
  DER_TAG.sequence,
  writeDer(DER_TAG.utcTime, Buffer.from('700101000000Z')),
  writeDer(DER_TAG.generalizedTime, Buffer.from('99991231235959Z'))
)

export async function createNodeCertificate(peerKey: PrivateKey): Promise<{ cert: string; key: string }> {
  const { cert, key } = await generateCertificate(peerKey)
  const [certificate] = readDer(new X509Certificate(cert).raw) as [DerValue]
  const [body, algorithm] = readDer(certificate.content) as [DerValue, DerValue]
  const fields = readDer(body.content).map(field => field.encoded)
  const signed = writeDer(DER_TAG.sequence, ...fields.with(VALIDITY_INDEX, UNLIMITED_VALIDITY))
  const signature = writeDer(DER_TAG.bits, Buffer.of(0), sign('sha256', signed, key))
  return {
    cert: new X509Certificate(writeDer(DER_TAG.sequence, signed, algorithm.encoded, signature)).toString(),
    key
  }
}
