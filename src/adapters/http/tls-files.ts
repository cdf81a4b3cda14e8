/**
 * The TLS certificate and private key of the API.
 */
import { createPrivateKey, X509Certificate } from 'node:crypto'
import { readFile } from 'node:fs/promises'
import { isIP } from 'node:net'
import { badInputError } from '../../node/api/errors.ts'

export interface TlsFiles {
  /** Paths of the PEM files. The certificate file may also contain the issuers' certificates. */
  cert: string
  key: string
}

export interface Certificate {
  cert: string
  /** The server's own certificate, without those of its issuers. */
  own: string
  key: string
  /** Whether the certificate is valid for this name or address. */
  isValidFor(name: string): boolean
  /** A DNS name of the certificate that has no wildcard, if any. */
  name: string | undefined
}

/**
 * Reads a certificate and its key.
 * @throws NodeError `bad-input` if a file is missing or not PEM, or the key does not match the certificate
 */
export async function readCertificate(files: TlsFiles): Promise<Certificate> {
  const [cert, key] = await Promise.all([read('api-cert', files.cert), read('api-key', files.key)])
  const certificate = parsed('api-cert', files.cert, 'certificate', () => new X509Certificate(cert))
  const privateKey = parsed('api-key', files.key, 'unencrypted private key', () => createPrivateKey(key))
  if (!certificate.checkPrivateKey(privateKey))
    throw badInputError('api-key', `the key in ${files.key} does not match the certificate in ${files.cert}`)
  const isValidFor = (name: string): boolean =>
    (isIP(name) ? certificate.checkIP(name) : certificate.checkHost(name)) !== undefined
  const [, name] = /(?:^|, )DNS:([^*",]+)/.exec(certificate.subjectAltName ?? '') ?? []
  return { cert, own: certificate.toString(), key, isValidFor, name }
}

async function read(field: string, path: string): Promise<string> {
  return await readFile(path, 'utf8').catch(cause => {
    throw badInputError(field, `${path} cannot be read: ${(cause as Error).message}`, cause as Error)
  })
}

function parsed<T>(field: string, path: string, what: string, parse: () => T): T {
  try {
    return parse()
  } catch (cause) {
    throw badInputError(field, `${path} contains no ${what} in PEM format`, cause as Error)
  }
}
