/**
 * Detects files that users share by mistake (keys, passwords, recovery codes and wallets), by name or by
 * content.
 */
import { open } from '../../os/user-fs.ts'
import { READ_FLAGS } from '../common/read-flags.ts'

/** Suffixes that users and programs append to the name of a backup or duplicate. */
const COPY_SUFFIX = /(?:\.(?:bak|backup|old|orig|save)|[ _-]*copy|[ _]?\(\d+\))+$/

/** The prefix or suffix that marks a hidden or temporary variant of a file. */
const VARIANT = /^\.|(?:~|\.te?mp|\.part)$/g

/** Hidden folders and files that hold credentials, by name in lower case. */
const CREDENTIAL_FOLDER = /^\.(?:ssh|aws|gnupg)$/
const CREDENTIAL_FILE = /^\.(?:env|netrc|pgpass|git-credentials)(?:$|[.~_-])/
/** Suffixes of templates such as `.env.example`, which are meant to be shared. */
const TEMPLATE = /[._-](?:example|sample|template|dist)$/

/** Lower-case names of files that count as secrets regardless of their content. */
const BY_NAME: ReadonlyArray<[RegExp, string]> = [
  [/^id_(?:rsa|dsa|ecdsa|ed25519)(?:_sk)?$|\.ppk$/, 'a private key'],
  [/\.(?:p12|pfx|jks|jceks|bks|keystore)$/, 'a store of private keys'],
  [/\.(?:kdbx?|keyx|psafe3|1pif|keychain(?:-db)?)$|^(?:key[34]\.db|logins\.json)$/, 'a password database'],
  [/^wallet\.dat$/, 'a wallet'],
  // The names under which browsers and password managers export, including the most common translations.
  [
    /(?:passwords|passwo?.rter|contrasen?.as|mots de passe|senhas|wachtwoorden).*\.csv$|^logins\.csv$|\.1pux$/,
    'a password database'
  ],
  [
    /^(?:bitwarden|lastpass|1password|dashlane|keepass|nordpass|proton ?pass|enpass).*(?:\.csv|export.*\.(?:json|xml|zip|txt))$/,
    'a password database'
  ],
  [
    /(?:recovery|backup)[ _-]?codes.*\.(?:txt|csv)$|recovery[ _-]?key.*\.txt$|^1password emergency kit/,
    'a file of credentials'
  ],
  [
    /^passwords\.(?:txt|xlsx?|ods)$|^env\.(?:local|dev|development|staging|prod|production)$/,
    'a file of credentials'
  ],
  // The names under which cloud providers offer access keys.
  [
    /(?:accesskeys|credentials|^rootkey)\.csv$|^client_secret.*\.json$|\.publishsettings$|(?:^|\.)kubeconfig$/,
    'a file of credentials'
  ],
  [/(?<=.)(?<!(?:^|[._-])(?:example|sample|template|dist))\.env(?:\.local)?$/, 'a file of credentials']
]

/** Names used by both secrets and harmless files. The content of these files is inspected. */
const SUSPECT =
  /\.(?:pem|key|crt|cer|der|p8|pk8|priv|asc|gpg|pgp|ovpn)$|^id_|wallet|^utc--|\.backup$|(?:-[\da-f]{10,12}|account.*|credentials|key)\.json$|^[^.]*(?:key|secret|backup|[rd]sa|ed25519|identity)[^.]*(?:\.txt)?$/

/**
 * The number of bytes of a file that are searched for secrets. It is large because a private key may follow
 * its certificates.
 */
const MAX_INSPECTED_BYTES = 64 * 1024

/** The start of a group backup: its first line, then `{"format":` in base64. Other text may precede it. */
const GROUP_BACKUP = /BEGIN P2PNODE GROUP PRIVATE KEY-----\s*eyJmb3JtYXQi/
export const BACKUP_PREFIX_BYTES = 4_000

/**
 * Text signatures of secrets. RFC 7468 defines the label for PKCS #8; OpenSSL, OpenSSH, PGP and ssh.com add
 * words to it.
 */
