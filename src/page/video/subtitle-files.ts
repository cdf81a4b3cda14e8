/**
 * Lists and loads the subtitle files beside a video.
 */

import { useState } from 'preact/hooks'
import { decodeText } from '../../base/decode-text.ts'
import { extensionOf } from '../../base/file-types.ts'
import { folderOf } from '../../base/hit-folders.ts'
import { itemsOf } from '../files/pager.ts'
import { PREVIEW_BYTES, type PreviewedFile, readPreview } from '../files/previewed-file.ts'
import { useBlobUrl } from '../files/thumbnails.ts'
import { viewerStrings } from '../files/viewer-words.ts'
import { useAsyncValue } from '../ui/async-value.tsx'
import { type ErrorText, TranslatedError } from '../ui/attempt.ts'
import { language } from '../words/ui-strings.ts'
import { isNamedAfter, toWebVtt } from './subtitles.ts'

type SubtitleFile = Pick<PreviewedFile, 'name' | 'size' | 'target'>

export interface Subtitles {
  names: string[]
  /** Empty if subtitles are off. */
  chosen: string
  choose(name: string): void
  url: string | undefined
  problem: ErrorText
}

/** Only a file that is named after the video is shown without being chosen. */
export function useSubtitles(video: PreviewedFile): Subtitles {
  const { value: files = [], problem: listProblem } = useAsyncValue(
    signal => listBeside(video, signal),
    [video.place, video.path]
  )
  const [picked, choose] = useState<string>()
  const { own = [], others = [] } = Object.groupBy(
    files.map(({ name }) => name),
    name => (isNamedAfter(video.name, name) ? 'own' : 'others')
  )
  const chosen = picked ?? own.find(name => name.includes(`.${language.value}.`)) ?? own[0] ?? ''

  const file = files.find(({ name }) => name === chosen)
  const { value: loaded, problem } = useAsyncValue(async signal => file && (await load(file, signal)), [file])
  const cutNote = loaded?.isCut ? viewerStrings.value.cutSubtitles : ''

  return {
    names: [...own, ...others],
    chosen,
    choose,
    url: useBlobUrl(loaded?.blob),
    problem: listProblem || problem || cutNote
  }
}

async function listBeside({ place, path }: PreviewedFile, signal: AbortSignal): Promise<SubtitleFile[]> {
  const files: SubtitleFile[] = []
  for (const filter of ['srt', 'vtt'])
    for await (const { name, size, target, isFolder } of itemsOf(
      { place, path: folderOf(path), filter },
      signal
    ))
      if (!isFolder && target !== null && extensionOf(name) === filter) files.push({ name, size, target })
  return files
}

async function load(file: SubtitleFile, signal: AbortSignal): Promise<{ blob: Blob; isCut: boolean }> {
  const isPartial = file.size > PREVIEW_BYTES
  const converted = toWebVtt((await decodeText(await readPreview(file, signal), isPartial))?.text ?? '')
  if (converted === undefined) throw new TranslatedError(viewerStrings.value.badSubtitles)

  return { blob: new Blob([converted.vtt], { type: 'text/vtt' }), isCut: isPartial || converted.isCut }
}
