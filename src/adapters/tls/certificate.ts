/**
 * Who the other side of a TLS connection is: libp2p's TLS specification, sections Peer Authentication and libp2p Public Key
 * Extension. The library's own check takes any number of certificates, and the extension only where it stands first.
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
import { readDer, TAG } from './der.ts'

/** 1.3.6.1.4.1.53594.1.1 in DER: key and signature of the peer. */
const PEER_EXTENSION = '2b0601040183a25a0101'
/** What the peer signs goes on with the key of the certificate. */
const SIGNED_PREFIX = 'libp2p-tls-handshake:'
/** In a certificate, tag of the version and of the extensions. */
const VERSION = 0xa0
const EXTENSIONS = 0xa3
/** Serial number, signature, issuer, validity and subject come before the key. */
const KEY_PLACE = 5
/** How the protobuf of a key begins when it is of type ECDSA. */
const ECDSA_KEY = Buffer.of(0x08, 3)

interface PeerProof {
  /** Key of the certificate, as a SubjectPublicKeyInfo. */
  certificateKey: Uint8Array
  /** Protobuf of the peer's key. */
  peerKey: Uint8Array
  signature: Uint8Array
}

/**
 * @param certificate - what the other side showed
 * @param expected - who it should be
 * @throws InvalidCryptoExchangeError for a certificate that the specification refuses, UnexpectedPeerError for another peer's
 */
export async function peerOfCertificate(
  certificate: X509Certificate | undefined,
  expected: PeerId | undefined
): Promise<PeerId> {
  if (certificate === undefined) refuse('the peer presented no certificate')
  // Whatever else the other side has sent, related or not.
  if (certificate.issuerCertificate !== undefined) refuse('the peer presented more than one certificate')
  // The start date is not checked. Other implementations set it to an hour before their own time, so it would only reject
  // peers whose clock is ahead of ours; the signatures below prove the identity.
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
    const id = Buffer.from(fields.find(({ tag }) => tag === TAG.object)?.content ?? []).toString('hex')
    // A third field says `critical`, and false is never written.
    if (id === PEER_EXTENSION) proof = fields.find(({ tag }) => tag === TAG.octets)?.content
    else if (fields.length > 2) refuse('the peer certificate has an unknown critical extension')
  }
  const [sequence] = readDer(proof ?? new Uint8Array())
  const [peerKey, signature] = readDer(sequence?.content ?? new Uint8Array())
  const certificateKey = parts[KEY_PLACE]
  if (peerKey === undefined || signature === undefined || certificateKey?.tag !== TAG.sequence)
    refuse('the peer certificate contains no peer identity')
  return { certificateKey: certificateKey.whole, peerKey: peerKey.content, signature: signature.content }
}

function readKey(protobuf: Uint8Array): PublicKey {
  if (ECDSA_KEY.equals(protobuf.subarray(0, ECDSA_KEY.length)))
    refuse('the peer has an ECDSA key; only Ed25519, secp256k1 and RSA are supported')
  return publicKeyFromProtobuf(protobuf)
}

function refuse(message: string): never {
  throw new InvalidCryptoExchangeError(message)
}
