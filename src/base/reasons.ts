/**
 * Stable codes for the causes of errors and warnings; docs/reference/errors.md describes each. Messages may
 * be reworded, so programs and translations depend on these instead. A released reason is never renamed or
 * removed.
 */
export const REASONS = [
  // Transfer codes and share links
  'wrong-code',
  'misspelled-code',
  'incomplete-code',
  'code-used',
  'code-expired',
  'invitation-code',
  'file-code',
  'code-busy',
  'unknown-code',
  'sender-stopped',
  'sent-file-changed',
  'sender-not-found',
  'receiver-failed',
  'offer-declined',
  'recipient-excluded',
  'recipient-disk-full',
  'recipient-failed',
  'invalid-link',
  'invalid-invitation',
  'invitation-revoked',
  'misplaced-secret',
  'unknown-name',
  'ambiguous-name',
  'search-expired',
  'no-more-results',
  'unconfirmed-version',
  'row-not-shown',
  'switching-networks',
  // Addresses and sources
  'invalid-address',
  'connection-failed',
  'peer-unreachable',
  'peer-outdated',
  'corrupt-sources',
  'not-offered',
  'dialling-disabled',
  'behind-routers',
  'not-at-relay',
  'relay-quota-used',
  'sources-unreachable',
  'blocked-content',
  'rendezvous-not-installed',
  'rendezvous-unreachable',
  'udp-blocked',
  'random-ports',
  // Settings and forms
  'invalid-rate',
  'rate-in-bits',
  'account-removed',
  'invalid-size',
  'relative-path',
  'invalid-node-name',
  'invalid-user-name',
  'short-password',
  'invalid-block-target',
  'invalid-number',
  // Files and disks
  'disk-full',
  'disk-low',
  'disk-read-only',
  'disk-failing',
  'disk-not-responding',
  'permission-denied',
  'file-in-use',
  'path-missing',
  'part-deleted',
  'not-a-folder',
  'name-too-long',
  'file-too-large',
  'too-many-files',
  'data-folder',
  'data-folder-lost',
  // Shares
  'already-shared',
  'not-shared',
  'left-out',
  'ignored',
  'ignore-file-unusable',
  'hidden-files-unknown',
  'no-missing-disk',
  'possible-secret',
  'received-privately',
  'private-list-damaged',
  'not-in-backup',
  'share-suspended',
  'reshare-rules-damaged',
  'contains-downloads',
  'folder-replaced',
  'author-disk-missing',
  'author-files-unreadable',
  'restricted-folder',
  'not-offered-here',
  'shares-on-internet',
  'other-group-folder',
  'other-group-unreadable',
  'overlaps-other-group',
  'files-withheld',
  'unrelated-folder',
  'different-kind',
  // Groups
  'invalid-backup',
  'device-online',
  // Group folders
  'not-in-group',
  'unknown-group-folder',
  'group-folder-name',
  'group-folder-place',
  'follow-loop',
  'followed-folder',
  'follow-needs-attention',
  'existing-files',
  'own-subfolder-unshared',
  'inbox-closed',
  'other-group',
  'already-in-group',
  'former-member',
  'unknown-group-node',
  'group-node-stopped',
  'group-node-used',
  'inbox-trash-large',
  // Warnings
  'downloads-on-hold',
  'wrong-clock',
  'peers-full',
  'untrusted-network',
  'strangers-on-lan',
  'strangers-on-internet',
  'not-on-internet',
  'refused-as-stranger',
  'refused-by-named-peer',
  'lan-blocked',
  'address-gone',
  'duplicate-identity',
  'internet-consent',
  'removed-from-group',
  'copies-lost'
] as const

export type Reason = (typeof REASONS)[number]

/** The reasons for which a folder is withheld, because it is unknown which of its files may be shared. */
export const WAITING_FOLDER_REASONS: ReadonlySet<Reason | undefined> = new Set([
  'ignore-file-unusable',
  'hidden-files-unknown'
])

/** An English message with its reason, if it has one. */
export interface Problem {
  message: string
  reason?: Reason | undefined
}

/** A plain string is a warning without a reason code. */
export type Warning = string | Problem

const SYSTEM_REASONS: ReadonlyMap<unknown, Reason> = new Map([
  ['ENOSPC', 'disk-full'],
  ['EDQUOT', 'disk-full'],
  ['EROFS', 'disk-read-only'],
  ['EIO', 'disk-failing'],
  ['EACCES', 'permission-denied'],
  ['EPERM', 'permission-denied'],
  ['ENOENT', 'path-missing'],
  ['ENOTDIR', 'not-a-folder'],
  // Reported when a file exists at the path of a folder that is being created.
  ['EEXIST', 'not-a-folder'],
  ['ENAMETOOLONG', 'name-too-long'],
  ['EFBIG', 'file-too-large']
])

