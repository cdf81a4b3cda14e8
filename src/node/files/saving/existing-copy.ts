/**
 * Finds a file that is already at its destination, so that repeating a download does not add another numbered
 * copy.
 */
import { basename, dirname, join } from 'node:path'
import type { Manifest } from '../../../content/index.ts'
import { BLOCK_BYTES } from '../../../wire/limits.ts'
import { pathKey, type WrittenContent } from '../downloaded-files/downloaded-file-index.ts'
import { isProvenBy, manifestOf } from './on-disk.ts'
import type { PartFiles, SavingPorts, TargetStats } from './ports.ts'

/** The last number in a name such as `a (1) (3).txt`. */
const NUMBER = / \((\d+)\)(?!.* \(\d+\))/

type Ports = Pick<SavingPorts, 'files' | 'onError'>

/**
 * Finds `name (2)`, `name (3)`, …, even if the numbering has gaps. Each directory is listed only once, so an
 * instance is valid for one plan.
 */
export class NumberedFiles {
  readonly #ports: Ports
  /** The numbers in use, keyed by directory and then by the `pathKey` of the name with number 2. */
  readonly #numbers = new Map<string, Promise<Map<string, number[]>>>()

  constructor(ports: Ports) {
    this.#ports = ports
  }

  /** Returns the paths of the numbered variants of `target`, in ascending order. Never rejects. */
  async variantsOf(target: string): Promise<string[]> {
    const { numberedName } = this.#ports.files
    const [directory, name] = [dirname(target), basename(target)]
    const listed = this.#numbers.get(directory) ?? this.#list(directory)
    this.#numbers.set(directory, listed)
    const numbers = (await listed).get(pathKey(numberedName(name, 2))) ?? []
    return numbers.sort((a, b) => a - b).map(number => join(directory, numberedName(name, number)))
  }

  async #list(directory: string): Promise<Map<string, number[]>> {
    const { files, onError } = this.#ports
    const numbers = new Map<string, number[]>()
    // A listing error does not fail the download, because a directory may be writable but not readable.
    for (const { name } of (await files.list(directory).catch(onError)) ?? []) {
      const number = Number(NUMBER.exec(name)?.[1] ?? 0)
      if (number < 2) continue
      const key = pathKey(name.replace(NUMBER, ' (2)'))
      numbers
        .set(key, numbers.get(key) ?? [])
        .get(key)
        ?.push(number)
    }
    return numbers
  }
}

/**
 * Returns the first file in `paths` that has the content. A `size` of null means at most one block.
 *
 * @param recordedAt - returns what downloads have written at a path; a file with such a stamp is not read
 */
export async function existingCopy(
  { cid, size }: { cid: string; size: number | null },
  paths: readonly string[],
  recordedAt: (path: string) => WrittenContent[],
  files: Pick<PartFiles, 'lstat' | 'manifestOf'>,
  signal: AbortSignal
): Promise<{ path: string; manifest: Manifest; stats: TargetStats | undefined } | undefined> {
  for (const path of paths) {
    const stats = await files.lstat(path)
    if (stats?.kind !== 'file') continue
    const sizeMatches = size === null ? stats.size <= BLOCK_BYTES : stats.size === size
    if (!sizeMatches) continue

    const proven = recordedAt(path).find(written => isProvenBy(stats, written))
    const manifest = proven ? manifestOf(proven) : await files.manifestOf(path, stats.size, signal)
    if (manifest?.root === cid) return { path, manifest, stats: proven ? stats : await files.lstat(path) }
  }
  return undefined
}