const BY_TEXT: ReadonlyArray<[RegExp, string]> = [
  [/-----? ?BEGIN (?:[A-Z0-9]+ )*PRIVATE KEY|^PuTTY-User-Key-File-/, 'a private key'],
  [/<KeyFile>/, 'a password database']
]
/** Binary signatures of secrets: their first bytes, in hex. */
const BY_BYTES: ReadonlyArray<[RegExp, string]> = [
  // PKCS #1, #8 and #12 in DER: a sequence whose first element is a version number. In certificates and
  // public keys, the first element is another sequence.
  [/^30(?:[0-7].|81..|82.{4})0201(?:00|01|03)(?:02|04|30)/, 'a private key'],
  // OpenPGP: a secret-key packet (tag 5), its length, and a version.
  [/^(?:94..|95.{4}|c5[0-b].|c5[cd].{3})0[3-6]/, 'a private key'],
  [/^03d9a29a/, 'a password database']
]
/**
 * Binary signatures for files with a wallet-like name: Berkeley DB B-trees in either byte order, and SQLite.
 */
const WALLET_BYTES = /^.{24}(?:62310500|00053162)|^53514c69746520666f726d6174203300/
const WALLET_TEXT = /"(?:ciphertext|seed_version)"/

/**
 * Describes the kind of secret that a file appears to be. Undefined if it does not appear to be one.
 *
 * @param names - all names of the file, since a symlink to it may have a different name
 * @param isPaired - a file of the same name plus `.pub` is in the same folder, as `ssh-keygen` creates it
 * @param isOwnerOnly - only its owner can read it, as with a new key or group backup and its copies
 * @throws if the file cannot be read
 */
export async function detectSecret(
  absolute: string,
  names: readonly string[],
  isPaired: boolean,
  isOwnerOnly = false
): Promise<string | undefined> {
  const plain: string[] = []
  let isSuspect = isPaired
  for (const name of names) {
    const lower = name.toLowerCase()
    for (const each of [lower, lower.replace(VARIANT, '')]) {
      const original = each.replace(COPY_SUFFIX, '')
      if (!plain.includes(original)) plain.push(original)
    }
    isSuspect ||= !plain.includes(lower) && SUSPECT.test(lower)
  }
  for (const [pattern, kind] of BY_NAME) if (plain.some(name => pattern.test(name))) return kind
  isSuspect ||= plain.some(name => SUSPECT.test(name) || (isOwnerOnly && !name.includes('.')))
  if (!isSuspect) return undefined
  const bytes = await firstBytes(absolute)
  const text = bytes.toString('latin1')
  const hex = bytes.toString('hex', 0, 32)
  const found =
    BY_TEXT.find(([pattern]) => pattern.test(text)) ?? BY_BYTES.find(([pattern]) => pattern.test(hex))
  if (found != null) return found[1]
  const isWallet = plain.some(name => /wallet|^utc--/.test(name))
  return isWallet && (WALLET_BYTES.test(hex) || WALLET_TEXT.test(text)) ? 'a wallet' : undefined
}

/** Whether a text file contains a private key or a password database, whatever its name. */
export function hasSecretText(bytes: Buffer): boolean {
  const encoding = bytes[0] === 0xff && bytes[1] === 0xfe ? 'utf16le' : 'latin1'
  const text = bytes.toString(encoding, 0, MAX_INSPECTED_BYTES)
  return BY_TEXT.some(([pattern]) => pattern.test(text))
}

/**
 * Whether a file is a group backup, under any name, also after an editor has saved it.
 * @throws when it cannot be read
 */
export async function isGroupBackup(absolute: string): Promise<boolean> {
  return hasGroupBackupPrefix(await firstBytes(absolute, BACKUP_PREFIX_BYTES))
}

export function hasGroupBackupPrefix(bytes: Buffer): boolean {
  return GROUP_BACKUP.test(bytes.toString(bytes[0] === 0xff && bytes[1] === 0xfe ? 'utf16le' : 'latin1'))
}

/** Whether a path, with parts joined by `/`, is a well-known location of credentials or is inside one. */
export function isCredentialPath(path: string, isFolder: boolean): boolean {
  if (!path.startsWith('.') && !path.includes('/.')) return false
  const names = path.split('/').map(name => name.toLowerCase().replace(COPY_SUFFIX, ''))
  if (names.some(name => CREDENTIAL_FOLDER.test(name))) return true
  const name = names.at(-1) ?? ''
  return !isFolder && CREDENTIAL_FILE.test(name) && !TEMPLATE.test(name)
}

async function firstBytes(absolute: string, length = MAX_INSPECTED_BYTES): Promise<Buffer> {
  await using file = await open(absolute, READ_FLAGS)
  const { buffer, bytesRead } = await file.read(Buffer.allocUnsafe(length), 0, length, 0)
  return buffer.subarray(0, bytesRead)
}
