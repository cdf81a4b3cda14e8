/**
 * The privacy ledger's verdicts on a file, and the messages with which a share explains them.
 */
import type { Reason } from '../../../../base/reasons.ts'
import type { ShareError } from '../../../api/api.ts'
import type { PrivacyLedgerGap } from './ports.ts'

/** `own` and `released` files are published; the latter only because the owner has allowed it. */
export type PrivacyVerdict = 'own' | 'released' | 'private' | PrivacyLedgerGap

export const RECEIVED_PRIVATELY_MESSAGE = 'it was received privately'

export const UNMOUNTED_DISK_MESSAGE =
  'this share cannot be confirmed while a disk inside it is unmounted; mount the disk, check the withheld files, then run: p2pnode shares --confirm'

const CONFIRM = 'check the withheld files with `p2pnode shares`, then run: p2pnode shares --confirm'

export const WITHHELD_ERRORS = {
  private: {
    reason: 'received-privately',
    message: `${RECEIVED_PRIVATELY_MESSAGE}; to share it: p2pnode share --with-private PATH`
  },
  damaged: {
    reason: 'private-list-damaged',
    message: `the list of private downloads was damaged, so new and changed files are withheld; ${CONFIRM}`
  },
  restored: {
    reason: 'not-in-backup',
    message: `files that were not shared when the restored backup was made are withheld, because they may be private; ${CONFIRM}`
  }
} as const satisfies Record<string, Partial<ShareError>>

/**
 * Returns the error for a withheld file. The suggested command names the share, so that it approves files in
 * that share only.
 */
export function withheldError(
  share: string,
  verdict: keyof typeof WITHHELD_ERRORS
): Pick<ShareError, 'message'> & { reason: Reason } {
  const { reason, message } = WITHHELD_ERRORS[verdict]
  return { reason, message: verdict === 'private' ? message : `${message} ${share}` }
}

export function isWithheld(verdict: PrivacyVerdict): verdict is keyof typeof WITHHELD_ERRORS {
  return verdict in WITHHELD_ERRORS
}