/** Plain words for system error codes. */
export const SYSTEM_ERROR_TEXTS: Readonly<Record<string, string>> = {
  ENOSPC: 'the disk is full',
  EDQUOT: 'the disk quota is exceeded',
  EROFS: 'the disk is read-only',
  EACCES: 'permission denied',
  EPERM: 'permission denied',
  ENOENT: 'it does not exist',
  ENOTDIR: 'a part of its path is not a folder',
  // Raised when creating a folder.
  EEXIST: 'a part of its path is not a folder',
  EISDIR: 'it is a folder',
  EMFILE: 'too many open files',
  ENFILE: 'too many open files on this computer',
  ENOMEM: 'there is not enough memory',
  EBUSY: 'it is in use',
  ENAMETOOLONG: 'its name is too long',
  EFBIG: 'the file system does not allow files of this size',
  EIO: 'the disk reported an I/O error'
}

const TRANSIENT_CODES: ReadonlySet<unknown> = new Set([
  ...['EMFILE', 'ENFILE', 'ENOMEM', 'ENOBUFS', 'EAGAIN', 'EBUSY', 'EINTR'],
  ...['EIO', 'ESTALE', 'ETIMEDOUT', 'EHOSTDOWN', 'EHOSTUNREACH', 'ENOTCONN']
])

/**
 * Returns `value` if it is one of the codes in `REASONS`. Undefined otherwise, e.g. for a code from a newer
 * release.
 */
export function asReason(value: unknown): Reason | undefined {
  return REASONS.find(reason => reason === value)
}

/**
 * LevelDB and SQLite report a full disk without a system error code, and their wrappers keep only the text.
 */
const DATABASE_FULL =
  /IO error: .*: (No space left on device|Dis[ck] quota exceeded)$|^database or disk is full$/

/**
 * Unwraps the original error from a SuppressedError, which wraps it when cleanup also fails and has no useful
 * message itself.
 */
export function unwrapSuppressedError(error: unknown): unknown {
  // Checked by name, because some browsers lack the class.
  const { name, suppressed } = (error ?? {}) as Record<string, unknown>
  return name === 'SuppressedError' ? unwrapSuppressedError(suppressed) : error
}

/** Whether an error means that a disk is full, read-only or failing, regardless of the operation. */
export function isDiskFailure(error: unknown): boolean {
  const reason = reasonOf(error)
  return reason === 'disk-full' || reason === 'disk-read-only' || reason === 'disk-failing'
}

/**
 * Whether a disk error, or its cause, says nothing about the file itself, so that a retry may succeed: the
 * system is short of a resource, or the disk or its connection is not responding.
 */
export function isTransient(thrown: unknown): boolean {
  const error = unwrapSuppressedError(thrown)
  if (typeof error !== 'object' || error === null) return false

  const { reason, code, cause } = error as Record<string, unknown>
  return reason === 'disk-not-responding' || TRANSIENT_CODES.has(code) || isTransient(cause)
}

/**
 * The `reason` that an error carries, or else the one for its system error code, or else that of its cause.
 */
export function reasonOf(thrown: unknown): Reason | undefined {
  const error = unwrapSuppressedError(thrown)
  if (typeof error !== 'object' || error === null) return undefined
  const { reason, code, syscall, message, cause } = error as Record<string, unknown>
  // A failure to spawn a program has the same error codes as a file error, so those codes are not mapped.
  const system = String(syscall).startsWith('spawn') ? undefined : SYSTEM_REASONS.get(code)
  const database = code !== undefined && DATABASE_FULL.test(String(message)) ? 'disk-full' : undefined
  return asReason(reason) ?? system ?? database ?? reasonOf(cause)
}

/** Returns an object to spread: `{ reason }`, or an empty object if the reason is undefined. */
export function withReason(reason: Reason | undefined): { reason?: Reason } {
  return reason === undefined ? {} : { reason }
}

/** The message and reason of a warning or of anything thrown. */
export function problemOf(thrown: unknown): Problem {
  const source = unwrapSuppressedError(thrown)
  const message = diskFailureText(source) ?? (source as Partial<Problem> | null | undefined)?.message
  return { message: typeof message === 'string' ? message : String(source), ...withReason(reasonOf(source)) }
}

/** Rewords Node's own message for a full, read-only or failing disk, such as `ENOSPC: …, write '/path'`. */
function diskFailureText(error: unknown): string | undefined {
  if (!isDiskFailure(error)) return undefined

  const [, code = '', path] =
    /^(E[A-Z]+): [^']*(?:'(.*?)'(?: -> '.*')?)?$/s.exec(String((error as Error).message)) ?? []
  const text = SYSTEM_ERROR_TEXTS[code]
  return text && path ? `cannot use ${path}: ${text}` : text
}
