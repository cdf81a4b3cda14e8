/**
 * Code shared by the pages of `send --web` and `receive`: language selection, HTML template and content
 * security policy.
 */
import { createHash } from 'node:crypto'
import { escapeMarkup } from '../../../base/markup.ts'

export type PageLanguage = 'en' | 'es'

const UNENCRYPTED = {
  en: 'This connection is not encrypted: anyone on this network can intercept it.',
  es: 'Esta conexión no está cifrada: cualquier persona en esta red puede interceptarla.'
}

export const BASE_STYLE = `
:root { color-scheme: light dark; font: 17px/1.5 system-ui, sans-serif }
body { max-width: 480px; margin: 0 auto; padding: 15vh 24px }
h1 { font-size: 24px; overflow-wrap: anywhere }
.button { display: block; padding: 16px; border-radius: 8px; background: CanvasText; color: Canvas; text-align: center; font-weight: 600; text-decoration: none }
`

/** Returns the first supported language in an Accept-Language header, which browsers sort by preference. */
export function languageOf(accepted: string): PageLanguage {
  return /(?:^|,)\s*(en|es)\b/i.exec(accepted)?.[1]?.toLowerCase() === 'es' ? 'es' : 'en'
}

/**
 * Returns a content security policy that allows only this inline style and script. The script may connect to
 * its own origin.
 */
export function contentSecurityPolicy(style: string, script?: string): string {
  const hash = (text: string): string => `'sha256-${createHash('sha256').update(text).digest('base64')}'`
  return [
    "default-src 'none'",
    `style-src ${hash(style)}`,
    ...(script === undefined ? [] : [`script-src ${hash(script)}`, "connect-src 'self'"]),
    "base-uri 'none'",
    "form-action 'none'",
    "frame-ancestors 'none'"
  ].join('; ')
}

/** Renders an HTML page. `title` is plain text, and `body` is HTML. */
export function renderMobilePage(page: {
  language: PageLanguage
  title: string
  style: string
  body: string
}): string {
  return `<!doctype html>
<html lang="${page.language}">
<meta charset="utf-8">
<meta name="viewport" content="width=device-width, initial-scale=1">
<title>${escapeMarkup(page.title)}</title>
<style>${page.style}</style>
<main>
${page.body}
<p>${UNENCRYPTED[page.language]}</p>
</main>
</html>
`
}
