/**
 * Applies a file's modification time and executable bit, as reported by its source, to the downloaded file.
 * The source is untrusted, so a future date is ignored, and only a file with a program's magic number is made
 * executable. Memory cards mark every picture as executable, and desktops trust an executable launcher.
 */
import type { FileAttributes } from '../../../wire/file-message.ts'
import { errorCode } from '../common/disk-error.ts'

/** The magic numbers of scripts (#!), ELF and Mach-O. */
const PROGRAM_SIGNATURES = ['2321', '7f454c46', 'cffaedfe', 'cefaedfe', 'cafebabe'].map(hex =>
  Buffer.from(hex, 'hex')
)
/** The length of the longest magic number in `PROGRAM_SIGNATURES`. */
export const MAGIC_NUMBER_BYTES = 4
export const PRIVATE_FILE_MODE = 0o600
export const PRIVATE_FOLDER_MODE = 0o700

export function fileAttributesOf({
  mode,
  mtimeNs
}: {
  mode: number | bigint
  mtimeNs: bigint
}): FileAttributes {
  const modified = Number(mtimeNs / 1_000_000n)
  return {
    ...(modified >= 0 ? { modified } : {}),
    ...((Number(mode) & 0o111) !== 0 ? { executable: true } : {})
  }
}

/**
 * Returns the mode and date to set on a complete file, leaving out attributes that are not trusted.
 *
 * @param head - the first bytes of the file
 * @param mode - the current mode on disk; a program gets an execute bit for each read bit
 * @returns `date` in seconds, as `utimes` takes it
 */
export function attributesToSet(
  { modified, executable, private: isPrivate }: FileAttributes,
  head: Uint8Array,
  { mode, now }: { mode: number; now: number }
): { mode?: number; date?: number } {
  const base = mode & (isPrivate ? PRIVATE_FILE_MODE : 0o666)
  return {
    ...(isPrivate ? { mode: base } : {}),
    ...(executable && isProgram(head) ? { mode: base | ((base & 0o444) >> 2) } : {}),
    ...(modified !== undefined && modified <= now ? { date: modified / 1_000 } : {})
  }
}

/** Ignores the error from file systems that have no modes, such as FAT and some network disks. */
export async function ignoreUnsupportedChmod(chmod: Promise<void>): Promise<void> {
  try {
    await chmod
  } catch (error) {
    if (!['EPERM', 'ENOTSUP', 'ENOSYS'].includes(errorCode(error) ?? '')) throw error
  }
}

function isProgram(head: Uint8Array): boolean {
  return PROGRAM_SIGNATURES.some(start => start.equals(head.subarray(0, start.length)))
}
