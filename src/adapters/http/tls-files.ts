/**
 * The certificate and the key with which the API speaks TLS.
 */
import { createPrivateKey, X509Certificate } from 'node:crypto'
import { readFile } from 'node:fs/promises'
import { isIP } from 'node:net'
import { badInput } from '../../node/api/errors.ts'

export interface TlsFiles {
  /** PEM files; that of the certificate may hold those of its issuers, too. */
  cert: string
  key: string
}

export interface Certificate {
  cert: string
  /** The server's own, without those of its issuers. */
  own: string
  key: string
  /** Whether it is for this name or address. */
  isFor(name: string): boolean
  /** A name that it is for, if it has one without a `*`. */
  name: string | undefined
}

/** @throws NodeError `bad-input` for what is missing, no PEM, or does not belong together */
export async function readCertificate(files: TlsFiles): Promise<Certificate> {
  const [cert, key] = await Promise.all([read('api-cert', files.cert), read('api-key', files.key)])
  const certificate = parsed('api-cert', files.cert, 'certificate', () => new X509Certificate(cert))
  const privateKey = parsed('api-key', files.key, 'unencrypted private key', () => createPrivateKey(key))
  if (!certificate.checkPrivateKey(privateKey))
    throw badInput('api-key', `the key in ${files.key} does not match the certificate in ${files.cert}`)
  const isFor = (name: string): boolean =>
    (isIP(name) ? certificate.checkIP(name) : certificate.checkHost(name)) !== undefined
  const [, name] = /(?:^|, )DNS:([^*",]+)/.exec(certificate.subjectAltName ?? '') ?? []
  return { cert, own: certificate.toString(), key, isFor, name }
}

async function read(field: string, path: string): Promise<string> {
  return await readFile(path, 'utf8').catch(cause => {
    throw badInput(field, `${path} cannot be read: ${(cause as Error).message}`, cause as Error)
  })
}

function parsed<T>(field: string, path: string, what: string, parse: () => T): T {
  try {
    return parse()
  } catch (cause) {
    throw badInput(field, `${path} contains no ${what} in PEM format`, cause as Error)
  }
}
