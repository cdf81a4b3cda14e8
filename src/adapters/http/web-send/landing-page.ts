/**
 * The page that the QR code of `send --web` opens. It shows the sender, the file name and a download button.
 */
import { formatBytes } from '../../../base/format-bytes.ts'
import { escapeMarkup } from '../../../base/markup.ts'
import { BASE_STYLE, contentSecurityPolicy, languageOf, renderMobilePage } from './mobile-page.ts'

export interface LandingPageOptions {
  /** The sender's nickname. */
  nickname: string
  name: string
  /** The file size, in bytes. */
  size: number
  link: string
  /** The value of the Accept-Language header. */
  language: string
}

const WORDS = {
  en: { sends: 'is sending you', save: 'Save' },
  es: { sends: 'te envía', save: 'Guardar' }
}

export const LANDING_PAGE_CSP = contentSecurityPolicy(BASE_STYLE)

export function landingPage({ nickname, name, size, link, language: accepted }: LandingPageOptions): string {
  const language = languageOf(accepted)
  const words = WORDS[language]
  const body = `<p><bdi>${escapeMarkup(nickname)}</bdi> ${words.sends}</p>
<h1><bdi>${escapeMarkup(name)}</bdi></h1>
<p><a class="button" href="${link}" download>${words.save} (${formatBytes(size)})</a></p>`
  return renderMobilePage({ language, title: name, style: BASE_STYLE, body })
}
