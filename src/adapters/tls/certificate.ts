/**
 * Identifies the remote peer of a TLS connection, per the libp2p TLS specification, sections Peer
 * Authentication and libp2p Public Key Extension. The library's own check accepts any number of certificates,
 * and finds the extension only if it is the first.
 */
import type { X509Certificate } from 'node:crypto'
import { publicKeyFromProtobuf } from '@libp2p/crypto/keys'
import {
  InvalidCryptoExchangeError,
  type PeerId,
  type PublicKey,
  UnexpectedPeerError
} from '@libp2p/interface'
import { peerIdFromPublicKey } from '@libp2p/peer-id'
import { DER_TAG, readDer } from './der.ts'

/** OID 1.3.6.1.4.1.53594.1.1 in DER: the extension that holds the peer's public key and signature. */
const PEER_EXTENSION = '2b0601040183a25a0101'
/** The peer signs this prefix followed by the certificate's public key. */
const SIGNED_PREFIX = 'libp2p-tls-handshake:'
/** DER tags of a certificate's version and extensions fields. */
const VERSION = 0xa0
const EXTENSIONS = 0xa3
/** Index of the public key field, after serial number, signature, issuer, validity and subject. */
const KEY_INDEX = 5
/** The first bytes of a protobuf-encoded ECDSA key. */
const ECDSA_KEY = Buffer.of(0x08, 3)

interface PeerProof {
  /** The certificate's public key, as a SubjectPublicKeyInfo. */
  certificateKey: Uint8Array
  /** The peer's public key, protobuf-encoded. */
  peerKey: Uint8Array
  signature: Uint8Array
}

/**
 * @param certificate - the certificate that the remote peer presented
 * @param expected - the expected peer id, if known
 * @throws InvalidCryptoExchangeError for a certificate that violates the specification, UnexpectedPeerError
 * for another peer's
 */
export async function peerOfCertificate(
  certificate: X509Certificate | undefined,
  expected: PeerId | undefined
): Promise<PeerId> {
  if (certificate === undefined) refuse('the peer presented no certificate')
  // `issuerCertificate` is any further certificate that the peer sent, even an unrelated one.
  if (certificate.issuerCertificate !== undefined) refuse('the peer presented more than one certificate')
  // The start date is not checked. Other implementations set it to an hour before their own time, so it would
  // only reject peers whose clock is ahead of ours; the signatures below prove the identity.
  if (certificate.validToDate.getTime() < Date.now()) refuse('the peer certificate has expired')
  if (!certificate.verify(certificate.publicKey)) refuse('the peer certificate is not self-signed')
  const { certificateKey, peerKey, signature } = proofIn(certificate.raw)
  const key = readKey(peerKey)
  if (!(await key.verify(Buffer.concat([Buffer.from(SIGNED_PREFIX), certificateKey]), signature)))
    refuse('the peer certificate is not signed by its identity key')
  const peer = peerIdFromPublicKey(key)
  if (expected?.equals(peer) === false) throw new UnexpectedPeerError()
  return peer
}

function proofIn(raw: Uint8Array): PeerProof {
  const [certificate] = readDer(raw)
  const [signed] = readDer(certificate?.content ?? raw)
  const parts = readDer(signed?.content ?? raw).filter(({ tag }) => tag !== VERSION)
  const [list] = readDer(parts.find(({ tag }) => tag === EXTENSIONS)?.content ?? new Uint8Array())
  let proof: Uint8Array | undefined
  for (const extension of readDer(list?.content ?? new Uint8Array())) {
    const fields = readDer(extension.content)
    const id = Buffer.from(fields.find(({ tag }) => tag === DER_TAG.object)?.content ?? []).toString('hex')
    // A third field is the `critical` flag, which DER omits when it is false.
    if (id === PEER_EXTENSION) proof = fields.find(({ tag }) => tag === DER_TAG.octets)?.content
    else if (fields.length > 2) refuse('the peer certificate has an unknown critical extension')
  }
  const [sequence] = readDer(proof ?? new Uint8Array())
  const [peerKey, signature] = readDer(sequence?.content ?? new Uint8Array())
  const certificateKey = parts[KEY_INDEX]
  if (peerKey === undefined || signature === undefined || certificateKey?.tag !== DER_TAG.sequence)
    refuse('the peer certificate contains no peer identity')
  return { certificateKey: certificateKey.encoded, peerKey: peerKey.content, signature: signature.content }
}

function readKey(protobuf: Uint8Array): PublicKey {
  if (ECDSA_KEY.equals(protobuf.subarray(0, ECDSA_KEY.length)))
    refuse('the peer has an ECDSA key; only Ed25519, secp256k1 and RSA are supported')
  return publicKeyFromProtobuf(protobuf)
}

function refuse(message: string): never {
  throw new InvalidCryptoExchangeError(message)
}
