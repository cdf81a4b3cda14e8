/**
 * The date of a file and the right to run it, from the disk of its source to ours. A stranger tells them: a date in the future is
 * not believed, and only what begins like a program may be run. Memory cards make every picture executable, and desktops trust
 * a launcher that is.
 */
import type { FileTraits } from '../../../wire/file-message.ts'
import { errorCode } from '../common/disk-error.ts'

/** First bytes of scripts (#!), of ELF and of Mach-O. */
const PROGRAMS = ['2321', '7f454c46', 'cffaedfe', 'cefaedfe', 'cafebabe'].map(hex => Buffer.from(hex, 'hex'))
/** As many as the longest of them has. */
export const HEAD_BYTES = 4
export const PRIVATE_FILE_MODE = 0o600
export const PRIVATE_FOLDER_MODE = 0o700

export function traitsOf({ mode, mtimeNs }: { mode: number | bigint; mtimeNs: bigint }): FileTraits {
  const modified = Number(mtimeNs / 1_000_000n)
  return {
    ...(modified >= 0 ? { modified } : {}),
    ...((Number(mode) & 0o111) !== 0 ? { executable: true } : {})
  }
}

/**
 * What to set on a complete file, as far as it is believed.
 *
 * @param head - the first bytes of the file
 * @param mode - as the disk has it; whoever may read a program may run it
 * @returns `date` in seconds, as `utimes` takes it
 */
export function traitsToSet(
  { modified, executable, private: isPrivate }: FileTraits,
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

/** FAT and some network disks have no modes, and reject a change. */
export async function ignoreUnsupportedChmod(chmod: Promise<void>): Promise<void> {
  try {
    await chmod
  } catch (error) {
    if (!['EPERM', 'ENOTSUP', 'ENOSYS'].includes(errorCode(error) ?? '')) throw error
  }
}

function isProgram(head: Uint8Array): boolean {
  return PROGRAMS.some(start => start.equals(head.subarray(0, start.length)))
}
