/**
 * The icon of a kind of file or folder, in that kind's hue.
 */
import {
  BookOpen,
  Clapperboard,
  File,
  FileArchive,
  FileCode,
  FileText,
  FileType,
  Folder,
  Image,
  Inbox,
  Music,
  NotebookText,
  Presentation,
  Sheet,
  Users
} from 'lucide'
import { Icon, type IconNode } from './icon.tsx'

const KINDS = {
  folder: [Folder, 235],
  inbox: [Inbox, 190],
  group: [Users, 235],
  pdf: [FileText, 25, 'pdf'],
  word: [FileType, 265, 'doc docx odt rtf pages'],
  slides: [Presentation, 60, 'ppt pptx odp'],
  sheet: [Sheet, 150, 'xls xlsx ods csv tsv numbers'],
  notes: [NotebookText, 200, 'txt md markdown rst org tex bib srt vtt'],
  book: [BookOpen, 40, 'epub mobi azw3 djvu cbz'],
  code: [
    FileCode,
    305,
    'c h cc cpp cs css go hs html htm ipynb java js json kt lua php py r rb rs sh sql swift ts tsx xml yaml yml'
  ],
  picture: [Image, 130, 'avif bmp gif heic heif jpeg jpg png svg tif tiff webp'],
  video: [Clapperboard, 345, 'avi m4v mkv mov mp4 mpg webm wmv'],
  sound: [Music, 95, 'aac aiff flac m4a m4b mp3 oga ogg opus wav wma'],
  archive: [FileArchive, 75, '7z bz2 dmg gz iso rar tar tgz xz zip zst'],
  file: [File, 250]
} satisfies Record<string, [icon: IconNode, hue: number, extensions?: string]>

export type IconKind = keyof typeof KINDS

const BY_EXTENSION = new Map(
  Object.entries(KINDS).flatMap(([kind, [, , extensions]]) =>
    (extensions?.split(' ') ?? []).map(extension => [extension, kind as IconKind] as const)
  )
)

export function iconKindOf(name: string, isFolder = false): IconKind {
  if (isFolder) return 'folder'
  return BY_EXTENSION.get(/\.(\w+)$/.exec(name)?.[1]?.toLowerCase() ?? '') ?? 'file'
}

export function Kind({ of, hue }: { of: IconKind; hue?: number | undefined }) {
  const [icon, ownHue] = KINDS[of]
  return (
    <span class="kind" data-kind={of} style={{ '--h': hue ?? ownHue }} aria-hidden="true">
      <Icon of={icon} />
    </span>
  )
}
